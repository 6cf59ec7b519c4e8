---
# The module would start an agent that is stopped. The reload fails if the agent refuses its files.
- name: Ask whether the agent runs
  ansible.builtin.systemd:
    name: tamada
  register: tamada_service

- name: Reload the agent
  ansible.builtin.systemd:
    name: tamada
    state: reloaded
  when: tamada_service.status.ActiveState == 'active'
