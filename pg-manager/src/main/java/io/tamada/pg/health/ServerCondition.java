package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.format.ServerMessages;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.RunningValue;
import io.tamada.pg.sql.RequiredStandbys;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// The checks that consist of SQL queries. They find a running server that differs from its
/// configuration or fails at its job, although no order has failed. Each query returns one message
/// per problem. Where a constant declares its own code, its doc comment is the entry in the manual.
@SuppressWarnings("ImmutableEnumChecker") // The codes and the queries have no mutable state.
enum ServerCondition implements Check<CheckedServer> {

    /// `postgresql.auto.conf`, `postgresql.base.conf` or an included file has the error that the
    /// alarm quotes. PostgreSQL skips that line when it reloads, or applies no change at all, and
    /// its next start would fail. Correct the file, and then run `tamadactl reload demo NAME`.
    FILES(
            // Finds invalid lines in the configuration files. With such a line, a reload applies
            // nothing or skips it, and the next start fails. A parameter that only needs a restart
            // is reported as a pending restart instead.
            AlarmCode.warning("configuration_file_invalid", "Configuration file is invalid"),
            "correct the file and run tamadactl reload; PostgreSQL would not start with it",
            rows(
                    """
                    SELECT concat_ws(': ', f.sourcefile || ' line ' || f.sourceline, f.name, f.error)
                    FROM pg_file_settings f LEFT JOIN pg_settings s ON lower(s.name) = lower(f.name)
                    WHERE f.error IS NOT NULL AND s.context IS DISTINCT FROM 'postmaster'
                      AND f.error NOT LIKE '%cannot be changed without restarting%' ORDER BY f.seqno\
                    """)),

    /// Someone has used `ALTER SYSTEM` to give a parameter another value than it has in
    /// `postgresql.parameters`. Your changes to that parameter therefore have no effect on this
    /// member. Run `ALTER SYSTEM RESET` for the parameter, and reload. If this member needs a value
    /// of its own, put it into the member's file.
    PARAMETERS(
            // Finds parameters that `ALTER SYSTEM` overrides. It takes precedence over
            // `postgresql.conf`, and is copied to new standbys.
            AlarmCode.warning("parameter_overridden", "Parameter is overridden"),
            "run ALTER SYSTEM RESET for it and reload, or put the value into postgresql.parameters",
            ServerCondition::overriddenParameters),

    /// `pg_hba.conf` or `pg_ident.conf` has an invalid line, so PostgreSQL keeps the rules that it
    /// loaded last. With an invalid `pg_hba.conf` it would not start. Correct the line, then run
    /// `tamadactl reload demo NAME`.
    ACCESS_RULES(
            // Finds invalid lines in `pg_hba.conf` and `pg_ident.conf`. One such line makes a
            // reload keep all the old rules. A line that was parsed can have a harmless error, such
            // as `hostssl` without SSL.
            AlarmCode.warning("access_rules_not_loaded", "Access rules are not loaded"),
            "correct the line and run tamadactl reload; until then the previous rules apply, and with an invalid pg_hba.conf PostgreSQL would not start",
            ServerCondition::invalidAccessRules),

    WRAPAROUND(
            // Finds transaction and multixact IDs near wraparound, shortly before which a primary
            // refuses writes. PostgreSQL warns from the same age on, but only in its log and to the
            // clients.
            AlarmCode.warning("wraparound_near", "Primary refuses writes"),
            "end old transactions, prepared transactions and unused slots, then run VACUUM in the databases with the highest age(datfrozenxid) or mxid_age(datminmxid)",
            rows(
                    """
                    SELECT DISTINCT 'fewer than 40 million transaction or multixact IDs are left; the primary refuses writes before they run out'
                    FROM pg_database WHERE NOT pg_is_in_recovery() AND datconnlimit <> -2
                      AND greatest(age(datfrozenxid), mxid_age(datminmxid)) > 2147483647 - 40000000\
                    """)),

    /// The primary has reached `max_wal_senders`, and a slot has no consumer. The standby or
    /// subscriber that uses that slot cannot connect. Disconnect one of the clients in
    /// `pg_stat_replication`, or increase the parameter and restart the members, the standbys
    /// first.
    WAL_SENDERS(
            // Finds that `max_wal_senders` is exhausted. On its source, the only sign of a refused
            // standby is an inactive slot.
            AlarmCode.warning("wal_senders_exhausted", "All WAL senders are in use"),
            "increase max_wal_senders and restart all members, or disconnect a consumer in pg_stat_replication",
            rows(
                    """
                    SELECT 'all ' || current_setting('max_wal_senders') || ' connections that max_wal_senders allows are in use,'
                      || ' so the consumers of these slots cannot connect: ' || string_agg(slot_name, ', ' ORDER BY slot_name)
                    FROM pg_replication_slots WHERE NOT active AND NOT pg_is_in_recovery()
                    HAVING count(*) > 0 AND (SELECT count(*) FROM pg_stat_replication) >= current_setting('max_wal_senders')::int\
                    """)),

    /// Finds that archiving fails. `pg_stat_archiver` misses a command that hangs or is not found,
    /// so a queue that does not advance is reported too.
    ARCHIVING(
            AlarmCode.ARCHIVING_FAILED,
            "correct archive_command or repair the archive; the PostgreSQL log has the error. Until then WAL accumulates, and backups lack the latest commits",
            rows(version ->
                    """
                    SELECT 'WAL archiving ' || CASE WHEN failing THEN 'fails at ' || last_failed_wal
                                                    ELSE 'makes no progress at ' || left(next, -6) END
                      FROM pg_stat_archiver,
                           LATERAL (SELECT min(f) AS next, bool_or(f = last_failed_wal || '.ready') AS failing
                                      FROM pg_ls_dir('%1$s') f WHERE right(f, 6) = '.ready') queue
                     WHERE (current_setting('archive_mode') = 'always'
                            OR current_setting('archive_mode') = 'on' AND NOT pg_is_in_recovery())
                       AND next IS NOT NULL
                       AND (failing OR greatest(last_archived_time, (pg_stat_file('%1$s/' || next, true)).modification)
                                       < now() - interval '1 minute')\
                    """
                            .formatted(
                                    (version >= 100_000 ? "pg_wal" : "pg_xlog")
                                            + "/archive_status"))),

    /// Finds that `archive_mode` is unintentionally off. PostgreSQL never archives the WAL that it
    /// writes meanwhile. A restored cluster that does not set `archive_mode` at all may have lost
    /// its dynamic configuration.
    ARCHIVE_MODE(
            AlarmCode.ARCHIVING_OFF,
            "configure archiving, run tamadactl restart CLUSTER --rolling, and take a base backup; if this cluster must not archive, set archive_mode to off",
            rows(
                    """
                    SELECT 'WAL is not archived: ' || CASE WHEN pending_restart THEN 'archive_mode waits for a restart'
                             ELSE 'archive_mode is not set, but was on in the backup that this cluster was restored from, see %1$s' END
                      FROM pg_settings
                     WHERE name = 'archive_mode' AND setting = 'off' AND NOT pg_is_in_recovery()
                       AND (pending_restart
                            OR NOT EXISTS (SELECT FROM pg_file_settings WHERE lower(name) = 'archive_mode')
                               AND encode(pg_read_binary_file('%1$s', 0, 1048576, true), 'escape')
                                   ~* '"archive_mode": ?"?(on|always|true|yes|1)')\
                    """
                            .formatted(SideFile.RESTORED_DYNAMIC_COPY.fileName()))),

    /// Finds slots that retain much WAL, whoever manages them. WAL up to `max_wal_size`, and since
    /// the last redo point, is on the disk anyway.
    SLOTS(
            AlarmCode.SLOT_RETAINS_WAL,
            "let its consumer catch up; only if it is gone for good, remove the slot; max_slot_wal_keep_size sets a limit",
            rows(version ->
                    """
                    SELECT 'replication slot ' || slot_name || ' retains more than ' || pg_size_pretty(bytes) || ' of WAL'
                      FROM pg_replication_slots,
                           greatest(pg_size_bytes('1GB'), pg_size_bytes(current_setting('max_wal_size'))) bytes
                     WHERE CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END
                           - restart_lsn > bytes
                              AND restart_lsn < (SELECT redo_lsn::pg_lsn FROM pg_control_checkpoint())
                       AND NOT %s
                     ORDER BY 1\
                    """
                            .formatted(SqlProbe.invalidated(version)))),

    /// Finds that too few synchronous standbys are connected. The placeholder name of
    /// `synchronous_mode_strict` is left to the cluster's verdict, which knows the members.
    SYNCHRONOUS_STANDBYS(
            AlarmCode.COMMITS_BLOCKED,
            "start these standbys, or correct synchronous_standby_names",
            server -> server.sql().call(ServerCondition::blockedCommits)),

    /// Finds commits that wait for a synchronous standby. The message names one commit, so the
    /// finding lasts only while that commit waits. PostgreSQL 9.6 does not show this wait, and
    /// `track_activities = off` hides when it began.
    COMMITS(
            AlarmCode.COMMITS_WAITING,
            "check the disk, the network and the WAL replay of the synchronous standbys",
            rows(
                    """
                    SELECT concat('a commit of process ', pid, ' waits for a synchronous standby; ',
                        coalesce('its statement began at ' || query_start, 'its transaction ID is ' || backend_xid::text))
                      FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND coalesce(query_start < now() - interval '2 seconds', true)
                     ORDER BY query_start, age(backend_xid) DESC, pid LIMIT 1\
                    """)),

    /// The consumers of logical slots with the option `failover` get no changes. They wait for
    /// every slot in the parameter `synchronized_standby_slots`, and one of those is invalidated or
    /// has no connected standby.
    ///
    /// * If the agent [manages this parameter](slots.md#synchronized_standby_slots), commits are
    ///   blocked too. Start a standby.
    /// * If you set it yourself, it probably names the slot of a member that has since become the
    ///   primary. Correct it, or let the agent manage it.
    DECODING(
            // Finds slots in `synchronized_standby_slots` that block logical decoding. A failover
            // slot sends no change to its consumer until every listed slot has confirmed it.
            AlarmCode.warning("logical_decoding_blocked", "Logical decoding is blocked")
                    .after(AlarmCode.SHORT_GRACE),
            "start that standby; if the list is your own, correct it, or set synchronous_mode and manage_synchronized_standby_slots so that it follows the synchronous standbys",
            server ->
                    server.version() < 170_000
                            ? List.of()
                            : server.column(
                                    """
                                    SELECT 'logical decoding of the failover slots waits for slot ' || listed || ' in synchronized_standby_slots, which '
                                      || CASE WHEN s.slot_name IS NULL THEN 'does not exist' WHEN s.slot_type <> 'physical' THEN 'is not physical'
                                         WHEN s.invalidation_reason IS NOT NULL THEN 'is invalidated' ELSE 'has no connected standby' END
                                    FROM regexp_split_to_table(lower(current_setting('synchronized_standby_slots')), '[\\s,"]+') listed
                                    LEFT JOIN pg_replication_slots s ON s.slot_name = listed
                                    WHERE listed <> '' AND NOT coalesce(s.active AND s.slot_type = 'physical' AND s.invalidation_reason IS NULL, false)
                                      AND NOT pg_is_in_recovery() AND EXISTS (SELECT FROM pg_replication_slots WHERE failover)\
                                    """)),

    /// In recent minor releases of PostgreSQL, such as 17.11 and 18.6, a logical slot can be read
    /// only if `output_plugin_libraries` lists its plugin. The default is `pgoutput,
    /// test_decoding`. Add the plugin in `postgresql.parameters`, so that every member has it. The
    /// slot keeps its position meanwhile.
    ///
    /// If a consumer gets the error "may not be used as an output plugin" and there is no such
    /// alarm, it is connected to a [former primary](slots.md#when-a-consumer-waits). Connect it to
    /// the present primary.
    PLUGINS(
            // Finds logical slots whose plugin is not in `output_plugin_libraries`. A minor update
            // can introduce that parameter, and only the consumer gets the error. A standby's copy
            // of a slot is advanced without its plugin. A former primary has an empty list on
            // purpose.
            AlarmCode.warning("output_plugin_not_allowed", "Output plugin is not allowed"),
            "add the plugin to output_plugin_libraries in postgresql.parameters",
            rows(
                    """
                    SELECT 'logical slot ' || slot_name || ' cannot be read on this server, because output_plugin_libraries does not list ' || plugin
                    FROM pg_replication_slots, current_setting('output_plugin_libraries', true) allowed
                    WHERE slot_type = 'logical' AND NOT active AND NOT (allowed = '' AND pg_is_in_recovery())
                      AND plugin::text <> ALL (regexp_split_to_array(allowed, '[\\s,"]+'))
                      AND NOT EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) entry
                        WHERE entry LIKE 'output_plugin_libraries=%' AND strpos(entry, plugin::text) > 0)
                    ORDER BY 1\
                    """));

    /// Returns one message for each problem.
    private interface Query {
        List<String> run(CheckedServer server) throws SQLException;
    }

    private final AlarmCode code;
    private final String remedy;
    private final Query query;

    ServerCondition(AlarmCode code, String remedy, Query query) {
        this.code = code;
        this.remedy = remedy;
        this.query = query;
    }

    @Override
    public String id() {
        return code.id();
    }

    @Override
    public boolean mayBeTransient() {
        return true;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        return query.run(server).stream().map(message -> code.finding(message, remedy)).toList();
    }

    private static Query rows(String sql) {
        return rows(_ -> sql);
    }

    private static Query rows(IntFunction<String> sqlForVersion) {
        return server -> server.column(sqlForVersion.apply(server.version()));
    }

    private static List<String> overriddenParameters(CheckedServer server) throws SQLException {
        String query =
                """
                SELECT DISTINCT s.name, s.setting, s.unit, s.vartype, s.sourcefile, ours.setting
                FROM pg_file_settings ours
                JOIN pg_settings s ON lower(s.name) = lower(ours.name) AND s.sourcefile <> ours.sourcefile
                JOIN pg_file_settings theirs ON lower(theirs.name) = lower(ours.name) AND theirs.sourcefile = s.sourcefile
                  AND theirs.sourcefile LIKE '%%/postgresql.auto.conf' AND lower(theirs.setting) <> lower(ours.setting)
                WHERE ours.sourcefile = %s AND ours.name <> 'wal_retrieve_retry_interval' ORDER BY 1\
                """
                        .formatted(Sql.literal(server.files().conf().toString()));
        // The message omits the values, because a command may contain a password.
        return server.rows(query).stream()
                .filter(row ->
                        !new RunningValue(row.text(1), row.get(2), row.text(3))
                                .matches(row.text(5)))
                .map(row ->
                        "the configured value of %s is overridden by %s"
                                .formatted(row.text(0), row.text(4)))
                .toList();
    }

    private static List<String> invalidAccessRules(CheckedServer server) throws SQLException {
        String query =
                "SELECT concat_ws(': ', %s || ' line ' || line_number, coalesce(error, 'invalid')) FROM %s WHERE %s IS NULL";
        boolean includes = server.version() >= 160_000;
        List<String> found = new ArrayList<>();
        if (server.version() >= 100_000) {
            String file = includes ? "file_name" : "current_setting('hba_file')";
            found.addAll(server.column(query.formatted(file, "pg_hba_file_rules", "type")));
        }
        if (server.version() >= 150_000) {
            String file = includes ? "file_name" : "current_setting('ident_file')";
            found.addAll(
                    server.column(query.formatted(file, "pg_ident_file_mappings", "map_name")));
        }
        return found.stream().map(ServerMessages::publishable).toList();
    }

    private static List<String> blockedCommits(Connection server) throws SQLException {
        String names = String.valueOf(Sql.one(server, "SHOW synchronous_standby_names"));
        return !names.contains(MemberName.RESERVED)
                        && RequiredStandbys.parse(names).blockCommits(server)
                ? List.of(
                        "commits are blocked, because too few standbys of '"
                                + names
                                + "' are connected")
                : List.of();
    }
}
