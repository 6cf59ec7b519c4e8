---
# The steps of docs/security.md. It does not wait for a healthy cluster first, because an expired certificate may be the trouble.
- name: Look at the members
  ansible.builtin.import_tasks: members.yml

- name: Refuse during a rotation
  ansible.builtin.import_tasks: no_rotation.yml

- name: Require the usual file names
  ansible.builtin.assert:
    that:
      - tamada_file.restapi.certfile | default('') == '/etc/tamada/node.crt'
      - tamada_file.restapi.keyfile | default('') == '/etc/tamada/node.key'
    fail_msg: This playbook is for members that have TLS with /etc/tamada/node.crt, node.key and ca.crt.
    quiet: true

- name: Read the present certificates
  ansible.builtin.slurp:
    src: /etc/tamada/{{ item }}
  loop: [ca.crt, node.crt]
  register: tamada_present
  no_log: true

- name: Issue new certificates from the same CA
  ansible.builtin.import_tasks: certificates_issue.yml
  when: tamada_certificates | length == 0

- name: Require the given files
  ansible.builtin.assert:
    that: (tamada_certificates ~ '/' ~ item) is file
    fail_msg: "{{ tamada_certificates }}/{{ item }} is missing. Set tamada_certificates to an absolute path on the control node."
    quiet: true
  loop: [ca.crt, "{{ inventory_hostname }}.crt", "{{ inventory_hostname }}.key"]
  when: tamada_certificates | length > 0

- name: Take the given certificates
  ansible.builtin.set_fact:
    tamada_next:
      ca.crt: "{{ lookup('file', tamada_certificates ~ '/ca.crt', rstrip=false) }}"
      node.crt: "{{ lookup('file', tamada_certificates ~ '/' ~ inventory_hostname ~ '.crt', rstrip=false) }}"
      node.key: "{{ lookup('file', tamada_certificates ~ '/' ~ inventory_hostname ~ '.key', rstrip=false) }}"
  when: tamada_certificates | length > 0
  no_log: true

- name: Make a directory for the new files
  ansible.builtin.file:
    path: /etc/tamada/next
    state: directory
    mode: "0700"

- name: Put them there
  ansible.builtin.copy:
    content: "{{ tamada_next[item] }}"
    dest: /etc/tamada/next/{{ item }}
    owner: root
    group: postgres
    mode: "0640"
  loop: [ca.crt, node.crt, node.key]
  diff: false

- name: Check them before any member uses them
  ansible.builtin.shell: |
    set -eu
    case $HOST in *:*) name=-verify_ip ;; *[!0-9.]*) name=-verify_hostname ;; *) name=-verify_ip ;; esac
    for purpose in sslserver sslclient; do
        openssl verify -no-CApath -no-CAstore -CAfile ca.crt -untrusted node.crt -purpose $purpose $name "$HOST" node.crt
    done
    if [ "$(openssl pkey -in node.key -passin pass: -pubout)" != "$(openssl x509 -in node.crt -noout -pubkey)" ]; then
        echo "The key is encrypted, or is not that of the certificate." >&2
        exit 1
    fi
  args:
    chdir: /etc/tamada/next
  environment:
    HOST: "{{ tamada_file.restapi.connect_address | regex_replace('^\\[|\\]?:[0-9]+$') }}"
  changed_when: false

- name: Trust both CAs
  ansible.builtin.copy:
    content: "{{ tamada_trusted | trim }}\n{{ tamada_next['ca.crt'] }}"
    dest: /etc/tamada/ca.crt
    owner: root
    group: postgres
    mode: "0640"
  vars:
    tamada_trusted: "{{ tamada_present.results[0].content | b64decode }}"
  when: tamada_next['ca.crt'] | trim not in tamada_trusted

- name: Reload with both CAs
  ansible.builtin.import_tasks: reload.yml

# One command moves both, because the agent notices changed files by itself.
- name: Install the new certificate and key
  ansible.builtin.command: mv -t /etc/tamada /etc/tamada/next/node.key /etc/tamada/next/node.crt
  changed_when: true

- name: Reload with the new certificate
  ansible.builtin.import_tasks: reload.yml

- name: Wait until PostgreSQL presents it  # noqa risky-shell-pipe
  ansible.builtin.shell: |
    served=$(timeout 10 openssl s_client -starttls postgres -connect "$ADDRESS" </dev/null | openssl x509 -noout -fingerprint -sha256)
    [ "$served" = "$(openssl x509 -in /etc/tamada/node.crt -noout -fingerprint -sha256)" ]
  environment:
    ADDRESS: "{{ tamada_file.postgresql.connect_address }}"
  register: tamada_served
  changed_when: false
  until: tamada_served.rc == 0
  retries: 30
  delay: 2
  when:
    - tamada_service.status.ActiveState == 'active'
    - tamada_file.postgresql.parameters.ssl_cert_file | default('') == '/etc/tamada/node.crt'

- name: Trust only the new CA
  ansible.builtin.command: mv /etc/tamada/next/ca.crt /etc/tamada/ca.crt
  changed_when: true

- name: Reload with the new CA
  ansible.builtin.import_tasks: reload.yml

- name: Delete the directory
  ansible.builtin.file:
    path: /etc/tamada/next
    state: absent

- name: Wait for the cluster
  ansible.builtin.import_tasks: healthy.yml
