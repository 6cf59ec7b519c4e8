---
# The steps of docs/security.md. /etc/tamada/rotation.json on one host holds the new passwords until all members use them, so that
# another run finishes with the same ones. Every step can be repeated.
- name: Look at the members
  ansible.builtin.import_tasks: members.yml

- name: Look for passwords in variables
  ansible.builtin.command: grep -qE '^[^#]*(PATRONI|TAMADA)_(SUPERUSER|REPLICATION|REWIND|RESTAPI|CTL|RAFT)_(ALTERNATE_)?PASSWORD' /etc/tamada/environment
  register: tamada_variables
  changed_when: false
  failed_when: false

- name: Note where the passwords are
  ansible.builtin.set_fact:
    tamada_logins: >-
      {{ tamada_file.postgresql.authentication | dict2items | selectattr('value.password', 'defined') | map(attribute='key') | list }}
    tamada_keeper: "{{ (tamada_rotating + tamada_hosts) | first }}"

- name: Refuse what these steps cannot rotate
  ansible.builtin.assert:
    that: item.met
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop:
    - met: "{{ tamada_variables.rc != 0 and 'password_file\":' not in tamada_file | to_json }}"
      otherwise: Some passwords come from variables or from files of their own. Change them at their source, as docs/security.md describes.
    - met: "{{ tamada_users | unique | length == tamada_users | length }}"
      otherwise: Two logins in postgresql.authentication have the same user. Change its password as docs/security.md describes.
    - met: "{{ tamada_file.citus is not defined }}"
      otherwise: All groups of a Citus cluster must change their passwords together, as docs/security.md describes.
    - met: "{{ tamada_file.raft.partner_addrs | default([]) | difference(tamada_voters) | length == 0 }}"
      otherwise: raft.partner_addrs names a voter that is not in the inventory, and the new password would lock it out.
  vars:
    tamada_users: "{{ tamada_logins | map('extract', tamada_file.postgresql.authentication, 'username') | list }}"
    tamada_voters: "{{ tamada_hosts | map('extract', hostvars, ['tamada_file', 'raft', 'self_addr']) | select('defined') | list }}"
  loop_control:
    index_var: tamada_condition
    label: "{{ tamada_condition }}"

# An interrupted rotation can be the reason why the cluster is not healthy.
- name: Require a healthy cluster
  when: tamada_rotating | length == 0
  block:
    - name: Wait for the cluster
      ansible.builtin.import_tasks: healthy.yml

    - name: Require that the inventory has every member
      ansible.builtin.assert:
        that: tamada_verdict.json.healthy_members | length == tamada_hosts | length
        fail_msg: The cluster has a member that is not in the inventory, and the new passwords would lock it out.
        quiet: true

- name: Find the primary
  ansible.builtin.import_tasks: primary.yml

- name: Choose the new passwords
  ansible.builtin.copy:
    content: "{{ tamada_random | combine(tamada_passwords) | to_json }}"
    dest: /etc/tamada/rotation.json
    mode: "0600"
    force: false
  vars:
    tamada_random:
      superuser: "{{ lookup('password', '/dev/null chars=ascii_letters,digits length=32') }}"
      replication: "{{ lookup('password', '/dev/null chars=ascii_letters,digits length=32') }}"
      rewind: "{{ lookup('password', '/dev/null chars=ascii_letters,digits length=32') }}"
      rest: "{{ lookup('password', '/dev/null chars=ascii_letters,digits length=32') }}"
      raft: "{{ lookup('password', '/dev/null chars=ascii_letters,digits length=32') }}"
  diff: false
  no_log: true
  when: inventory_hostname == tamada_keeper

- name: Read them
  ansible.builtin.slurp:
    src: /etc/tamada/rotation.json
  delegate_to: "{{ tamada_keeper }}"
  register: tamada_rotation
  no_log: true

- name: Note them
  ansible.builtin.set_fact:
    tamada_new: "{{ tamada_rotation.content | b64decode | from_json }}"
  no_log: true

- name: Put PostgreSQL's passwords into the files
  ansible.builtin.import_tasks: edit.yml
  vars:
    tamada_settings: >-
      {{ dict(tamada_logins | map('regex_replace', '^(.+)$', 'postgresql.authentication.\1.password')
              | zip(tamada_logins | map('extract', tamada_new) | map('string'))) }}

# One task does both, because no member can open a new connection in between.
- name: Change them on the primary, and reload all members
  ansible.builtin.shell:
    cmd: >-
      {{ (tamada_psql + ['-v', 'ON_ERROR_STOP=1', '-v', 'VERBOSITY=terse']) | map('quote') | join(' ') }} &&
      {{ (tamada_ctl + ['reload', tamada_file.scope, '--force']) | map('quote') | join(' ') }}
    stdin: "{{ lookup('template', 'passwords.sql.j2') }}"
  register: tamada_altered
  changed_when: true
  failed_when: false
  no_log: true
  when: tamada_is_primary

- name: Require that this has succeeded
  ansible.builtin.assert:
    that: tamada_altered.rc == 0
    fail_msg: "{{ tamada_altered.stderr }} {{ tamada_altered.stdout }} Correct the cause, and run passwords.yml again soon."
    quiet: true
  when: tamada_is_primary

- name: Rotate the REST and Raft passwords in three rounds
  ansible.builtin.include_tasks: passwords_round.yml
  loop: [accept, use, revoke]
  loop_control:
    loop_var: tamada_round

- name: End the rotation
  ansible.builtin.file:
    path: /etc/tamada/rotation.json
    state: absent

- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml
