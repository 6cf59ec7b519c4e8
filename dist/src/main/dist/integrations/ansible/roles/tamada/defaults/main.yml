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
