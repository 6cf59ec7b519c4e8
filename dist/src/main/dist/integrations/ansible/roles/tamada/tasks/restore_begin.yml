---
- name: Look for tablespaces
  ansible.builtin.find:
    paths: "{{ tamada_file.postgresql.data_dir }}/pg_tblspc"
    file_type: link
  register: tamada_tablespaces
  when: tamada_saved.stat.exists

- name: Look whether the data directory can be renamed
  ansible.builtin.shell: test ! -L "$DATA" && ! mountpoint -q "$DATA"
  environment:
    DATA: "{{ tamada_data }}"
  register: tamada_movable
  changed_when: false
  failed_when: false

- name: Look for the restore program
  ansible.builtin.shell: command -v "$PROGRAM"  # noqa command-instead-of-shell
  environment:
    PROGRAM: "{{ tamada_restore_command.split() | first }}"
  register: tamada_program
  changed_when: false
  failed_when: false

- name: Refuse what these steps cannot restore
  ansible.builtin.assert:
    that: item.met
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop:
    - met: "{{ tamada_program.rc == 0 }}"
      otherwise: The program of tamada_restore_command is missing. Install and configure it on every host.
    - met: "{{ tamada_movable.rc == 0 and tamada_tablespaces.matched | default(0) == 0 }}"
      otherwise: The data directory is a link or a mount point, or has tablespaces. Restore by hand, as docs/recovery.md describes.
    - met: "{{ not tamada_restore.configuration.standby_cluster | default(false) }}"
      otherwise: A standby cluster copies its source. Restore the primary cluster.
  loop_control:
    index_var: tamada_condition
    label: "{{ tamada_condition }}"

# Without run_once, only the first host would get the answer.
- name: Ask  # noqa run-once[task]
  ansible.builtin.pause:
    prompt: |-
      This stops {{ tamada_file.scope }} on {{ tamada_hosts | join(', ') }}, and takes it back to {{ tamada_restore_time }}.
      What was written since stays only in the old data, which each host keeps and needs the space for.
      To go on, type the cluster's name
  register: tamada_answer
  run_once: true
  when: tamada_restore_confirm | length == 0

- name: Require the confirmation
  ansible.builtin.assert:
    that: tamada_answer.user_input | default(tamada_restore_confirm) == tamada_file.scope | string
    fail_msg: That is not the cluster's name, so nothing was stopped. Without a terminal, set tamada_restore_confirm.
    quiet: true

# Before any data is moved: from here on, no host creates an empty cluster, even if it is rebooted.
- name: Set one member to restore
  when: inventory_hostname == tamada_restorer
  block:
    - name: Keep its file
      ansible.builtin.copy:
        src: /etc/tamada/node.yml
        dest: /etc/tamada/node.yml.before-restore
        remote_src: true
        mode: "0600"
      diff: false
      when: tamada_restoring | length == 0

    - name: Record the plan
      ansible.builtin.copy:
        content: "{{ tamada_restore | combine({'command': ''}) | to_nice_json }}"
        dest: /etc/tamada/restore.json
        mode: "0600"
      diff: false
      no_log: true

    # A pause, or a tag such as nofailover, would keep the member from restoring.
    - name: Give it the restore method and the dynamic configuration
      ansible.builtin.copy:
        content: "{{ tamada_file | combine({'bootstrap': tamada_bootstrap, 'tags': {}}) | to_nice_json }}"
        dest: /etc/tamada/node.yml
        owner: root
        group: postgres
        mode: "0640"
        validate: tamada --validate-config --ignore-listen-port %s
      vars:
        tamada_bootstrap:
          method: restore
          restore: {command: "{{ tamada_restore_command }}", no_params: true, keep_existing_recovery_conf: true}
          dcs: >-
            {{ tamada_restore.configuration | dict2items | rejectattr('key', 'in', ['pause', 'member_tags']) | items2dict
               | combine({'member_tags': tamada_other_tags} if tamada_other_tags else {}) }}
        # With a drained member, the restored cluster would never become healthy.
        tamada_other_tags: >-
          {{ dict(tamada_tagged | map(attribute='key')
                  | zip(tamada_tagged | map(attribute='value') | map('dict2items') | map('rejectattr', 'key', 'equalto', 'drained')
                        | map('list') | map('items2dict'))) }}
        tamada_tagged: >-
          {{ tamada_restore.configuration.member_tags | default({}, true) | dict2items | selectattr('value', 'mapping')
             | rejectattr('key', 'equalto', tamada_file.name) | list }}
      diff: false

- name: Stop the standbys' agents
  ansible.builtin.systemd:
    name: tamada
    state: stopped
  when: tamada_file.name != tamada_last_leader.Member | default('')

- name: Stop the leader's agent
  ansible.builtin.systemd:
    name: tamada
    state: stopped

# It outlives the agent of a paused cluster.
- name: Stop PostgreSQL
  ansible.builtin.command:
    argv: [start-stop-daemon, --stop, --oknodo, --retry, INT/600, --user, postgres, --name, postgres, --pidfile, "{{ tamada_data }}/postmaster.pid"]
  changed_when: false

- name: Set the data aside
  ansible.builtin.command:
    argv: [mv, -T, "{{ tamada_data }}", "{{ tamada_data }}.before-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"]
    removes: "{{ tamada_data }}"

- name: Empty the DCS
  ansible.builtin.file:
    path: "{{ tamada_file.raft.data_dir }}"
    state: absent

- name: Record the attempt
  ansible.builtin.copy:
    content: "{{ tamada_restore | combine({'command': tamada_restore_command}) | to_nice_json }}"
    dest: /etc/tamada/restore.json
    mode: "0600"
  when: inventory_hostname == tamada_restorer
  diff: false
  no_log: true
