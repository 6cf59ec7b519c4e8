---
# The beginning of every playbook for a cluster that exists.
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
