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

- name: Read the REST password from its own file
  when: tamada_file.restapi.authentication.password_file is defined
  no_log: true
  block:
    - name: Read the password's file
      ansible.builtin.slurp:
        src: "{{ tamada_file.restapi.authentication.password_file }}"
      register: tamada_password_file

    - name: Note the password
      ansible.builtin.set_fact:
        tamada_rest_password: "{{ tamada_password_file.content | b64decode | regex_replace('\\r?\\n$') }}"
