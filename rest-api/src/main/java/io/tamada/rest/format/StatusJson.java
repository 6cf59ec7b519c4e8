package io.tamada.rest.format;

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
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.operations.protocol.TamadaSection;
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
    public static Map<String, @Nullable Object> of(
            HaStatus status,
            HostProgram program,
            long now,
            boolean fenced,
            List<String> absent,
            OwnTerm term) {
        Map<String, @Nullable Object> doc = new LinkedHashMap<>();
        doc.put("state", StatusFacts.state(status));
        switch (status.postgres()) {
            case LocalPostgres.Primary primary ->
                    running(
                            doc,
                            status,
                            primary.server(),
                            Map.of("location", primary.position().value()),
                            now);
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
        boolean unfenced =
                !fenced
                        && status.isLeaderAt(now)
                        && status.postgres() instanceof LocalPostgres.Primary
                        && !status.settings().paused();
        doc.put(
                "tamada",
                JsonBinding.write(tamadaSection(status, program, unfenced, absent, term)));
        return doc;
    }

    private static void running(
            Map<String, @Nullable Object> doc,
            HaStatus status,
            LocalPostgres.Server server,
            Object xlog,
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
    private static TamadaSection tamadaSection(
            HaStatus status,
            HostProgram program,
            boolean unfenced,
            List<String> absent,
            OwnTerm term) {
        List<String> obstacles =
                status.obstacles().stream().sorted().map(PromotionObstacle::code).toList();
        MemberExtras extras =
                MemberExtras.builder()
                        .alarm(status.alarm())
                        .alarms(status.alarms())
                        .obstacles(obstacles)
                        .lineage(status.lineage())
                        .build();
        return new TamadaSection(
                ProductVersion.OWN,
                status.rule(),
                status.decision(),
                new Inline(extras.document()),
                unprovenSlots(status.postgres().running()),
                status.generation(),
                status.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isReplayingLocalWal(),
                UpgradeIdentifiers.of(status.view(), status.systemId()),
                status.task(),
                status.task() == null ? null : status.taskDetail(),
                status.settings().problems(),
                unfenced,
                status.settings().replication().isSynchronous(),
                !status.storeReachable(),
                leaseAgeMillis(status),
                term,
                absent,
                observed(status, program.observations()));
    }

    private static @Nullable Long leaseAgeMillis(HaStatus status) {
        Long renewed = status.leaderRenewedNanos();
        return renewed == null || !status.storeReachable()
                ? null
                : Duration.ofNanos(Math.max(0, status.viewAtNanos() - renewed)).toMillis();
    }

    /// Adds what the engine knows, unless the host application has observed nothing.
    private static MemberObservations observed(HaStatus status, MemberObservations ofHost) {
        if (ofHost.equals(MemberObservations.NONE)
                || !(status.postgres() instanceof LocalPostgres.Primary primary)) {
            return ofHost;
        }
        MemberObservations.Builder all = ofHost.toBuilder();
        all.synchronousCommit = primary.synchronousCommit();
        return all.build();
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

    static @Nullable Object reasons(PendingRestart pending) {
        return JsonBinding.write(pending).get("reasons");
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
