---
- name: Require that no restore is unfinished
  ansible.builtin.assert:
    that: tamada_restoring | length == 0
    fail_msg: "{{ tamada_restoring | join(', ') }} has an unfinished restore. Run restore.yml again, or undo it as docs/ansible.md describes."
    quiet: true
