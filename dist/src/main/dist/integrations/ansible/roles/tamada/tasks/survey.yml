---
# A host that is left out may hold the cluster, and the others would then found a second one.
- name: Require all hosts, and a real run
  ansible.builtin.assert:
    that:
      - ansible_play_hosts_all | length == groups.tamada | length
      - not ansible_check_mode
    fail_msg: These playbooks need every host of the group tamada. Leave out --limit and --check.
    quiet: true

# An interrupted run may have left one rebooting.
- name: Wait for the host
  ansible.builtin.wait_for_connection:
    timeout: 300

- name: Look for the member's file and unfinished work
  ansible.builtin.find:
    paths: /etc/tamada
    patterns: [node.yml, restore.json, rotation.json, patching]
    file_type: any
  register: tamada_found

- name: Note what the host has
  ansible.builtin.set_fact:
    tamada_has: "{{ tamada_found.files | map(attribute='path') | map('basename') | list }}"

- name: Note the hosts
  ansible.builtin.set_fact:
    tamada_hosts: "{{ groups.tamada | reject('equalto', tamada_absent | default('')) | list }}"

- name: Note the members
  ansible.builtin.set_fact:
    tamada_members: "{{ tamada_surveyed | selectattr('1', 'contains', 'node.yml') | map('first') | list }}"
    tamada_restoring: "{{ tamada_surveyed | selectattr('1', 'contains', 'restore.json') | map('first') | list }}"
    tamada_rotating: "{{ tamada_surveyed | selectattr('1', 'contains', 'rotation.json') | map('first') | list }}"
  vars:
    tamada_surveyed: "{{ tamada_hosts | zip(tamada_hosts | map('extract', hostvars, 'tamada_has')) | map('list') | list }}"
