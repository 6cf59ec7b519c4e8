---
# Each agent is asked on its own host. A member that has not registered yet is no reason for another verdict, so they are counted.
# With tamada_drained, this member is drained, and the others must be healthy.
- name: Wait until the verdict is healthy
  ansible.builtin.uri:
    url: "{{ 'https' if tamada_file.restapi.certfile is defined else 'http' }}://{{ tamada_file.restapi.connect_address }}/verdict"
    ca_path: "{{ tamada_file.ctl.cacert | default(tamada_file.restapi.cafile) | default(omit) }}"
    client_cert: "{{ tamada_file.ctl.certfile | default(omit) }}"
    client_key: "{{ tamada_file.ctl.keyfile | default(omit) }}"
    url_username: "{{ tamada_file.restapi.authentication.username | default(omit) }}"
    url_password: "{{ tamada_file.restapi.authentication.password | default(tamada_rest_password) | default(omit) }}"
    force_basic_auth: "{{ tamada_file.restapi.authentication.password is defined or tamada_rest_password is defined }}"
    use_proxy: false
  register: tamada_verdict
  until: >-
    tamada_verdict.json.state | default('') in (['healthy', 'degraded'] if tamada_drained | default(false) else ['healthy'])
    and tamada_verdict.json.healthy_members | reject('equalto', tamada_file.name) | list | length >= tamada_hosts | length - 1
  retries: "{{ (tamada_patience | default(tamada_timeout) | int) // 5 }}"
  delay: 5
