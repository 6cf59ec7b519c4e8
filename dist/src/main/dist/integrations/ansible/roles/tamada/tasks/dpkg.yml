---
# That of an interrupted run may also still hold the lock.
- name: Finish an interrupted package installation
  ansible.builtin.command: dpkg --configure --pending
  environment:
    DEBIAN_FRONTEND: noninteractive
  register: tamada_dpkg
  changed_when: tamada_dpkg.stdout | length > 0
  until: tamada_dpkg.rc == 0
  retries: 60
  delay: 5
