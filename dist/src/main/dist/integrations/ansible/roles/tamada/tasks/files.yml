---
# Once a host has its file, the others join it. That also completes a run which was interrupted here.
- name: Choose the host that generates them
  ansible.builtin.set_fact:
    tamada_source: "{{ (tamada_members + tamada_hosts) | first }}"
    tamada_joins: "{{ tamada_members | length > 0 }}"
    tamada_argument: "{{ inventory_hostname }}={{ tamada_address }}"

- name: Generate the files
  when: inventory_hostname == tamada_source
  block:
    - name: Prepare a directory, with the CA if there is one
      ansible.builtin.import_tasks: lend_ca.yml

    - name: Run the generator
      ansible.builtin.command:
        argv: >-
          {{ ['tamada', '--generate-members', '/run/tamada-members', '--tls']
             + (['--join', '/etc/tamada/node.yml'] if tamada_joins else ['--scope', tamada_scope | string])
             + tamada_hosts | reject('in', tamada_members) | map('extract', hostvars, 'tamada_argument') | list }}
      register: tamada_generator
      changed_when: true

    - name: Show its warnings
      ansible.builtin.debug:
        var: tamada_generator.stderr_lines
      when: tamada_generator.stderr | length > 0

- name: Keep the new CA on the control node
  when: inventory_hostname == tamada_source and not tamada_joins
  block:
    - name: Read the CA
      ansible.builtin.slurp:
        src: /run/tamada-members/{{ item }}
      loop: [ca.crt, ca.key]
      register: tamada_ca
      no_log: true

    - name: Make its directory
      ansible.builtin.file:
        path: "{{ tamada_ca_directory }}"
        state: directory
        mode: "0700"
      delegate_to: localhost
      become: false

    - name: Save the CA, and keep an earlier one
      ansible.builtin.copy:
        content: "{{ item.content | b64decode }}"
        dest: "{{ tamada_ca_directory }}/{{ item.item }}"
        mode: "0600"
        backup: true
      loop: "{{ tamada_ca.results }}"
      delegate_to: localhost
      become: false
      diff: false
      no_log: true

- name: Install the files
  when: inventory_hostname not in tamada_members
  block:
    # The member's file is the last, because it marks the host as complete.
    - name: Read this host's files
      ansible.builtin.slurp:
        src: /run/tamada-members/{{ item.0 }}
      loop:
        - [ca.crt, ca.crt]
        - ["{{ inventory_hostname }}.crt", node.crt]
        - ["{{ inventory_hostname }}.key", node.key]
        - ["{{ inventory_hostname }}.yml", node.yml]
      delegate_to: "{{ tamada_source }}"
      register: tamada_generated
      no_log: true

    - name: Write them to /etc/tamada
      ansible.builtin.copy:
        content: "{{ item.content | b64decode }}"
        dest: /etc/tamada/{{ item.item.1 }}
        owner: root
        group: postgres
        mode: "0640"
      loop: "{{ tamada_generated.results }}"
      diff: false
      no_log: true
