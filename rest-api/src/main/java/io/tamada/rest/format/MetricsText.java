package io.tamada.rest.format;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.HaStatus;
import io.tamada.ha.TurnTimes;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Metric;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.rest.internal.ProductVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Formats the metrics in the Prometheus text format. Has no side effects.
public final class MetricsText {

    private static final String STATES =
            "# Values: 0=initdb, 1=initdb_failed, 2=custom_bootstrap,"
                    + " 3=custom_bootstrap_failed, 4=creating_replica, 5=running, 6=starting, 7=bootstrap_starting, 8=start_failed,"
                    + " 9=restarting, 10=restart_failed, 11=stopping, 12=stopped, 13=stop_failed, 14=crashed";

    private static final List<PostgresState> STATE_ORDER = List.of(PostgresState.values());

    private final StringBuilder out = new StringBuilder(8192);
    private final List<Metric> samples = new ArrayList<>();
    // The metric whose samples are being added.
    private String name = "";
    private String help = "";
    private boolean isCounter;
    private final HaStatus status;
    private final long journalEntries;
    private final long now;

    private MetricsText(HaStatus status, long journalEntries, long now) {
        this.status = status;
        this.journalEntries = journalEntries;
        this.now = now;
    }

    /// @param journalEntries the sequence number of the newest journal entry
    /// @param health null if there is no recent verdict
    /// @param certificateExpiry the expiry of the REST API's certificate; null without HTTPS
    public static MetricsText of(
            HaStatus status,
            @Nullable ClusterHealth health,
            @Nullable Instant certificateExpiry,
            long journalEntries,
            long now) {
        MetricsText page = new MetricsText(status, journalEntries, now);
        page.addPatroniMetrics();
        if (certificateExpiry != null) {
            page.gauge(
                    "patroni_restapi_certificate_expiry",
                    "Expiry of the certificate that the REST API presents, in seconds since the Unix epoch; absent without HTTPS.",
                    certificateExpiry.getEpochSecond());
        }
        page.addTamadaMetrics();
        if (health != null) {
            page.verdict(health);
        }
        return page;
    }

    public String text() {
        return out.toString();
    }

    public List<Metric> values() {
        return List.copyOf(samples);
    }

    private static String escaped(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private void addPatroniMetrics() {
        LocalPostgres.Server server = status.postgres().running();
        LocalPostgres.Standby standby =
                status.postgres() instanceof LocalPostgres.Standby s ? s : null;
        Lsn location =
                status.postgres() instanceof LocalPostgres.Primary p ? p.position() : Lsn.ZERO;
        String streaming = standby == null ? null : standby.replicationState();
        String version = ProductVersion.padded(ProductVersion.COMPATIBLE);

        gauge("patroni_version", "Compatible Patroni version, with two digits per part.", version);
        gauge(
                "patroni_postgres_running",
                "1 if PostgreSQL is running and responding.",
                StatusFacts.isRunning(status));
        gauge(
                "patroni_postmaster_start_time",
                "PostgreSQL start time, in seconds since the Unix epoch.",
                server == null ? "0" : TimeFormats.epoch(server.postmasterStart()));
        gauge("patroni_primary", "1 if this member is a primary.", hasRole(MemberRole.PRIMARY));
        counter(
                "patroni_xlog_location",
                "WAL written by the primary, in bytes; 0 on a standby.",
                location.value());
        gauge(
                "patroni_standby_leader",
                "1 if this member is the leader of a standby cluster.",
                hasRole(MemberRole.STANDBY_LEADER));
        gauge("patroni_replica", "1 if this member is a replica.", hasRole(MemberRole.REPLICA));
        gauge(
                "patroni_sync_standby",
                "1 if this member is a synchronous standby.",
                StatusFacts.isSyncStandby(status, now));
        gauge(
                "patroni_quorum_standby",
                "1 if this member is a quorum standby.",
                StatusFacts.isQuorumStandby(status, now));
        counter(
                "patroni_xlog_received_location",
                "WAL received by the standby, in bytes; 0 on a primary.",
                standby == null ? 0 : Lsn.max(standby.received(), standby.replayed()).value());
        counter(
                "patroni_xlog_replayed_location",
                "WAL replayed by the standby, in bytes; 0 on a primary.",
                standby == null ? 0 : standby.replayed().value());
        gauge(
                "patroni_xlog_replayed_timestamp",
                "Commit time of the last replayed transaction, in seconds since the Unix epoch.",
                standby == null || standby.replayedAt() == null
                        ? "0"
                        : TimeFormats.epoch(standby.replayedAt()));
        gauge(
                "patroni_xlog_paused",
                "1 if WAL replay is paused.",
                standby != null && standby.replayPaused());
        gauge(
                "patroni_postgres_streaming",
                "1 if the standby is streaming.",
                "streaming".equals(streaming));
        gauge(
                "patroni_postgres_in_archive_recovery",
                "1 if the standby is restoring WAL from the archive.",
                "in archive recovery".equals(streaming));
        gauge(
                "patroni_postgres_server_version",
                "PostgreSQL version number.",
                server == null ? 0 : server.version());
        gauge(
                "patroni_cluster_unlocked",
                "1 if the cluster has no known leader.",
                StatusFacts.isUnlocked(status, now));
        failsafe();
        gauge(
                "patroni_postgres_timeline",
                "PostgreSQL timeline; 0 if unknown.",
                server == null || server.timeline() == null ? 0 : server.timeline().value());
        gauge(
                "patroni_dcs_last_seen",
                "Time of the last successful DCS read, in seconds since the Unix epoch.",
                status.storeSeenAt() == null ? 0 : status.storeSeenAt().getEpochSecond());
        gauge(
                "patroni_pending_restart",
                "1 if PostgreSQL must be restarted to apply changed parameters.",
                status.pendingRestart().isPending());
        gauge(
                "patroni_is_paused",
                "1 if the cluster is paused (automatic failover is disabled).",
                status.settings().paused());
        state();
        gauge(
                "patroni_failover_priority",
                "Failover priority of this member; 0 if it cannot become the leader.",
                status.tags().failoverPriority());
    }

    private void failsafe() {
        ClusterView view = status.view();
        gauge(
                "patroni_failsafe_mode_is_active",
                "1 if failsafe mode is active on this member.",
                status.failsafeActive());
        gauge(
                "patroni_failsafe_mode_enabled",
                "1 if failsafe mode is enabled.",
                status.settings().failsafe() != FailsafeMode.OFF);
        gauge(
                "patroni_failsafe_member",
                "1 if this member is listed in the failsafe key.",
                view != null && view.failsafe().value().includes(status.member().name()));
    }

    private void state() {
        head("patroni_postgres_state", "State of PostgreSQL as a number.", STATES + "\n", "gauge");
        boolean known = !StatusFacts.state(status).equals("unknown");
        sample(Integer.toString(known ? STATE_ORDER.indexOf(status.state()) : -1));
    }

    private void addTamadaMetrics() {
        gauge(
                "tamada_store_reachable",
                "1 if the last DCS read succeeded.",
                status.storeReachable());
        gauge(
                "tamada_store_age_seconds",
                "Time since the last successful DCS read; -1 before the first one.",
                status.view() == null ? "-1" : seconds(now - status.viewAtNanos()));
        Long expiry = status.leaseExpiryNanos();
        long ttl = status.settings().timings().ttl().toNanos();
        gauge(
                "tamada_lease_remaining_seconds",
                "Time until the leader lease expires; 0 if this member does not hold it.",
                expiry == null ? "0" : seconds(Math.max(0, expiry - now)));
        gauge(
                "tamada_lease_age_seconds",
                "Time since the leader lease was last renewed; 0 if this member does not hold it.",
                expiry == null ? "0" : seconds(Math.max(0, now - (expiry - ttl))));
        gauge(
                "tamada_turn_age_seconds",
                "Time since the last HA cycle ended.",
                seconds(now - status.cycleEndNanos()));
        addCycleMetrics(status.turnTimes());
        gauge(
                "tamada_task_running",
                "1 while a long-running PostgreSQL task is in progress.",
                status.task() != null);
        gauge(
                "tamada_alarm",
                "1 while this member needs operator attention; GET /patroni gives the reason.",
                status.alarm() != null);
        List<Alarm> alarms = status.alarms().stream().filter(alarm -> !alarm.isNote()).toList();
        alarms(alarms);
        gauge(
                "tamada_standby_without_wal",
                "1 while this standby should be receiving WAL but is not.",
                alarms.stream().anyMatch(a -> a.is(AlarmCode.STANDBY_WITHOUT_WAL)));
        counter(
                "tamada_journal_entries_total",
                "Number of journal entries; consecutive HA cycles with the same result are one entry.",
                journalEntries);
        walGaps();
        drained();
        counter("tamada_decisions_total", "Number of decisions since startup, by rule.");
        new TreeMap<>(status.decisionsByRule())
                .forEach((rule, count) -> sample(count.toString(), "rule", rule));
    }

    private void alarms(List<Alarm> alarms) {
        gauge(
                "tamada_alarm_active",
                "1 for each kind of alarm that this member has, by code and severity.");
        alarms.stream()
                .map(a -> List.of(a.code(), a.severity().text()))
                .distinct()
                .forEach(kind -> sample("1", "code", kind.getFirst(), "severity", kind.getLast()));
    }

    private void verdict(ClusterHealth health) {
        gauge(
                "tamada_cluster_health",
                "Health of the cluster as this member sees it: 0 healthy, 1 degraded, 2 unavailable or unknown.",
                switch (health.state()) {
                    case HEALTHY -> "0";
                    case DEGRADED -> "1";
                    // Alert rules use the lowest value of all members. A member that cannot reach
                    // the leader must not hide an outage that the leader reports.
                    case UNAVAILABLE, UNKNOWN -> "2";
                });
        gauge(
                "tamada_failover_possible",
                "1 if an automatic failover would succeed now.",
                health.failover().isPossible());
        gauge(
                "tamada_cluster_reason",
                "1 for each kind of reason why the cluster is not healthy, by code; without the notes.");
        health.reasons().stream()
                .filter(reason -> !reason.isNote())
                .map(reason -> reason.alarm().code())
                .distinct()
                .forEach(code -> sample("1", "code", code));
    }

    private void addCycleMetrics(TurnTimes times) {
        counter("tamada_turns_total", "Number of HA cycles since startup.", times.cycles());
        counter("tamada_turn_seconds_total", "Time spent in HA cycles since startup, by phase.");
        sample(seconds(times.observing().toNanos()), "phase", "look");
        sample(seconds(times.deciding().toNanos()), "phase", "decide");
        sample(seconds(times.acting().toNanos()), "phase", "act");
        sample(seconds(times.publishing().toNanos()), "phase", "publish");
    }

    private void drained() {
        gauge("tamada_member_drained", "1 for each member that is drained, also while it is away.");
        MemberTags.drained(status.settings().document())
                .forEach(member -> sample("1", "member", member.value()));
    }

    /// Adds the replication lag of each member. It is omitted while the DCS is unreachable, because
    /// the published positions are stale.
    private void walGaps() {
        ClusterView view = status.view();
        if (view == null || !status.isViewFreshAt(now)) {
            return;
        }
        Lsn end = StatusFacts.clusterPosition(status, now);
        gauge(
                "tamada_member_wal_gap_bytes",
                "Replication lag of a member in bytes, based on its last published position.");
        for (MemberStatus member : view.members().values()) {
            if (member.position() != null) {
                long gap = Math.max(0, end.minus(member.position()));
                sample(Long.toString(gap), "member", member.name().value());
            }
        }
    }

    private boolean hasRole(MemberRole role) {
        return StatusFacts.hasRole(status, role);
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f", Duration.ofNanos(nanos).toMillis() / 1000.0);
    }

    private void gauge(String name, String help, boolean value) {
        gauge(name, help, value ? "1" : "0");
    }

    private void gauge(String name, String help, long value) {
        gauge(name, help, Long.toString(value));
    }

    private void gauge(String name, String help, String value) {
        gauge(name, help);
        sample(value);
    }

    /// Begins a gauge whose samples follow.
    private void gauge(String name, String help) {
        head(name, help, "", "gauge");
    }

    private void counter(String name, String help, long value) {
        counter(name, help);
        sample(Long.toString(value));
    }

    /// Begins a counter whose samples follow.
    private void counter(String name, String help) {
        head(name, help, "", "counter");
    }

    /// @param comment whole lines that follow the help text
    private void head(String name, String help, String comment, String type) {
        this.name = name;
        this.help = help;
        isCounter = type.equals("counter");
        out.append("# HELP ").append(name).append(' ').append(help).append('\n');
        out.append(comment).append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    /// @param more the names and values of further labels, alternately
    private void sample(String value, String... more) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("scope", status.scope());
        labels.put("name", status.member().name().value());
        for (int i = 0; i < more.length; i += 2) {
            labels.put(more[i], more[i + 1]);
        }
        samples.add(new Metric(name, help, isCounter, labels, Double.parseDouble(value)));
        StringJoiner text = new StringJoiner(",", "{", "} ");
        labels.forEach((label, of) -> text.add(label + "=\"" + escaped(of) + "\""));
        out.append(name).append(text).append(value).append('\n');
    }
}
