# Alerts for a Tamada or Patroni cluster. They use metrics that both export, unless marked otherwise. Each
# description says what to check first. Add `rule_files: [alerts.yml]` to prometheus.yml.
groups:
  - name: tamada
    rules:
      - alert: ClusterUnavailable
        # Tamada only. The best verdict counts: a member that is cut off cannot see the leader.
        expr: min by (scope) (tamada_cluster_health) == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} is unavailable
          description: 'Run `tamadactl doctor {{ $labels.scope }}` to see the reasons.'
      - alert: ClusterDegraded
        # Tamada only.
        expr: min by (scope) (tamada_cluster_health) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} is degraded
          description: 'Run `tamadactl doctor {{ $labels.scope }}` to see the reasons, and whether a failover would succeed.'
      - alert: ClusterWithoutPrimary
        expr: sum by (scope) (patroni_primary) + sum by (scope) (patroni_standby_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} has no leader
          description: No member accepts writes. Run `tamadactl why` to see what prevents a failover.
      - alert: ClusterWithTwoPrimaries
        expr: sum by (scope) (patroni_primary) > 1
        # One of the two scrapes may predate a switchover.
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} members of {{ $labels.scope }} report the primary role (possible split-brain)'
          description: Compare their timelines with `tamadactl list`. Stop and reinitialize the member that does not hold the leader key.
      - alert: MemberDown
        expr: up{job="tamada"} == 0 or on (instance) patroni_postgres_running == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is down'
          description: The agent is unreachable, or PostgreSQL is not running. Check the agent's log.
      - alert: StandbyNotStreaming
        expr: patroni_replica == 1 and patroni_postgres_streaming == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} is not streaming'
          description: The standby falls behind and will become ineligible for failover. Check its state with `tamadactl list`, and the PostgreSQL log for the cause.
      - alert: StandbyWithoutWal
        # Tamada only. Covers standby leaders, and connections that are open but deliver nothing.
        expr: tamada_standby_without_wal == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} receives no WAL'
          description: 'Run `tamadactl why {{ $labels.scope }}` to see the cause.'
      - alert: StandbyFarBehind
        expr: >-
          max by (scope) (patroni_xlog_location) - on (scope) group_right ()
          (patroni_xlog_replayed_location * on (scope, name, instance) (patroni_replica == 1)) > 268435456
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} is {{ $value | humanize1024 }}B behind'
          description: A standby that lags by more than `maximum_lag_on_failover` is not promoted. Check for long queries on it, slow disks and network problems.
      - alert: NoSynchronousStandby
        expr: sum by (scope) (patroni_sync_standby) + sum by (scope) (patroni_quorum_standby) == 0 and on (scope) count by (scope) (patroni_replica == 1) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.scope }} has no synchronous standby'
          description: A failover can lose the last commits (RPO above zero). This alert applies only with `synchronous_mode`; remove it if replication is asynchronous.
      - alert: PendingRestart
        expr: patroni_pending_restart == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} has a pending restart'
          description: A changed parameter takes effect after `tamadactl restart {{ $labels.scope }} --pending`.
      - alert: ClusterPaused
        expr: max by (scope) (patroni_is_paused) == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.scope }} has been paused for hours'
          description: Automatic failover is disabled. Run `tamadactl resume` to enable it.
      - alert: StoreSilent
        expr: time() - patroni_dcs_last_seen > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} cannot reach the DCS'
          description: A primary that cannot reach the DCS is demoted before its lease expires, unless `failsafe_mode` is on and all members acknowledge it.
      - alert: MemberNeedsHelp
        # Tamada only.
        expr: tamada_alarm == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} has raised an alarm'
          description: 'Run `tamadactl list {{ $labels.scope }}` to see the alarm.'
      - alert: BackupsAtRisk
        # Tamada only.
        expr: max by (scope, code) (tamada_alarm_active{code=~"archiving_failed|archiving_off|wal_not_archived|archive_incomplete|timeline_gap|foreign_timeline"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'A restore of {{ $labels.scope }} may lack commits: {{ $labels.code }}'
          description: 'Run `tamadactl doctor {{ $labels.scope }}` to see the remedy.'
      - alert: FailoverAtRisk
        # Tamada only.
        expr: max by (scope, code) (tamada_cluster_reason{code=~"dcs_voter_lost|certificate_expired|replication_login_refused|rewind_login_refused|peer_request_failed|connect_address_unusable|dcs_voter_unreachable"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.scope }} may not recover from the next failure: {{ $labels.code }}'
          description: 'Run `tamadactl doctor {{ $labels.scope }}` to see the remedy.'
      - alert: AgentHangs
        # Tamada only.
        expr: tamada_turn_age_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The HA loop of {{ $labels.name }} is stalled
          description: A stalled leader loses its lease. Save the agent's log and a thread dump (`kill -QUIT`), then restart the agent.
