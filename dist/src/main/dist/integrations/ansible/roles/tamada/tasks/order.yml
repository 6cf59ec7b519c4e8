---
- name: Look at the hosts
  ansible.builtin.import_tasks: survey.yml

- name: Refuse during a restore
  ansible.builtin.import_tasks: no_restore.yml

- name: Require that every host is a member
  ansible.builtin.assert:
    that: inventory_hostname in tamada_members
    fail_msg: This host has no /etc/tamada/node.yml. Run install.yml first.
    quiet: true

- name: Read the file
  ansible.builtin.import_tasks: read.yml

- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml

- name: Group the hosts by role
  ansible.builtin.group_by:
    key: tamada_{{ 'leader' if tamada_verdict.json.leader == tamada_file.name else 'standby' }}
  changed_when: false
