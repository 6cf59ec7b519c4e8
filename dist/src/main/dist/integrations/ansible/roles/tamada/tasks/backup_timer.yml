---
- name: Look for the directory of the node exporter
  ansible.builtin.stat:
    path: "{{ tamada_metrics_directory }}"
  register: tamada_metrics

- name: Make it
  ansible.builtin.file:
    path: "{{ tamada_metrics_directory }}"
    state: directory
    mode: "0755"
  when: not tamada_metrics.stat.exists

# postgres cannot write to that directory.
- name: Link the metric file there
  ansible.builtin.file:
    src: /var/lib/tamada-backup/tamada-backup.prom
    dest: "{{ tamada_metrics_directory }}/tamada-backup.prom"
    state: link
    force: true
    follow: false

- name: Start the timer
  ansible.builtin.systemd:
    name: tamada-backup.timer
    daemon_reload: true
    enabled: true
    state: started
