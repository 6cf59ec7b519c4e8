---
- name: Ask whether this server is the primary
  ansible.builtin.command:
    argv: "{{ tamada_psql + ['-c', 'SELECT pg_is_in_recovery()'] }}"
  register: tamada_recovery
  changed_when: false

- name: Note the primary
  ansible.builtin.set_fact:
    tamada_is_primary: "{{ tamada_recovery.stdout == 'f' }}"

- name: Require one primary
  ansible.builtin.assert:
    that: tamada_hosts | map('extract', hostvars, 'tamada_is_primary') | select | list | length == 1
    fail_msg: This playbook needs the primary among its hosts. It is not for a standby cluster.
    quiet: true
