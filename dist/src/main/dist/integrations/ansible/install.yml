---
# Takes empty Debian hosts to a healthy cluster with TLS, or adds the hosts that are new in the inventory.
#   ansible-playbook -i inventory.yml install.yml -e tamada_package=$PWD/tamada_VERSION_amd64.deb
- name: Install Tamada
  hosts: tamada
  become: true
  gather_facts: false
  any_errors_fatal: true
  roles:
    - tamada
