---
- name: Look at the members
  ansible.builtin.import_tasks: members.yml

- name: Refuse during a rotation
  ansible.builtin.import_tasks: no_rotation.yml

- name: Find the primary
  ansible.builtin.import_tasks: primary.yml

- name: Ask how the primary archives
  ansible.builtin.command:
    argv: "{{ tamada_psql + ['-c', tamada_query] }}"
  vars:
    tamada_query: SELECT concat(current_setting('archive_library', true), current_setting('archive_command'))
  register: tamada_archiving
  changed_when: false
  when: tamada_is_primary

- name: Refuse to replace another archive
  ansible.builtin.assert:
    that: tamada_archiving.stdout is search('pgbackrest|^(\\(disabled\\)|(/usr)?(/bin/)?true|)$')
    fail_msg: The cluster archives its WAL with another program, which this playbook does not replace.
    quiet: true
  when: tamada_is_primary

- name: Prepare dpkg
  ansible.builtin.import_tasks: dpkg.yml

- name: Install pgBackRest
  ansible.builtin.apt:
    name: pgbackrest
    update_cache: true

- name: Look for a configuration that the administrator has written
  ansible.builtin.shell: grep -qxF "[$STANZA]" /etc/pgbackrest.conf && ! grep -q '^# Written by backups.yml' /etc/pgbackrest.conf
  environment:
    STANZA: "{{ tamada_file.scope }}"
  register: tamada_own_configuration
  changed_when: false
  failed_when: false

- name: Configure pgBackRest
  ansible.builtin.template:
    src: pgbackrest.conf.j2
    dest: /etc/pgbackrest.conf
    owner: root
    group: postgres
    mode: "0640"
  diff: false
  when: tamada_own_configuration.rc != 0

- name: Create the stanza
  ansible.builtin.command:
    argv: "{{ tamada_pgbackrest_command + ['stanza-create'] }}"
  changed_when: true
  when: tamada_is_primary

- name: List the backups
  ansible.builtin.command:
    argv: "{{ tamada_pgbackrest_command + ['--output=json', 'info'] }}"
  register: tamada_repository
  changed_when: false

# Otherwise each primary would archive to its own disk, and no archive would be complete.
- name: Require that every host sees the stanza
  ansible.builtin.assert:
    that: (tamada_repository.stdout | from_json | first).db | length > 0
    fail_msg: This host does not see the repository of the primary, so archiving was not turned on. Mount it, or correct tamada_pgbackrest.
    quiet: true

- name: Turn on archiving
  ansible.builtin.command:
    argv: "{{ tamada_ctl + ['edit-config', tamada_file.scope, '--force', '--quiet', '--apply', '-'] }}"
    stdin: |
      postgresql:
        parameters:
          archive_mode: 'on'
          archive_command: pgbackrest --stanza={{ tamada_file.scope }} archive-push %p
          archive_timeout: 60
        recovery_conf:
          restore_command: pgbackrest --stanza={{ tamada_file.scope }} archive-get %f "%p"
  changed_when: true
  when: tamada_is_primary and 'pgbackrest' not in tamada_archiving.stdout

- name: Restart the members that need it, with one switchover
  ansible.builtin.command:
    argv: "{{ tamada_ctl + ['restart', tamada_file.scope, '--rolling', '--force'] }}"
  changed_when: true
  when: tamada_is_primary

- name: Write the service and its timer
  ansible.builtin.template:
    src: tamada-backup.{{ item }}.j2
    dest: /etc/systemd/system/tamada-backup.{{ item }}
    mode: "0644"
  loop: [service, timer]

- name: Start the timer
  ansible.builtin.import_tasks: backup_timer.yml

- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml

- name: Find the new primary
  ansible.builtin.import_tasks: primary.yml

# Each further backup could make an older one expire.
- name: Take the first backup
  ansible.builtin.systemd:
    name: tamada-backup.service
    state: started
  when: tamada_is_primary and (tamada_repository.stdout | from_json | first).backup | length == 0

- name: Write the metric file on the standbys
  ansible.builtin.systemd:
    name: tamada-backup.service
    state: started
  when: not tamada_is_primary
