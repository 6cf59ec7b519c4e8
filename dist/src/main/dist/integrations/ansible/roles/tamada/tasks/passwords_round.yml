---
# A round ends on all hosts before the next begins. A member that uses the new password already has nothing to do before the last.
- name: Change the file
  ansible.builtin.import_tasks: edit.yml
  vars:
    tamada_settings: "{{ lookup('template', 'passwords_round.yml.j2') | from_yaml or {} }}"

- name: Reload
  ansible.builtin.import_tasks: reload.yml
