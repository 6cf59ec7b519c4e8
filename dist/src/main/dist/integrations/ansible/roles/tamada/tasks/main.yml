---
- name: Look at the hosts
  ansible.builtin.import_tasks: survey.yml

- name: Refuse during a restore
  ansible.builtin.import_tasks: no_restore.yml

- name: Refuse during a rotation
  ansible.builtin.import_tasks: no_rotation.yml

- name: Prepare the hosts
  ansible.builtin.import_tasks: prepare.yml

- name: Ask whether the agent has been enabled
  ansible.builtin.systemd:
    name: tamada
  register: tamada_service

- name: Give a new host the backups of the others
  ansible.builtin.import_tasks: backups_join.yml

# Exit code 3 means only warnings, which are normal before the first start.
- name: Check a new host
  ansible.builtin.command: runuser -u postgres -- tamada doctor /etc/tamada/node.yml
  args:
    chdir: /
  register: tamada_doctor
  changed_when: false
  failed_when: tamada_doctor.rc not in [0, 3]
  when: tamada_service.status.UnitFileState != 'enabled'

- name: Start the agent
  ansible.builtin.systemd:
    name: tamada
    enabled: true
    state: started
  register: tamada_start

- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml
  vars:
    tamada_patience: "{{ tamada_copy_timeout if tamada_cloning else tamada_timeout }}"
    tamada_cloning: "{{ tamada_members | length > 0 and tamada_hosts | map('extract', hostvars, ['tamada_start', 'changed']) is any }}"
