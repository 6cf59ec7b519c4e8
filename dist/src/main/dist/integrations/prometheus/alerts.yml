# Alerts for a Tamada or Patroni cluster. They use metrics that both export, unless marked otherwise. Add
# `rule_files: [alerts.yml]` to prometheus.yml. Each runbook_url names a section of the installed manual; replace
# file:///opt/tamada/docs if you serve the manual on the web.
groups:
  - name: tamada
    rules:
      - alert: ClusterDown
        # `up` has no scope, so the first part takes it from earlier scrapes. The second works without any.
        expr: >-
          max by (scope) (up * on (job, instance) group_right () group by (job, instance, scope) (last_over_time(patroni_primary[1d]))) == 0
          or on () max(up{job="tamada"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No member of {{ or $labels.scope "any cluster" }} responds
          description: 'Check the hosts, the network to them and `systemctl status tamada`. If the agents are running, look for the error on the Prometheus page of targets.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterdown
      - alert: ClusterUnavailable
        # Tamada only. The best verdict counts: a member that is cut off cannot see the leader.
        expr: min by (scope) (tamada_cluster_health) == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} is unavailable
          description: 'Run `tamadactl doctor {{ $labels.scope }}` for the reasons and their remedies.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterunavailable
      - alert: ClusterDegraded
        # Tamada only.
        expr: min by (scope) (tamada_cluster_health) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} is degraded
          description: 'Run `tamadactl doctor {{ $labels.scope }}` for the reasons and their remedies.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterdegraded
      - alert: ClusterWithoutPrimary
        expr: sum by (scope) (patroni_primary) + sum by (scope) (patroni_standby_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} has no leader
          description: 'Run `tamadactl why {{ $labels.scope }}` to see what prevents a failover.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterwithoutprimary
      - alert: ClusterWithTwoPrimaries
        expr: sum by (scope) (patroni_primary) > 1
        # One of the two scrapes may predate a switchover.
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} members of {{ $labels.scope }} report the primary role (possible split-brain)'
          description: 'First check that two clusters do not share one `scope` label. Then find the leader with `tamadactl list {{ $labels.scope }}`, and stop PostgreSQL on the other primary at once. Back up its data before you reinitialize it, because it may hold commits that the leader lacks.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterwithtwoprimaries
      - alert: MemberDown
        # The other members report who is drained, and earlier scrapes give the instance of that name.
        expr: >-
          (up{job="tamada"} == 0 or on (instance) (patroni_postgres_running == 0 unless tamada_task_running == 1))
          unless on (instance)
          (last_over_time(patroni_primary[1d]) and on (scope, name) label_replace(tamada_member_drained, "name", "$1", "member", "(.*)"))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is down'
          description: 'Check the host, `systemctl status tamada` and the logs.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberdown
      - alert: StandbyNotStreaming
        expr: patroni_replica == 1 and patroni_postgres_streaming == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} is not streaming'
          description: 'Check `tamadactl list {{ $labels.scope }}` for an alarm, and the PostgreSQL log for the cause.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#standbynotstreaming
      - alert: StandbyWithoutWal
        # Tamada only. Covers standby leaders, and connections that are open but deliver nothing.
        expr: tamada_standby_without_wal == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} receives no WAL'
          description: 'Run `tamadactl why {{ $labels.scope }}` to see the cause.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#standbywithoutwal
      - alert: StandbyFarBehind
        expr: >-
          max by (scope) (patroni_xlog_location) - on (scope) group_right ()
          (patroni_xlog_replayed_location * on (scope, name, instance) (patroni_replica == 1)) > 268435456
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} is {{ $value | humanize1024 }}B behind'
          description: 'Look for long queries on it (`max_standby_streaming_delay`), a slow disk or a slow network. A standby that lags by more than `maximum_lag_on_failover` is not promoted automatically.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#standbyfarbehind
      - alert: NoSynchronousStandby
        expr: sum by (scope) (patroni_sync_standby) + sum by (scope) (patroni_quorum_standby) == 0 and on (scope) count by (scope) (patroni_replica == 1) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.scope }} has no synchronous standby'
          description: 'Check that a standby without the tag `nosync` is streaming. Remove this alert for asynchronous clusters.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#nosynchronousstandby
      - alert: PendingRestart
        expr: patroni_pending_restart == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} has a pending restart'
          description: 'Run `tamadactl restart {{ $labels.scope }} --rolling`.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#pendingrestart
      - alert: ClusterPaused
        expr: max by (scope) (patroni_is_paused) == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.scope }} has been paused for hours'
          description: 'Check that `tamadactl list {{ $labels.scope }}` shows the leader, then run `tamadactl resume {{ $labels.scope }}`.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterpaused
      - alert: StoreSilent
        expr: time() - patroni_dcs_last_seen > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} cannot reach the DCS'
          description: 'Check the DCS servers and the network to them. A primary that cannot reach the DCS is demoted, unless `failsafe_mode` keeps it running.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#storesilent
      - alert: MemberNeedsHelp
        # Tamada only. The labels `code` and `severity` come from the metric.
        expr: tamada_alarm_active{severity=~"warning|critical"} == 1
        for: 2m
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} has the alarm {{ $labels.code }}'
          description: 'Run `tamadactl list {{ $labels.scope }}` for the remedy, and look up the code in the list of alarms.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberneedshelp
      - alert: BackupsAtRisk
        # Tamada only.
        expr: max by (scope, code) (tamada_alarm_active{code=~"archiving_failed|archiving_off|wal_not_archived|archive_incomplete|timeline_gap|foreign_timeline"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'A restore of {{ $labels.scope }} may lack commits: {{ $labels.code }}'
          description: 'Run `tamadactl doctor {{ $labels.scope }}` for the reasons and their remedies.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#backupsatrisk
      - alert: BackupTooOld
        # The script tamada-backup writes this metric for the node exporter.
        expr: time() - max by (scope) (tamada_last_backup_timestamp_seconds) > 2 * 86400
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.scope }} has had no backup for two days'
          description: 'Check `journalctl -u tamada-backup` on the primary, and take a backup there with `systemctl start tamada-backup`.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#backuptooold
      - alert: FailoverAtRisk
        # Tamada only.
        expr: max by (scope, code) (tamada_cluster_reason{code=~"dcs_voter_lost|certificate_expired|replication_login_refused|rewind_login_refused|peer_request_failed|connect_address_unusable|dcs_voter_unreachable"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.scope }} may not recover from the next failure: {{ $labels.code }}'
          description: 'Run `tamadactl doctor {{ $labels.scope }}` for the reasons and their remedies.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#failoveratrisk
      - alert: AgentHangs
        # Tamada only.
        expr: tamada_turn_age_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The HA loop of {{ $labels.name }} is stalled
          description: 'Take a thread dump with `kill -QUIT PID`, save the log, and restart the agent.'
          runbook_url: file:///opt/tamada/docs/reference/alerts.md#agenthangs
