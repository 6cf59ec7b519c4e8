---
# Gives a new host the backup set-up of a member, before its agent needs the archive.
- name: Look for the backup timer
  ansible.builtin.stat:
    path: /etc/systemd/system/timers.target.wants/tamada-backup.timer
  register: tamada_timer

- name: Copy the backup set-up of a member
  when: not tamada_timer.stat.exists and tamada_models | length > 0 and tamada_service.status.UnitFileState != 'enabled'
  vars:
    tamada_models: >-
      {{ tamada_members | map('extract', hostvars) | selectattr('tamada_timer.stat.exists') | map(attribute='inventory_hostname') | list }}
  block:
    - name: Install pgBackRest
      ansible.builtin.apt:
        name: pgbackrest

    - name: Read the member's files
      ansible.builtin.slurp:
        src: "{{ item }}"
      loop: "{{ tamada_backup_files }}"
      delegate_to: "{{ tamada_models | first | default(inventory_hostname) }}"
      register: tamada_backup_copies
      no_log: true

    - name: Write them
      ansible.builtin.copy:
        content: "{{ item.content | b64decode }}"
        dest: "{{ item.item }}"
        owner: root
        group: postgres
        mode: "{{ '0640' if item.item.endswith('.conf') else '0644' }}"
      loop: "{{ tamada_backup_copies.results }}"
      diff: false
      no_log: true

    - name: List the backups
      ansible.builtin.command:
        argv: "{{ tamada_pgbackrest_command + ['--output=json', 'info'] }}"
      register: tamada_repository
      changed_when: false

    - name: Require that the host sees the stanza
      ansible.builtin.assert:
        that: (tamada_repository.stdout | from_json | first).db | length > 0
        fail_msg: This host does not see the repository of pgBackRest. Mount it, and run install.yml again.
        quiet: true

    - name: Start the timer
      ansible.builtin.import_tasks: backup_timer.yml
