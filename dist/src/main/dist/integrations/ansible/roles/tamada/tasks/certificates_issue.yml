---
# The first host signs, as it does for a new member. The key of the CA is only in its memory, and only meanwhile.
- name: Issue the certificates
  block:
    - name: Lend the CA to the first host
      ansible.builtin.import_tasks: lend_ca.yml
      vars:
        tamada_joins: true
      when: inventory_hostname == tamada_hosts | first

    - name: Give it each member's certificate
      ansible.builtin.copy:
        content: "{{ hostvars[item].tamada_present.results[1].content | b64decode }}"
        dest: /run/tamada-members/{{ item }}.crt
        mode: "0600"
      loop: "{{ tamada_hosts }}"
      when: inventory_hostname == tamada_hosts | first

    - name: Renew them
      ansible.builtin.command: tamada --renew-certificates /run/tamada-members
      register: tamada_renewal
      changed_when: true
      when: inventory_hostname == tamada_hosts | first

    - name: Show the warnings
      ansible.builtin.debug:
        var: tamada_renewal.stderr_lines
      when: tamada_renewal.stderr | default('') | length > 0

    - name: Read this host's new certificate and key
      ansible.builtin.slurp:
        src: /run/tamada-members/renewed/{{ inventory_hostname }}.{{ item }}
      loop: [crt, key]
      delegate_to: "{{ tamada_hosts | first }}"
      register: tamada_renewed
      no_log: true

    - name: Note them
      ansible.builtin.set_fact:
        tamada_next:
          ca.crt: "{{ tamada_present.results[0].content | b64decode }}"
          node.crt: "{{ tamada_renewed.results[0].content | b64decode }}"
          node.key: "{{ tamada_renewed.results[1].content | b64decode }}"
      no_log: true
  always:
    - name: Delete the copies
      ansible.builtin.file:
        path: /run/tamada-members
        state: absent
