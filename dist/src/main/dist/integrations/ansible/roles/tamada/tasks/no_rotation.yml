---
# A reload or a restart could make the members use passwords that PostgreSQL does not have yet.
- name: Require that no rotation of the passwords is unfinished
  ansible.builtin.assert:
    that: tamada_rotating | length == 0
    fail_msg: The rotation of the passwords was interrupted. Run passwords.yml again.
    quiet: true
