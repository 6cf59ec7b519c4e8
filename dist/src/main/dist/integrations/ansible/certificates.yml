---
# Renews the members' certificates from the same CA, or installs those in the directory tamada_certificates.
#   ansible-playbook -i inventory.yml certificates.yml
- name: Renew the certificates
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Renew the certificates
      ansible.builtin.import_role:
        name: tamada
        tasks_from: certificates
