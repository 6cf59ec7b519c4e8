---
# Copy this file to a directory of your own, and enter your hosts. Their names become the members' names.
# The playbooks are described in docs/ansible.md.
tamada:
  hosts:
    node1: {ansible_host: 10.0.0.1}
    node2: {ansible_host: 10.0.0.2}
    node3: {ansible_host: 10.0.0.3}
  vars:
    tamada_scope: demo
