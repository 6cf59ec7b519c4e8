---
- name: Look at the members
  ansible.builtin.import_tasks: members.yml

- name: Refuse during a rotation
  ansible.builtin.import_tasks: no_rotation.yml

- name: Undrain the member that an interrupted run has drained
  ansible.builtin.import_tasks: undrain.yml
  when: "'patching' in tamada_has"

- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml

- name: Group the hosts by role
  ansible.builtin.group_by:
    key: tamada_{{ 'leader' if tamada_verdict.json.leader == tamada_file.name else 'standby' }}
  changed_when: false
