package io.tamada.pg.sql;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.WalSender;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Queries the state of the local server with three short statements in one round trip.
public final class SqlProbe {

    /// Whether a role or a database has a setting that may weaken `synchronous_commit`, or that
    /// hides the server's value from the agent's session. This check is cheap enough for every
    /// probe.
    private static final String HAS_COMMIT_DEFAULTS =
"""
EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) entry WHERE entry LIKE 'synchronous_commit=%'
    AND (lower(split_part(entry, '=', 2)) IN ('local', 'off', 'false', 'no', '0')
        OR (setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user))
            AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())))))\
""";

    private static final String HAS_PLUGIN_DEFAULTS =
            "EXISTS (SELECT FROM pg_db_role_setting WHERE strpos(setconfig::text, 'output_plugin_libraries=') > 0)";

    /// Whether recovery has replayed every complete record that it has. Needs PostgreSQL 10.
    public static final String WAITS_FOR_WAL =
            """
            EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
              AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream', 'RecoveryWalAll'))\
            """;

    private static final String UNDEFINED_PREPARED_STATEMENT = "26000";

    private volatile @Nullable Prepared prepared;

    /// A connection on which the statements are prepared, and the version of its server.
    private record Prepared(Connection connection, int version) {}

    public sealed interface Result {
        record Answered(Facts facts) implements Result {}

        /// The server is running but does not accept connections at present.
        record NotAcceptingConnections() implements Result {}

        /// The server did not respond, or returned an error.
        ///
        /// @param problem the message of the server or the driver
        record Failed(String problem, boolean passwordRejected) implements Result {}
    }

    /// The state of the server at one probe.
    ///
    /// @param loadedAt the value of `pg_conf_load_time()`
    /// @param timeline the timeline of a primary; 0 on a standby
    /// @param controlTimeline the timeline of the latest checkpoint
    /// @param position the flushed WAL position of a primary; null on a standby
    /// @param rewindable whether `wal_log_hints` or data checksums are on
    public record Facts(
            int version,
            boolean standby,
            SystemId systemId,
            Instant startedAt,
            String loadedAt,
            int timeline,
            int controlTimeline,
            Lsn redo,
            @Nullable Lsn position,
            boolean rewindable,
            List<WalSender> senders,
            Recovery recovery,
            Synchronous synchronous,
            Slots slots) {}

    /// How a standby receives and replays WAL.
    ///
    /// @param delaysReplay whether `recovery_min_apply_delay` is set; false before PostgreSQL 12
    /// @param conflict whether replay waits for a query
    /// @param receiver null when no WAL receiver runs
    public record Recovery(
            Lsn received,
            Lsn replayed,
            @Nullable Instant replayedAt,
            boolean replayPaused,
            boolean delaysReplay,
            boolean conflict,
            String primaryConninfo,
            String restoreCommand,
            @Nullable Receiver receiver) {}

    /// The settings of synchronous replication.
    ///
    /// @param standbyNames `synchronous_standby_names`
    /// @param commit `synchronous_commit`
    /// @param asynchronousDefaults whether a role or a database may have a weaker
    ///   `synchronous_commit`
    public record Synchronous(String standbyNames, String commit, boolean asynchronousDefaults) {}

    /// The replication slots, and the settings that affect their consumers.
    ///
    /// @param withFailoverOption the slots to which `standbySlots` applies
    /// @param standbySlots `synchronized_standby_slots`; empty before PostgreSQL 17
    /// @param synchronizesSlots `sync_replication_slots`
    /// @param outputPlugins `output_plugin_libraries`; null if the server lacks it, and before
    ///   PostgreSQL 17
    /// @param outputPluginDefaults whether a role or a database has its own
    ///   `output_plugin_libraries`
    public record Slots(
            Map<String, SlotFacts> byName,
            Set<String> withFailoverOption,
            String standbySlots,
            boolean synchronizesSlots,
            @Nullable String outputPlugins,
            boolean outputPluginDefaults) {}

    public record Receiver(long pid, String status, int timeline, @Nullable Lsn sourceEnd) {}

    public Result probe(PersistentSession session, Duration atMost) {
        try {
            return new Result.Answered(session.call(atMost, this::query));
        } catch (SQLException e) {
            return Sql.isStarting(e)
                    ? new Result.NotAcceptingConnections()
                    : new Result.Failed(Sql.problem(e), "28P01".equals(e.getSQLState()));
        }
    }

    /// Another probe on the same session may have failed while it replaced the statements.
    private Facts query(Connection open) throws SQLException {
        try {
            return execute(open);
        } catch (SQLException e) {
            if (!UNDEFINED_PREPARED_STATEMENT.equals(e.getSQLState())) {
                throw e;
            }
            prepared = null;
            return execute(open);
        }
    }

    private Facts execute(Connection open) throws SQLException {
        Prepared known = prepared;
        if (known == null || !known.connection().equals(open)) {
            int version =
                    Integer.parseInt(String.valueOf(Sql.one(open, "SHOW server_version_num")));
            Sql.execute(open, preparation(version));
            known = new Prepared(open, version);
            prepared = known;
        }
        try (Statement statement = open.createStatement()) {
            statement.execute("EXECUTE tamada_state; EXECUTE tamada_senders; EXECUTE tamada_slots");
            List<WalSender> senders = new ArrayList<>();
            Map<String, SlotFacts> slots = new HashMap<>();
            Set<String> withOption = new HashSet<>();
            try (ResultSet rows = statement.getResultSet()) {
                rows.next();
                Facts facts = facts(known.version(), rows, senders, slots, withOption);
                statement.getMoreResults(Statement.KEEP_CURRENT_RESULT);
                readSenders(statement, senders);
                statement.getMoreResults(Statement.KEEP_CURRENT_RESULT);
                try (ResultSet slotRows = statement.getResultSet()) {
                    while (slotRows.next()) {
                        String name = text(slotRows, "slot_name");
                        slots.put(name, slot(slotRows));
                        if (slotRows.getBoolean("failover_option")) {
                            withOption.add(name);
                        }
                    }
                }
                return facts;
            }
        }
    }

    private static Facts facts(
            int version,
            ResultSet r,
            List<WalSender> senders,
            Map<String, SlotFacts> slots,
            Set<String> withOption)
            throws SQLException {
        return new Facts(
                version,
                r.getBoolean("standby"),
                new SystemId(text(r, "system_id")),
                r.getObject("started", OffsetDateTime.class).toInstant(),
                text(r, "loaded"),
                r.getInt("timeline"),
                r.getInt("control_timeline"),
                zeroIfNull(lsn(r, "redo")),
                lsn(r, "position"),
                r.getBoolean("rewindable"),
                senders,
                recovery(r),
                new Synchronous(
                        text(r, "sync_names"),
                        text(r, "sync_commit"),
                        r.getBoolean("async_defaults")),
                new Slots(
                        slots,
                        withOption,
                        text(r, "standby_slots"),
                        r.getBoolean("syncs_slots"),
                        r.getString("plugins"),
                        r.getBoolean("plugin_defaults")));
    }

    private static Recovery recovery(ResultSet r) throws SQLException {
        long receiverPid = r.getLong("receiver_pid");
        Receiver receiver =
                r.wasNull() || r.getString("receiver_status") == null
                        ? null
                        : new Receiver(
                                receiverPid,
                                text(r, "receiver_status"),
                                r.getInt("received_tli"),
                                lsn(r, "latest_end_lsn"));
        Lsn replayed = zeroIfNull(lsn(r, "replayed"));
        Lsn streamed = lsn(r, "received");
        Lsn received =
                streamed != null ? streamed : r.getBoolean("replayed_all") ? replayed : Lsn.ZERO;
        Lsn written = zeroIfNull(lsn(r, "written"));
        OffsetDateTime replayedAt = r.getObject("replayed_at", OffsetDateTime.class);
        return new Recovery(
                Lsn.max(received, written),
                replayed,
                replayedAt == null ? null : replayedAt.toInstant(),
                r.getBoolean("paused"),
                r.getBoolean("delays"),
                r.getBoolean("conflict") && !r.getBoolean("paused"),
                text(r, "conninfo"),
                text(r, "archive"),
                receiver);
    }

    private static void readSenders(Statement statement, List<WalSender> into) throws SQLException {
        try (ResultSet r = statement.getResultSet()) {
            while (r.next()) {
                into.add(
                        new WalSender(
                                text(r, "application_name"),
                                text(r, "usename"),
                                r.getString("client"),
                                text(r, "state"),
                                text(r, "sync_state"),
                                r.getInt("sync_priority"),
                                lsn(r, "write_lsn"),
                                lsn(r, "flush_lsn"),
                                lsn(r, "replay_lsn")));
            }
        }
    }

    public static void readSlots(ResultSet r, Map<String, SlotFacts> into) throws SQLException {
        while (r.next()) {
            into.put(text(r, "slot_name"), slot(r));
        }
    }

    private static SlotFacts slot(ResultSet r) throws SQLException {
        return new SlotFacts(
                r.getBoolean("logical"),
                r.getBoolean("active"),
                lsn(r, "position"),
                r.getString("database"),
                r.getString("plugin"),
                r.getBoolean("holds_xmin"),
                r.getBoolean("failover"),
                r.getBoolean("synced"),
                r.getBoolean("lost"),
                false,
                r.getBoolean("expiring"));
    }

    public static String text(ResultSet r, String column) throws SQLException {
        String value = r.getString(column);
        return value == null ? "" : value;
    }

    public static @Nullable Lsn lsn(ResultSet r, String column) throws SQLException {
        String value = r.getString(column);
        return value == null ? null : Lsn.parse(value);
    }

    private static Lsn zeroIfNull(@Nullable Lsn lsn) {
        return lsn == null ? Lsn.ZERO : lsn;
    }

    /// Prepares the statements, because the server takes longer to plan them than to run them. An
    /// earlier attempt may have prepared some.
    private static String preparation(int version) {
        return XlogNames.translate(
                version,
                "DEALLOCATE ALL; PREPARE tamada_state AS %s; PREPARE tamada_senders AS %s; PREPARE tamada_slots AS %s"
                        .formatted(facts(version), SENDERS, slots(version)));
    }

    private static String facts(int version) {
        String written = version >= 130_000 ? "w.written_lsn" : "w.received_lsn";
        String conninfo = version >= 120_000 ? "current_setting('primary_conninfo')" : "''";
        // A server that has not received anything yet has replayed all its WAL once it waits for
        // more.
        String replayedAll = version >= 100_000 ? WAITS_FOR_WAL : "false";
        String archive = version >= 120_000 ? "current_setting('restore_command')" : "''";
        return """
        SELECT r.standby, s.system_identifier::text AS system_id, pg_postmaster_start_time() AS started, pg_conf_load_time()::text AS loaded,
            CASE WHEN r.standby THEN 0 ELSE
                ('x' || left(pg_walfile_name(pg_current_wal_flush_lsn()), 8))::bit(32)::int END AS timeline,
            c.timeline_id AS control_timeline, c.redo_lsn::text AS redo,
            CASE WHEN r.standby THEN NULL ELSE pg_current_wal_flush_lsn()::text END AS position,
            pg_last_wal_receive_lsn()::text AS received, %s::text AS written,
            CASE WHEN r.standby AND pg_last_wal_receive_lsn() IS NULL THEN %s ELSE false END AS replayed_all,
            pg_last_wal_replay_lsn()::text AS replayed, pg_last_xact_replay_timestamp() AS replayed_at,
            CASE WHEN r.standby THEN pg_is_wal_replay_paused() ELSE false END AS paused,
          r.standby AND pg_last_wal_receive_lsn() IS DISTINCT FROM pg_last_wal_replay_lsn() AND %s AS conflict,
            current_setting('wal_log_hints') = 'on' OR current_setting('data_checksums') = 'on' AS rewindable,
            current_setting('synchronous_standby_names') AS sync_names,
            current_setting('synchronous_commit') AS sync_commit,
            NOT r.standby AND %s AS async_defaults, %s AS standby_slots,
            %s AS syncs_slots, %s AS plugins, %s AS plugin_defaults,
            %s AS conninfo, %s AS archive, %s AS delays,
            w.pid AS receiver_pid, %s AS receiver_status, w.received_tli,
            w.latest_end_lsn::text AS latest_end_lsn
        FROM (SELECT pg_is_in_recovery() AS standby) r
            CROSS JOIN pg_control_system() s CROSS JOIN pg_control_checkpoint() c
            LEFT JOIN pg_stat_wal_receiver w ON true\
        """
                .formatted(
                        written,
                        replayedAll,
                        version >= 100_000 ? ConflictingQueries.EXIST : "false",
                        HAS_COMMIT_DEFAULTS,
                        version >= 170_000 ? "current_setting('synchronized_standby_slots')" : "''",
                        version >= 170_000
                                ? "current_setting('sync_replication_slots')::bool"
                                : "false",
                        version >= 170_000
                                ? "current_setting('output_plugin_libraries', true)"
                                : "NULL::text",
                        version >= 170_000 ? HAS_PLUGIN_DEFAULTS : "false",
                        conninfo,
                        archive,
                        version >= 120_000
                                ? "current_setting('recovery_min_apply_delay') <> '0'"
                                : "false",
                        RECEIVER_STATUS);
    }

    /// The status of the WAL receiver, corrected to `connecting` where it is not really streaming.
    /// PostgreSQL reports `streaming` while the receiver connects. Since the minor releases of late
    /// 2026, it also does so while the receiver waits for an upstream that is behind it, which a
    /// diverged standby does forever.
    private static final String RECEIVER_STATUS =
"""
CASE WHEN (SELECT lower(wait_event) FROM pg_stat_get_activity(w.pid) WHERE w.pid IS NOT NULL)
    IN ('libpqwalreceiverconnect', 'walreceiverupstreamcatchup') THEN 'connecting' ELSE w.status END\
""";

    /// Whether a slot has been idle for a quarter of `idle_replication_slot_timeout`. The other
    /// three quarters are left for the next HA cycle, or for the consumer after a promotion.
    private static final String EXPIRING =
            "inactive_since < now() - nullif(current_setting('idle_replication_slot_timeout'), '0')::interval / 4";

    private static final String SENDERS =
            """
            SELECT application_name, usename::text AS usename, host(client_addr) AS client, state, sync_state,
                sync_priority, write_lsn::text AS write_lsn, flush_lsn::text AS flush_lsn, replay_lsn::text AS replay_lsn
            FROM pg_stat_replication WHERE pid <> pg_backend_pid()\
            """;

    public static String slots(int version) {
        return """
        SELECT slot_name::text, slot_type = 'logical' AS logical, active, database::text, plugin::text,
            coalesce(confirmed_flush_lsn, restart_lsn)::text AS position, xmin IS NOT NULL AS holds_xmin,
            %s AS failover, %s AS failover_option, %s AS synced, %s AS lost, %s AS expiring
        FROM pg_replication_slots WHERE NOT temporary\
        """
                .formatted(
                        version >= 170_000
                                ? "failover AND ((synced AND pg_is_in_recovery()) OR current_setting('sync_replication_slots')::bool)"
                                : "false",
                        version >= 170_000 ? "failover" : "false",
                        version >= 170_000 ? "synced" : "false",
                        invalidated(version),
                        version >= 180_000 ? EXPIRING : "false");
    }

    /// Returns the condition under which a row of `pg_replication_slots` is an invalidated slot.
    ///
    /// PostgreSQL 16 and 17 let a standby stream through an invalidated physical slot, which then
    /// retains nothing and shows as `unreserved`. In 16 it differs from a valid slot in that state
    /// only by being within `max_slot_wal_keep_size`.
    public static String invalidated(int version) {
        if (version < 130_000) {
            return "false";
        }
        String more =
                version >= 170_000
                        ? "invalidation_reason IS NOT NULL"
                        : version >= 160_000
                                ? "slot_type = 'physical' AND wal_status = 'unreserved' AND coalesce(safe_wal_size > 0, true)"
                                : "false";
        return "coalesce(wal_status = 'lost' OR %s, false)".formatted(more);
    }
}
