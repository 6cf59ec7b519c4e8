package io.tamada.rest.format;

import io.tamada.dcs.health.MemberReport;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.operations.journal.OwnTerm;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.rest.HostProgram;
import io.tamada.rest.internal.ProductVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the status document, which other members also use to evaluate this member. Has no side
/// effects.
public final class StatusJson {

    /// The log queue size is reported only above this value.
    private static final int QUEUE_USUAL = 2;

    private StatusJson() {}

    /// Returns the document as a tree, with keys in their published order.
    ///
    /// @param absent the members that have left and still have slots
    /// @param term see [OwnTerm]
    public static Map<String, @Nullable Object> of(
            HaStatus status,
            HostProgram program,
            long now,
            boolean fenced,
            List<String> absent,
            Map<String, Object> term) {
        Map<String, @Nullable Object> doc = new LinkedHashMap<>();
        doc.put("state", StatusFacts.state(status));
        switch (status.postgres()) {
            case LocalPostgres.Primary primary ->
                    running(doc, status, primary.server(), primary(primary), now);
            case LocalPostgres.Standby standby ->
                    running(doc, status, standby.server(), standby(standby), now);
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Unresponsive _ ->
                    doc.put("role", StatusFacts.role(status).text());
        }
        flag(doc, "pause", status.settings().paused());
        flag(doc, "cluster_unlocked", StatusFacts.isUnlocked(status, now));
        flag(doc, "failsafe_mode_is_active", status.failsafeActive());
        Instant seen = status.storeSeenAt();
        doc.put("dcs_last_seen", seen == null ? 0 : seen.getEpochSecond());
        Map<String, Object> tags = status.tags().published().all();
        if (!tags.isEmpty()) {
            doc.put("tags", tags);
        }
        if (status.systemId() != null) {
            doc.put("database_system_identifier", status.systemId().value());
        }
        if (status.pendingRestart().isPending()) {
            doc.put("pending_restart", true);
            doc.put("pending_restart_reason", reasons(status.pendingRestart()));
        }
        doc.put("patroni", software(status));
        ScheduledRestart scheduled = status.scheduledRestart();
        if (scheduled != null) {
            doc.put("scheduled_restart", scheduled(scheduled));
        }
        flag(doc, "watchdog_failed", status.watchdogFailed());
        log(doc, program);
        Map<String, @Nullable Object> own = tamadaSection(status);
        flag(
                own,
                "unfenced",
                !fenced
                        && status.isLeaderAt(now)
                        && status.postgres() instanceof LocalPostgres.Primary
                        && !status.settings().paused());
        flag(own, "makes_candidate_synchronous", status.settings().replication().isSynchronous());
        flag(own, MemberReport.DCS_FAILS, !status.storeReachable());
        Long renewed = status.leaderRenewedNanos();
        if (renewed != null && status.storeReachable()) {
            own.put(
                    MemberReport.LEASE_AGE,
                    Duration.ofNanos(Math.max(0, status.viewAtNanos() - renewed)).toMillis());
        }
        if (!term.isEmpty()) {
            own.put(OwnTerm.FIELD, term);
        }
        if (!absent.isEmpty()) {
            own.put(MemberReport.ABSENT, absent);
        }
        MemberObservations observed = program.observations();
        if (!observed.equals(MemberObservations.NONE)) {
            MemberObservations.Builder all = observed.toBuilder();
            if (status.postgres() instanceof LocalPostgres.Primary primary) {
                all.synchronousCommit = primary.synchronousCommit();
            }
            own.put(MemberReport.OBSERVED, all.build().document());
        }
        doc.put("tamada", own);
        return doc;
    }

    private static void running(
            Map<String, @Nullable Object> doc,
            HaStatus status,
            LocalPostgres.Server server,
            Map<String, @Nullable Object> xlog,
            long now) {
        doc.put("postmaster_start_time", TimeFormats.spaced(server.postmasterStart()));
        doc.put("role", StatusFacts.role(status).text());
        doc.put("server_version", server.version());
        doc.put("xlog", xlog);
        flag(doc, "sync_standby", StatusFacts.isSyncStandby(status, now));
        flag(doc, "quorum_standby", StatusFacts.isQuorumStandby(status, now));
        doc.put("timeline", server.timeline() == null ? null : server.timeline().value());
        if (status.postgres() instanceof LocalPostgres.Standby standby
                && standby.replicationState() != null) {
            doc.put("replication_state", standby.replicationState());
        }
        if (!server.senders().isEmpty()) {
            doc.put("replication", server.senders().stream().map(StatusJson::sender).toList());
        }
    }

    private static Map<String, @Nullable Object> primary(LocalPostgres.Primary primary) {
        Map<String, @Nullable Object> xlog = new LinkedHashMap<>();
        xlog.put("location", primary.position().value());
        return xlog;
    }

    private static Map<String, @Nullable Object> standby(LocalPostgres.Standby standby) {
        Lsn received = standby.received().isZero() ? standby.replayed() : standby.received();
        Map<String, @Nullable Object> xlog = new LinkedHashMap<>();
        xlog.put("received_location", received.value());
        xlog.put("replayed_location", standby.replayed().value());
        xlog.put(
                "replayed_timestamp",
                standby.replayedAt() == null ? null : TimeFormats.spaced(standby.replayedAt()));
        xlog.put("paused", standby.replayPaused());
        return xlog;
    }

    private static Map<String, @Nullable Object> sender(WalSender sender) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("usename", sender.user());
        result.put("application_name", sender.applicationName());
        result.put("client_addr", sender.clientAddress());
        result.put("state", sender.state());
        result.put("sync_state", sender.syncState());
        result.put("sync_priority", sender.syncPriority());
        return result;
    }

    /// Adds the log statistics only if they are unusual.
    private static void log(Map<String, @Nullable Object> doc, HostProgram program) {
        int queued = program.logQueueSize();
        if (queued > QUEUE_USUAL) {
            doc.put("logger_queue_size", queued);
        }
        long lost = program.logRecordsLost();
        if (lost > 0) {
            doc.put("logger_records_lost", lost);
        }
    }

    private static Map<String, Object> software(HaStatus status) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("version", ProductVersion.COMPATIBLE);
        result.put("scope", status.scope());
        result.put("name", status.member().name().value());
        return result;
    }

    /// Returns the Tamada-specific fields, which are kept separate from Patroni's.
    private static Map<String, @Nullable Object> tamadaSection(HaStatus status) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("version", ProductVersion.OWN);
        result.put("rule", status.rule());
        result.put("decision", status.decision());
        result.putAll(
                MemberExtras.builder()
                        .alarm(status.alarm())
                        .alarms(status.alarms())
                        .obstacles(
                                status.obstacles().stream()
                                        .sorted()
                                        .map(PromotionObstacle::code)
                                        .toList())
                        .lineage(status.lineage())
                        .build()
                        .document());
        List<String> unproven = unprovenSlots(status.postgres().running());
        if (!unproven.isEmpty()) {
            result.put("unproven_slots", unproven);
        }
        if (status.generation() != null) {
            result.put("lease_generation", status.generation());
        }
        if (status.postgres() instanceof LocalPostgres.Standby standby
                && standby.isReplayingLocalWal()) {
            result.put(MemberReport.REPLAYING, true);
        }
        List<String> identifiers = UpgradeIdentifiers.of(status.view(), status.systemId());
        if (!identifiers.isEmpty()) {
            result.put("upgrade_system_identifiers", identifiers);
        }
        if (status.task() != null) {
            result.put("task", status.task());
            if (status.taskDetail() != null) {
                result.put("task_detail", status.taskDetail());
            }
        }
        if (!status.settings().problems().isEmpty()) {
            result.put("configuration_problems", List.copyOf(status.settings().problems()));
        }
        return result;
    }

    /// Copies of logical slots that may not work yet if this member is promoted.
    private static List<String> unprovenSlots(LocalPostgres.@Nullable Server server) {
        return server == null
                ? List.of()
                : server.slots().entrySet().stream()
                        .filter(slot -> slot.getValue().unproven())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
    }

    static Map<String, Object> reasons(PendingRestart pending) {
        Map<String, Object> result = new LinkedHashMap<>();
        pending.reasons()
                .forEach((setting, change) -> {
                    Map<String, Object> values = new LinkedHashMap<>();
                    values.put("old_value", change.oldValue());
                    values.put("new_value", change.newValue());
                    result.put(setting, values);
                });
        return result;
    }

    /// A scheduled restart with its conditions, without the server's start time.
    static Map<String, @Nullable Object> scheduled(ScheduledRestart restart) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("schedule", Timestamps.iso(restart.at()));
        RestartFilter filter = restart.filter();
        if (filter.role() != null) {
            result.put("role", filter.role().text());
        }
        if (filter.belowVersion() != null) {
            result.put("postgres_version", filter.belowVersion());
        }
        if (filter.timeout() != null) {
            result.put("timeout", filter.timeout().toSeconds());
        }
        flag(result, "restart_pending", filter.onlyPending());
        return result;
    }

    /// Adds a key only if its value is true.
    private static void flag(Map<String, @Nullable Object> doc, String key, boolean value) {
        if (value) {
            doc.put(key, true);
        }
    }
}
