# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: the best verdict of the members counts
    interval: 1m
    input_series:
      - {series: 'tamada_cluster_health{scope="demo", name="a"}', values: '1x15 2x5'}
      - {series: 'tamada_cluster_health{scope="demo", name="b"}', values: '2x21'}
    alert_rule_test:
      - {eval_time: 5m, alertname: ClusterDegraded}
      - {eval_time: 12m, alertname: ClusterUnavailable}
      - eval_time: 12m
        alertname: ClusterDegraded
        exp_alerts:
          - exp_labels: {severity: warning, scope: demo}
            exp_annotations:
              summary: Cluster demo is degraded
              description: 'Run `tamadactl doctor demo` for the reasons and their remedies.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterdegraded
      - eval_time: 19m
        alertname: ClusterUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo}
            exp_annotations:
              summary: Cluster demo is unavailable
              description: 'Run `tamadactl doctor demo` for the reasons and their remedies.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterunavailable
  - name: a failover within a minute does not alert, but a cluster that stays without a primary does
    interval: 15s
    input_series:
      - {series: 'patroni_primary{scope="demo", name="a", instance="a:8008"}', values: '1x20 0x3 _x200'}
      - {series: 'patroni_primary{scope="demo", name="b", instance="b:8008"}', values: '0x23 1x40 0x100'}
      - {series: 'patroni_standby_leader{scope="demo", name="b", instance="b:8008"}', values: '0x200'}
    alert_rule_test:
      - {eval_time: 6m, alertname: ClusterWithoutPrimary}
      - {eval_time: 12m, alertname: ClusterWithTwoPrimaries}
      - eval_time: 25m
        alertname: ClusterWithoutPrimary
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo}
            exp_annotations:
              summary: Cluster demo has no leader
              description: 'Run `tamadactl why demo` to see what prevents a failover.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterwithoutprimary
  - name: only a standby that is 300 MB behind alerts, not a current standby or the primary
    interval: 1m
    input_series:
      - {series: 'patroni_xlog_location{scope="demo", name="a", instance="a:8008"}', values: '400000000x20'}
      - {series: 'patroni_xlog_location{scope="demo", name="b", instance="b:8008"}', values: '0x20'}
      - {series: 'patroni_xlog_replayed_location{scope="demo", name="a", instance="a:8008"}', values: '0x20'}
      - {series: 'patroni_xlog_replayed_location{scope="demo", name="b", instance="b:8008"}', values: '100000000x20'}
      - {series: 'patroni_xlog_replayed_location{scope="demo", name="c", instance="c:8008"}', values: '399999999x20'}
      - {series: 'patroni_replica{scope="demo", name="a", instance="a:8008"}', values: '0x20'}
      - {series: 'patroni_replica{scope="demo", name="b", instance="b:8008"}', values: '1x20'}
      - {series: 'patroni_replica{scope="demo", name="c", instance="c:8008"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: StandbyFarBehind
        exp_alerts:
          - exp_labels: {severity: warning, scope: demo, name: b, instance: 'b:8008'}
            exp_annotations:
              summary: b of demo is 286.1MiB behind
              description: 'Look for long queries on it (`max_standby_streaming_delay`), a slow disk or a slow network. A standby that lags by more than `maximum_lag_on_failover` is not promoted automatically.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#standbyfarbehind
  - name: an unreachable member, and a member whose PostgreSQL is not running, but not one that is being cloned
    interval: 1m
    input_series:
      - {series: 'up{job="tamada", instance="a:8008"}', values: '0x10'}
      - {series: 'up{job="tamada", instance="b:8008"}', values: '1x10'}
      - {series: 'patroni_postgres_running{scope="demo", name="b", instance="b:8008"}', values: '0x10'}
      - {series: 'patroni_postgres_running{scope="demo", name="c", instance="c:8008"}', values: '0x10'}
      - {series: 'tamada_task_running{scope="demo", name="c", instance="c:8008"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: MemberDown
        exp_alerts:
          - exp_labels: {severity: warning, job: tamada, instance: 'a:8008'}
            exp_annotations:
              summary: 'a:8008 is down'
              description: 'Check the host, `systemctl status tamada` and the logs.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberdown
          - exp_labels: {severity: warning, scope: demo, name: b, instance: 'b:8008'}
            exp_annotations:
              summary: 'b:8008 is down'
              description: 'Check the host, `systemctl status tamada` and the logs.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberdown
  - name: a standby that receives no WAL for more than a minute
    interval: 1m
    input_series:
      - {series: 'tamada_standby_without_wal{scope="demo", name="b", instance="b:8008"}', values: '0 1 0 1x5'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StandbyWithoutWal}
      - eval_time: 5m
        alertname: StandbyWithoutWal
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo, name: b, instance: 'b:8008'}
            exp_annotations:
              summary: b of demo receives no WAL
              description: 'Run `tamadactl why demo` to see the cause.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#standbywithoutwal
  - name: a hole in the archive and a lost voter, but not other alarms
    interval: 1m
    input_series:
      - {series: 'tamada_alarm_active{scope="demo", name="b", code="wal_not_archived", severity="warning"}', values: '1x10'}
      - {series: 'tamada_alarm_active{scope="demo", name="b", code="overloaded", severity="warning"}', values: '1x10'}
      - {series: 'tamada_cluster_reason{scope="demo", name="a", code="dcs_voter_lost"}', values: '1x10'}
      - {series: 'tamada_cluster_reason{scope="demo", name="b", code="dcs_voter_lost"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 6m
        alertname: BackupsAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo, code: wal_not_archived}
            exp_annotations:
              summary: 'A restore of demo may lack commits: wal_not_archived'
              description: 'Run `tamadactl doctor demo` for the reasons and their remedies.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#backupsatrisk
      - eval_time: 6m
        alertname: FailoverAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo, code: dcs_voter_lost}
            exp_annotations:
              summary: 'demo may not recover from the next failure: dcs_voter_lost'
              description: 'Run `tamadactl doctor demo` for the reasons and their remedies.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#failoveratrisk
  - name: a cluster whose hosts are all down, beside one that has lost only one
    interval: 1m
    input_series:
      - {series: 'up{job="tamada", instance="a:8008"}', values: '1x5 0x20'}
      - {series: 'up{job="tamada", instance="b:8008"}', values: '1x10 0x15'}
      - {series: 'up{job="tamada", instance="x:8008"}', values: '1x26'}
      - {series: 'up{job="tamada", instance="y:8008"}', values: '1x5 0x20'}
      - {series: 'patroni_primary{job="tamada", instance="a:8008", scope="demo", name="a"}', values: '1x5 stale'}
      - {series: 'patroni_primary{job="tamada", instance="b:8008", scope="demo", name="b"}', values: '0x10 stale'}
      - {series: 'patroni_primary{job="tamada", instance="x:8008", scope="other", name="x"}', values: '1x26'}
      - {series: 'patroni_primary{job="tamada", instance="y:8008", scope="other", name="y"}', values: '0x5 stale'}
    alert_rule_test:
      - {eval_time: 10m, alertname: ClusterDown}
      - eval_time: 25m
        alertname: ClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo}
            exp_annotations:
              summary: No member of demo responds
              description: 'Check the hosts, the network to them and `systemctl status tamada`. If the agents are running, look for the error on the Prometheus page of targets.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterdown
  - name: members that have never answered
    interval: 1m
    input_series:
      - {series: 'up{job="tamada", instance="a:8008"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: ClusterDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No member of any cluster responds
              description: 'Check the hosts, the network to them and `systemctl status tamada`. If the agents are running, look for the error on the Prometheus page of targets.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#clusterdown
  - name: each alarm alerts with its own code and severity
    interval: 1m
    input_series:
      - {series: 'tamada_alarm_active{scope="demo", name="a", code="storage_fault", severity="critical"}', values: '1x10'}
      - {series: 'tamada_alarm_active{scope="demo", name="a", code="overloaded", severity="warning"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: MemberNeedsHelp
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo, name: a, code: storage_fault}
            exp_annotations:
              summary: a of demo has the alarm storage_fault
              description: 'Run `tamadactl list demo` for the remedy, and look up the code in the list of alarms.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberneedshelp
          - exp_labels: {severity: warning, scope: demo, name: a, code: overloaded}
            exp_annotations:
              summary: a of demo has the alarm overloaded
              description: 'Run `tamadactl list demo` for the remedy, and look up the code in the list of alarms.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberneedshelp
  - name: the newest backup of any member counts
    interval: 1m
    input_series:
      - {series: 'tamada_last_backup_timestamp_seconds{scope="demo", instance="a:9100"}', values: '-200000x30'}
      - {series: 'tamada_last_backup_timestamp_seconds{scope="demo", instance="b:9100"}', values: '-172000x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: BackupTooOld, exp_alerts: []}
      - eval_time: 26m
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: critical, scope: demo}
            exp_annotations:
              summary: demo has had no backup for two days
              description: 'Check `journalctl -u tamada-backup` on the primary, and take a backup there with `systemctl start tamada-backup`.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#backuptooold
  - name: a drained member is not down
    interval: 1m
    input_series:
      - {series: 'up{job="tamada", instance="b:8008"}', values: '1 1 0x20'}
      - {series: 'patroni_primary{job="tamada", instance="b:8008", scope="demo", name="b"}', values: '0 0 stale'}
      - {series: 'tamada_member_drained{job="tamada", instance="a:8008", scope="demo", name="a", member="b"}', values: '1x10 stale'}
    alert_rule_test:
      - {eval_time: 9m, alertname: MemberDown, exp_alerts: []}
      - eval_time: 15m
        alertname: MemberDown
        exp_alerts:
          - exp_labels: {severity: warning, job: tamada, instance: 'b:8008'}
            exp_annotations:
              summary: b:8008 is down
              description: 'Check the host, `systemctl status tamada` and the logs.'
              runbook_url: file:///opt/tamada/docs/reference/alerts.md#memberdown
