---
# An agent whose restore has failed exits, and systemd starts it again.
- name: Wait until the restored member leads, or its agent has exited
  ansible.builtin.shell: |
    if tamadactl -c /etc/tamada/node.yml dsn --role primary >/dev/null 2>&1; then
        echo restored
    elif [ "$(systemctl show --value --property NRestarts tamada)" != 0 ]; then
        echo failed
    fi
  register: tamada_outcome
  changed_when: false
  until: tamada_outcome.stdout | length > 0
  retries: "{{ (tamada_copy_timeout | int) // 5 }}"
  delay: 5

- name: Give up a failed attempt
  when: tamada_outcome.stdout == 'failed'
  block:
    - name: Record that the next run begins another
      ansible.builtin.copy:
        content: "{{ tamada_restore | combine({'command': ''}) | to_nice_json }}"
        dest: /etc/tamada/restore.json
        mode: "0600"
      diff: false
      no_log: true

    - name: Stop the agent's retries
      ansible.builtin.systemd:
        name: tamada
        state: stopped

    - name: Report the failure
      ansible.builtin.fail:
        msg: The restore has failed; `journalctl -u tamada` on this host says why. The old data is kept. Correct the cause, and run restore.yml again.

- name: Put the member's file back
  ansible.builtin.copy:
    src: /etc/tamada/node.yml.before-restore
    dest: /etc/tamada/node.yml
    remote_src: true
    owner: root
    group: postgres
    mode: "0640"
  diff: false

- name: Reload the agent
  ansible.builtin.systemd:
    name: tamada
    state: reloaded
