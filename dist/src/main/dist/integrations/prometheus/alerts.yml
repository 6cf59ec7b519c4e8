# Alerts on a cluster of Tamada or Patroni members, by the metrics that both have unless it is said. Each description says what to
# look at first. `rule_files: [alerts.yml]` in prometheus.yml.
groups:
  - name: tamada
    rules:
      - alert: ClusterWithoutPrimary
        expr: sum by (scope) (patroni_primary) + sum by (scope) (patroni_standby_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Nobody leads {{ $labels.scope }}
          description: No member accepts writes. `tamadactl why` tells why nobody takes over.
      - alert: ClusterWithTwoPrimaries
        expr: sum by (scope) (patroni_primary) > 1
        # One of two scrapes may be from before a switchover.
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} members of {{ $labels.scope }} say that they are primary'
          description: Compare their timelines with `tamadactl list`; the one without the leader key has to be stopped and reinitialized.
      - alert: MemberDown
        expr: up{job="tamada"} == 0 or on (instance) patroni_postgres_running == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is down'
          description: The agent doesn't answer, or its PostgreSQL doesn't run. The agent's log tells why.
      - alert: StandbyNotStreaming
        expr: patroni_replica == 1 and patroni_postgres_streaming == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} does not stream'
          description: It falls behind, and can't take over in the end. `tamadactl list` shows its state, the log of PostgreSQL why.
      - alert: StandbyWithoutWal
        # Tamada only. Covers standby leaders, and connections that are open but deliver nothing.
        expr: tamada_standby_without_wal == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} receives no WAL'
          description: '`tamadactl why {{ $labels.scope }}` names the cause.'
      - alert: StandbyFarBehind
        expr: >-
          max by (scope) (patroni_xlog_location) - on (scope) group_right ()
          (patroni_xlog_replayed_location * on (scope, name, instance) (patroni_replica == 1)) > 268435456
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} is {{ $value | humanize1024 }}B behind'
          description: Beyond `maximum_lag_on_failover` it is not promoted. Look for long queries on it, slow disks, and the network.
      - alert: NoSynchronousStandby
        expr: sum by (scope) (patroni_sync_standby) + sum by (scope) (patroni_quorum_standby) == 0 and on (scope) count by (scope) (patroni_replica == 1) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.scope }} has no synchronous standby'
          description: A lost primary loses the last commits. Of interest with `synchronous_mode` only; drop this alert where replication is asynchronous.
      - alert: PendingRestart
        expr: patroni_pending_restart == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} waits for a restart'
          description: A changed parameter counts after `tamadactl restart {{ $labels.scope }} --pending`.
      - alert: ClusterPaused
        expr: max by (scope) (patroni_is_paused) == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.scope }} has been paused for hours'
          description: Nobody takes over when the primary fails. `tamadactl resume` ends it.
      - alert: StoreSilent
        expr: time() - patroni_dcs_last_seen > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} does not reach the store'
          description: A primary without the store stops before its lease ends, unless `failsafe_mode` is on and all members consent.
      - alert: MemberNeedsHelp
        # Tamada only.
        expr: tamada_alarm == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} of {{ $labels.scope }} needs help'
          description: '`tamadactl list {{ $labels.scope }}` says with what.'
      - alert: AgentHangs
        # Tamada only.
        expr: tamada_turn_age_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The agent of {{ $labels.name }} decides nothing any more
          description: A leader that hangs loses its lease. Keep its log and a thread dump (`kill -QUIT`), then restart it.
