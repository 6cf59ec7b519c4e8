---
- name: Require a healthy cluster before the upgrade
  ansible.builtin.import_tasks: healthy.yml

# The tamadactl of release 0.7.0 has no such command (exit code 2), and a later one refuses it for an agent of that release.
- name: Plan the drain
  ansible.builtin.command:
    argv: "{{ tamada_ctl + ['drain', tamada_file.scope, tamada_file.name, '--dry-run'] }}"
  register: tamada_drain_plan
  changed_when: false
  failed_when: tamada_drain_plan.rc not in [0, 2] and 'takes its tags only from its own file' not in tamada_drain_plan.stderr

- name: Drain the member
  when: tamada_drain_plan.rc == 0
  block:
    # A later run undrains only what this playbook has drained.
    - name: Record that the host is being patched
      ansible.builtin.copy:
        content: ""
        dest: /etc/tamada/patching
        mode: "0644"

    - name: Drain it, with a switchover if it leads
      ansible.builtin.command:
        argv: "{{ tamada_ctl + ['drain', tamada_file.scope, tamada_file.name, '--force'] }}"
      changed_when: true

# The leader may have changed since the hosts were ordered.
- name: Switch over from a leader that cannot be drained
  ansible.builtin.command:
    argv: "{{ tamada_ctl + ['switchover', '--leader', tamada_file.name, '--force'] }}"
  changed_when: true
  when: tamada_drain_plan.rc != 0 and tamada_verdict.json.leader == tamada_file.name

- name: Prepare dpkg
  ansible.builtin.import_tasks: dpkg.yml

- name: Upgrade the packages
  ansible.builtin.apt:
    upgrade: safe
    update_cache: true

- name: Require that the other members are healthy before the reboot
  ansible.builtin.import_tasks: healthy.yml
  vars:
    tamada_drained: "{{ tamada_drain_plan.rc == 0 }}"

- name: Reboot
  ansible.builtin.reboot:

- name: Undrain the member
  ansible.builtin.import_tasks: undrain.yml
  when: tamada_drain_plan.rc == 0

- name: Wait until the cluster is healthy again
  ansible.builtin.import_tasks: healthy.yml
