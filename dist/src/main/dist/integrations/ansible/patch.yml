---
# Drains one member after another, upgrades the packages of its host and reboots it, the leader's host last.
#   ansible-playbook -i inventory.yml patch.yml
- name: Find the leader
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Order the hosts
      ansible.builtin.import_role:
        name: tamada
        tasks_from: order

- name: Patch the standbys' hosts
  hosts: tamada_standby
  serial: 1
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Patch and reboot
      ansible.builtin.import_role:
        name: tamada
        tasks_from: patch

- name: Patch the leader's host
  hosts: tamada_leader
  serial: 1
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Patch and reboot
      ansible.builtin.import_role:
        name: tamada
        tasks_from: patch
