---
# Sets up pgBackRest on every member, turns on archiving, and takes the first backup. The members must share the repository.
#   ansible-playbook -i inventory.yml backups.yml
- name: Set up backups
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Set up backups
      ansible.builtin.import_role:
        name: tamada
        tasks_from: backups
