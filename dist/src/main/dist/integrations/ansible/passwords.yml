---
# Gives PostgreSQL's three users, the REST API and Raft new passwords.
#   ansible-playbook -i inventory.yml passwords.yml
- name: Rotate the passwords
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Rotate the passwords
      ansible.builtin.import_role:
        name: tamada
        tasks_from: passwords
