---
- name: Require the package
  ansible.builtin.assert:
    that: tamada_package is file
    fail_msg: Set tamada_package to the absolute path of Tamada's .deb on the control node.
    quiet: true

- name: Prepare dpkg
  ansible.builtin.import_tasks: dpkg.yml

# A server that the host has already is left running, and `tamada doctor` then reports its port.
- name: Make a place for the settings of PostgreSQL's packages
  ansible.builtin.file:
    path: /etc/postgresql-common/createcluster.d
    state: directory
    mode: "0755"

- name: Keep PostgreSQL's packages from creating a server
  ansible.builtin.copy:
    dest: /etc/postgresql-common/createcluster.d/tamada.conf
    content: "create_main_cluster = false\n"
    mode: "0644"

- name: Install PostgreSQL
  ansible.builtin.apt:
    name: "{{ tamada_postgresql_packages }}"
    update_cache: true

- name: Copy Tamada's package
  ansible.builtin.copy:
    src: "{{ tamada_package }}"
    dest: /var/cache/apt/archives/tamada.deb
    mode: "0644"

- name: Install Tamada
  ansible.builtin.apt:
    deb: /var/cache/apt/archives/tamada.deb
