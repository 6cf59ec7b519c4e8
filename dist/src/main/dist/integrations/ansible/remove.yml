---
# Takes a host out of the cluster, whether it still runs or is lost. Its data stays. Then delete it from the inventory.
#   ansible-playbook -i inventory.yml remove.yml -e tamada_remove=node2
- name: Remove a host
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove a host
      ansible.builtin.import_role:
        name: tamada
        tasks_from: remove
