---
- name: Read the record of an unfinished restore
  ansible.builtin.slurp:
    src: /etc/tamada/restore.json
  register: tamada_record
  when: inventory_hostname in tamada_restoring
  no_log: true

# This fails without a majority of the agents.
- name: List the members
  ansible.builtin.command: tamadactl -c /etc/tamada/node.yml list --format json
  register: tamada_list
  changed_when: false
  failed_when: false
  when: inventory_hostname == tamada_restorer

- name: Look for the saved dynamic configuration
  ansible.builtin.stat:
    path: "{{ tamada_file.postgresql.data_dir }}/patroni.dynamic.json"
  register: tamada_saved

- name: Read it
  ansible.builtin.slurp:
    src: "{{ tamada_saved.stat.path }}"
  register: tamada_dynamic
  when: tamada_saved.stat.exists
  no_log: true

- name: Note the leader, and the host with the latest dynamic configuration
  ansible.builtin.set_fact:
    tamada_last_leader: "{{ tamada_rows | selectattr('Role', 'in', ['Leader', 'Promoted']) | first | default({}) }}"
    tamada_latest: >-
      {{ tamada_hosts | map('extract', hostvars) | selectattr('tamada_saved.stat.exists') | sort(attribute='tamada_saved.stat.mtime')
         | map(attribute='inventory_hostname') | last | default('') }}
  vars:
    tamada_rows: "{{ hostvars[tamada_restorer].tamada_list.stdout | from_json if hostvars[tamada_restorer].tamada_list.rc == 0 else [] }}"

- name: Require a dynamic configuration
  ansible.builtin.assert:
    that:
      - tamada_restore_configuration | length > 0 or tamada_restoring | length > 0 or tamada_latest | length > 0
      - tamada_restore_configuration | length == 0 or tamada_restore_configuration is file
    fail_msg: >-
      The restored cluster needs its dynamic configuration to archive. Set tamada_restore_configuration to the absolute path of a copy;
      a restore drill brings back the backup's patroni.dynamic.json.
    quiet: true

- name: Note the plan
  ansible.builtin.set_fact:
    tamada_restore: >-
      {{ hostvars[tamada_restorer].tamada_record.content | b64decode | from_json if tamada_restoring
         else {'timeline': tamada_last_leader.TL | default('latest', true),
               'configuration': hostvars[tamada_latest].tamada_dynamic.content | b64decode | from_json if tamada_latest else {}} }}
  no_log: true

- name: Take the given dynamic configuration
  ansible.builtin.set_fact:
    tamada_restore: "{{ tamada_restore | combine({'configuration': lookup('file', tamada_restore_configuration) | from_yaml}) }}"
  when: tamada_restore_configuration | length > 0
  no_log: true
