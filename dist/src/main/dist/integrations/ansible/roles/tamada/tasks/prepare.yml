---
# Gives each host without a member's file the packages and the files. An existing file stays the administrator's.
- name: Install the packages
  ansible.builtin.import_tasks: packages.yml
  when: inventory_hostname not in tamada_members

- name: Write the files
  block:
    - name: Generate and install them
      ansible.builtin.import_tasks: files.yml
      when: tamada_members | length < tamada_hosts | length
  always:
    - name: Delete the generated copies
      ansible.builtin.file:
        path: /run/tamada-members
        state: absent

- name: Read the file
  ansible.builtin.import_tasks: read.yml

- name: Require the embedded DCS
  ansible.builtin.assert:
    that: tamada_file.raft.self_addr is defined
    fail_msg: This playbook is for members that vote in the embedded Raft DCS.
    quiet: true

- name: Find the partners that the file lacks
  ansible.builtin.set_fact:
    tamada_new_partners: >-
      {{ tamada_hosts | reject('equalto', inventory_hostname) | map('extract', hostvars, ['tamada_file', 'raft', 'self_addr'])
         | reject('in', tamada_file.raft.partner_addrs | default([])) | list }}

- name: Add them
  when: tamada_new_partners | length > 0
  block:
    - name: Add them to raft.partner_addrs
      ansible.builtin.import_tasks: edit.yml
      vars:
        tamada_settings:
          raft.partner_addrs: "{{ tamada_file.raft.partner_addrs | default([]) + tamada_new_partners }}"

    - name: Reload
      ansible.builtin.import_tasks: reload.yml
