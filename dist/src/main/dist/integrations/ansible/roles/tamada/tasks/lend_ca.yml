---
- name: Delete the copies of an interrupted run
  ansible.builtin.file:
    path: /run/tamada-members
    state: absent

- name: Make a private directory in memory
  ansible.builtin.file:
    path: /run/tamada-members
    state: directory
    mode: "0700"

- name: Lend it the CA
  ansible.builtin.copy:
    src: "{{ tamada_ca_directory }}/{{ item }}"
    dest: /run/tamada-members/
    mode: "0600"
  loop: [ca.crt, ca.key]
  diff: false
  when: tamada_joins
