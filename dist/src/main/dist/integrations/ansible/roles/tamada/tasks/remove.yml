---
- name: Require the member's name
  ansible.builtin.assert:
    that: tamada_remove | length > 0 and groups.tamada != [tamada_remove]
    fail_msg: Set tamada_remove to the member that is to go. At least one host must stay.
    quiet: true

# It may be lost, so the others do the work.
- name: Leave out its host
  ansible.builtin.meta: end_host
  when: inventory_hostname == tamada_remove

- name: Look at the other members
  ansible.builtin.import_tasks: members.yml
  vars:
    tamada_absent: "{{ tamada_remove }}"

- name: Refuse during a rotation
  ansible.builtin.import_tasks: no_rotation.yml

- name: Remove the member
  when: inventory_hostname == tamada_hosts | first
  block:
    # With any_errors_fatal, a lost host would end the play in spite of ignore_unreachable.
    - name: Ask whether its agent runs
      ansible.builtin.systemd:
        name: tamada
      delegate_to: "{{ tamada_remove }}"
      ignore_unreachable: true
      any_errors_fatal: false
      register: tamada_leaving
      when: tamada_remove in groups.tamada

    - name: Prepare a member that runs
      when: tamada_leaving.status.ActiveState | default('') == 'active'
      block:
        - name: Drain it, with a switchover if it leads
          ansible.builtin.command:
            argv: "{{ tamada_ctl + ['drain', tamada_file.scope, tamada_remove, '--force'] }}"
          changed_when: true

        # The command changes nothing while the member runs, and advises to stop it only if the cluster can do without it.
        - name: Ask whether the cluster can do without it
          ansible.builtin.command:
            argv: "{{ tamada_ctl + ['remove-member', tamada_file.scope, tamada_remove, '--force'] }}"
          register: tamada_trial
          changed_when: false
          failed_when: false

        - name: Require that it can
          ansible.builtin.assert:
            that: "'is still running' in tamada_trial.stderr"
            fail_msg: "{{ tamada_trial.stderr }} The member is drained; `tamadactl undrain` takes it back."
            quiet: true

    - name: Stop its agent for good
      ansible.builtin.systemd:
        name: tamada
        enabled: false
        state: stopped
      delegate_to: "{{ tamada_remove }}"
      when: tamada_leaving.status is defined

    - name: Stop its backup timer
      ansible.builtin.command:
        cmd: systemctl disable --now tamada-backup.timer  # noqa command-instead-of-module
        removes: /etc/systemd/system/timers.target.wants/tamada-backup.timer
      delegate_to: "{{ tamada_remove }}"
      when: tamada_leaving.status is defined

    - name: Remove its key, its voter and its replication slots
      ansible.builtin.command:
        argv: "{{ tamada_ctl + ['remove-member', tamada_file.scope, tamada_remove, '--force'] }}"
      register: tamada_removal
      changed_when: true

    - name: Show the result
      ansible.builtin.debug:
        var: tamada_removal.stdout_lines

- name: Keep only the voters in raft.partner_addrs
  when: tamada_file.raft.partner_addrs is defined
  block:
    - name: List the voters
      ansible.builtin.command:
        argv: "{{ tamada_ctl + ['store-servers', '--format', 'tsv'] }}"
      register: tamada_voters
      changed_when: false

    - name: Change the file
      ansible.builtin.import_tasks: edit.yml
      vars:
        tamada_settings:
          raft.partner_addrs: "{{ tamada_file.raft.partner_addrs | select('in', tamada_voters.stdout.split()) | list }}"

    - name: Reload
      ansible.builtin.import_tasks: reload.yml

# A smaller cluster is never healthy, because its DCS cannot lose a voter.
- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml
  when: tamada_hosts | length >= 3
