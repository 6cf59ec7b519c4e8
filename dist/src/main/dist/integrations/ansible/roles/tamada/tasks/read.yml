---
- name: Read the member's file
  ansible.builtin.slurp:
    src: /etc/tamada/node.yml
  register: tamada_slurped
  no_log: true

- name: Parse the member's file
  ansible.builtin.set_fact:
    tamada_file: "{{ tamada_slurped.content | b64decode | from_yaml }}"
  no_log: true
