---
# The leader may have changed since the hosts were ordered.
- name: Require a healthy cluster before the upgrade
  ansible.builtin.import_tasks: healthy.yml

- name: Switch over to another member
  ansible.builtin.command:
    argv: [tamadactl, --strict-exit, -c, /etc/tamada/node.yml, switchover, --leader, "{{ tamada_file.name }}", --force]
  changed_when: true
  when: tamada_verdict.json.leader == tamada_file.name

- name: Prepare dpkg
  ansible.builtin.import_tasks: dpkg.yml

- name: Upgrade the packages
  ansible.builtin.apt:
    upgrade: safe
    update_cache: true

- name: Require a healthy cluster before the reboot
  ansible.builtin.import_tasks: healthy.yml

- name: Reboot
  ansible.builtin.reboot:

- name: Wait until the member is back
  ansible.builtin.import_tasks: healthy.yml
