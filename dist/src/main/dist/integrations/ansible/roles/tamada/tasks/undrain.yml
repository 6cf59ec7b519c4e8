---
- name: Undrain the member once it streams
  ansible.builtin.command:
    argv: "{{ tamada_ctl + ['undrain', tamada_file.scope, tamada_file.name, '--timeout', tamada_timeout, '--force'] }}"
  changed_when: true

- name: Record that the host is done
  ansible.builtin.file:
    path: /etc/tamada/patching
    state: absent
