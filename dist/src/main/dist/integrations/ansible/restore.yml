---
# Restores the whole cluster from pgBackRest to a point in time. It asks first, and keeps the old data.
#   ansible-playbook -i inventory.yml restore.yml -e 'tamada_restore_time="2026-01-31 12:00:00+00"'
- name: Restore the cluster
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restore
      ansible.builtin.import_role:
        name: tamada
        tasks_from: restore
