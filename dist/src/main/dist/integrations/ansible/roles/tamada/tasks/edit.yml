---
# Writes tamada_settings, which are values by dotted path, into the member's file. It does not reload the agent.
# Without the filter `string`, Ansible would take a file in JSON for a mapping.
- name: Change the member's file
  ansible.builtin.copy:
    content: "{{ tamada_slurped.content | b64decode | tamada_with_settings(tamada_settings) | string }}"
    dest: /etc/tamada/node.yml
    owner: root
    group: postgres
    mode: "0640"
    validate: tamada --validate-config --ignore-listen-port %s
  diff: false
  when: tamada_settings | length > 0

- name: Read the changed file
  ansible.builtin.import_tasks: read.yml
