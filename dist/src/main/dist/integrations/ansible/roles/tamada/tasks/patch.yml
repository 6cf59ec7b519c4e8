---
- name: Require a healthy cluster before the upgrade
  ansible.builtin.import_tasks: healthy.yml

# A later run undrains only what this playbook has drained.
- name: Record that the host is being patched
  ansible.builtin.copy:
    content: ""
    dest: /etc/tamada/patching
    mode: "0644"

- name: Drain the member, with a switchover if it leads
  ansible.builtin.command:
    argv: "{{ tamada_ctl + ['drain', tamada_file.scope, tamada_file.name, '--force'] }}"
  changed_when: true

- name: Prepare dpkg
  ansible.builtin.import_tasks: dpkg.yml

- name: Upgrade the packages
  ansible.builtin.apt:
    upgrade: safe
    update_cache: true

- name: Require that the other members are healthy before the reboot
  ansible.builtin.import_tasks: healthy.yml
  vars:
    tamada_drained: true

- name: Reboot
  ansible.builtin.reboot:

- name: Undrain the member
  ansible.builtin.import_tasks: undrain.yml

- name: Wait until the cluster is healthy again
  ansible.builtin.import_tasks: healthy.yml
