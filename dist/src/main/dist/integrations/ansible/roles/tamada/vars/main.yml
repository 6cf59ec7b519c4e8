---
# The beginnings of the commands that the tasks run on a member's host.
tamada_ctl: [tamadactl, --strict-exit, -c, /etc/tamada/node.yml]
tamada_as_postgres: [runuser, -u, postgres, --, env, --chdir=/]
tamada_psql: "{{ tamada_as_postgres + ['psql', '-XAtqw', '-d', 'postgres', '-p', tamada_port, '-U', tamada_superuser] }}"
tamada_pgbackrest_command: "{{ tamada_as_postgres + ['pgbackrest', '--stanza=' ~ tamada_file.scope] }}"

tamada_port: "{{ tamada_file.postgresql.listen | string | regex_search('(?<=:)[0-9]+$') | default('5432', true) }}"
tamada_superuser: "{{ tamada_file.postgresql.authentication.superuser.username | default('postgres') }}"

# What backups.yml writes on each host.
tamada_backup_files: [/etc/pgbackrest.conf, /etc/systemd/system/tamada-backup.service, /etc/systemd/system/tamada-backup.timer]
