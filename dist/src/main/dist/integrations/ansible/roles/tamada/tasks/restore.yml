---
# The steps of docs/recovery.md. /etc/tamada/restore.json on the restoring host holds what a later run needs: the dynamic
# configuration and the timeline from before the first attempt, and the command of the attempt that is under way.
- name: Look at the hosts
  ansible.builtin.import_tasks: survey.yml

- name: Require a time with an offset
  ansible.builtin.assert:
    that: tamada_restore_time is string and tamada_restore_time is match('\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d(\\.\\d+)?[+-]\\d\\d(:?\\d\\d)?$')
    fail_msg: Set tamada_restore_time to a text such as "2026-01-31 12:00:00+00".
    quiet: true

# After the loss of all hosts. No agent is started, so no empty cluster is created.
- name: Prepare new hosts
  ansible.builtin.import_tasks: prepare.yml

- name: Note the restoring host and the data directory
  ansible.builtin.set_fact:
    tamada_restorer: "{{ (tamada_restoring + tamada_hosts) | first }}"
    tamada_data: "{{ tamada_file.postgresql.data_dir | regex_replace('/+$') }}"

- name: Plan the restore
  ansible.builtin.import_tasks: restore_plan.yml

- name: Begin an attempt, unless this one is under way
  ansible.builtin.import_tasks: restore_begin.yml
  when: tamada_restore.command | default('') != tamada_restore_command

- name: Start the agents
  ansible.builtin.systemd:
    name: tamada
    enabled: true
    state: started

- name: Follow the restore
  ansible.builtin.import_tasks: restore_follow.yml
  when: inventory_hostname == tamada_restorer

- name: Wait for the clones
  ansible.builtin.import_tasks: healthy.yml
  vars:
    tamada_patience: "{{ tamada_copy_timeout }}"

- name: End the restore
  ansible.builtin.file:
    path: /etc/tamada/{{ item }}
    state: absent
  loop: [restore.json, node.yml.before-restore]

- name: Say what is left
  ansible.builtin.debug:
    msg: Query your latest data, and take a full backup. The old data is in {{ tamada_data }}.before-* on each host.
  when: inventory_hostname == tamada_restorer
