---
# The name of a new cluster.
tamada_scope: demo

# The address or host name at which the other members reach this one.
tamada_address: "{{ ansible_host | default(inventory_hostname) }}"

# The path of the .deb on the control node. Hosts that have Tamada do not need it.
tamada_package: ""

# What provides PostgreSQL on a host that is to become a member.
tamada_postgresql_packages: [postgresql]

# Where the control node keeps the CA. Its key signs the certificates of later hosts, and stays on no member.
tamada_ca_directory: "{{ inventory_dir }}/ca"

# How many seconds to wait for a healthy cluster after a step, and after a step that copies the database.
tamada_timeout: 600
tamada_copy_timeout: 14400

# The time to restore to, with its offset from UTC, and the timeline that leads there: by default the cluster's present one.
tamada_restore_time: ""
tamada_restore_timeline: "{{ tamada_restore.timeline }}"

# Must write the backup and its recovery settings into the empty data directory.
tamada_restore_command: >-
  pgbackrest --stanza={{ tamada_file.scope | quote }} --type=time --target={{ tamada_restore_time | quote }}
  --target-timeline={{ tamada_restore_timeline | quote }} --target-action=promote restore

# The path of a dynamic configuration on the control node, in JSON or YAML. By default the cluster's own is kept.
tamada_restore_configuration: ""

# The cluster's name here answers the question that a restore asks.
tamada_restore_confirm: ""

# The section [global] of /etc/pgbackrest.conf. All members must reach the same repository.
tamada_pgbackrest:
  repo1-path: /mnt/backups
  repo1-retention-full: 2
  start-fast: "y"

# When the primary takes a backup, as OnCalendar of a systemd timer.
tamada_backup_schedule: "*-*-* 01:00"

# Where Prometheus's node exporter looks for metric files.
tamada_metrics_directory: /var/lib/prometheus/node-exporter

# A directory on the control node with ca.crt, and NAME.crt and NAME.key for each host. By default tamada_ca_directory signs new ones.
tamada_certificates: ""

# New passwords under the keys superuser, replication, rewind, rest and raft. The others get random ones.
tamada_passwords: {}

# The member that remove.yml removes.
tamada_remove: ""
