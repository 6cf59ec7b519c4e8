package io.tamada.pg.task;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.ConflictingQueries;
import io.tamada.pg.timeline.HistoryFiles;
import java.sql.SQLException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Ends the sessions for which a standby's replay waits. PostgreSQL does not name them, but
/// `pg_locks` shows who holds a lock, and the next WAL record shows which snapshots are too old.
///
/// Nothing shows who pins a buffer, or which transaction had such a snapshot earlier. If replay
/// stays at one record, the oldest transactions of its database therefore end, twice as many each
/// time.
///
/// Not thread-safe.
public final class ReplayBlockers {
    /// How often to call [#end].
    public static final Duration INTERVAL = Duration.ofMillis(100);

    /// The startup process looks at least once a second whether a transaction has ended.
    private static final Duration NOTICED = Duration.ofMillis(1200);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    /// Shared catalogs have the database 0.
    private static final Pattern DATABASE = Pattern.compile("rel:? \\d+/([1-9]\\d*)/");

    private static final Pattern HORIZON =
            Pattern.compile(
                    "(?:ConflictHorizon|latestRemovedXid|remxid|cutoff xid):? (?:\\d+:)?([1-9]\\d*)");

    private static final String HOLDS_LOCK =
            """
            pid IN (SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
              JOIN pg_stat_activity startup ON startup.pid = wanted.pid AND startup.backend_type = 'startup'
              WHERE held.granted AND NOT wanted.granted)\
            """;

    /// With `track_activities = off`, `xact_start` is null.
    private static final String IN_TRANSACTION =
            "pid IN (SELECT pid FROM pg_locks WHERE locktype = 'virtualxid' AND granted)";

    /// The record at which replay waits.
    ///
    /// @param ending the process IDs of the sessions that were last told to end, with commas
    /// @param guesses how many transactions end when the deadline passes
    private record Wait(
            String position, String record, String ending, Deadline until, long guesses) {}

    private final TimeSource time;
    private @Nullable Wait wait;

    public ReplayBlockers(TimeSource time) {
        this.time = time;
    }

    /// Takes the next step.
    ///
    /// @return false if replay waits for no query
    public boolean end(PostgresInstance instance) throws SQLException, InterruptedException {
        String position =
                instance.sql.one(
                        "SELECT pg_last_wal_replay_lsn()::text WHERE " + ConflictingQueries.EXIST);
        if (position == null) {
            return false;
        }
        Wait now = wait;
        if (now == null || !now.position().equals(position)) {
            now =
                    new Wait(
                            position,
                            recordAt(instance, Lsn.parse(position)),
                            "",
                            Deadline.after(time, NOTICED),
                            1);
        }
        // A session that is slow to exit is found again, and no other is guessed meanwhile.
        String known =
                "%s OR %s OR pid = ANY ('{%s}')"
                        .formatted(HOLDS_LOCK, hasOldSnapshot(now.record()), now.ending());
        String ending = terminate(instance, now, known, Long.MAX_VALUE);
        long guesses = now.guesses();
        if (ending == null && now.until().hasPassed() && hasLooked(instance)) {
            ending = terminate(instance, now, IN_TRANSACTION, guesses);
            guesses = Math.min(guesses * 2, Integer.MAX_VALUE);
        }
        wait =
                ending == null
                        ? now
                        : new Wait(
                                position,
                                now.record(),
                                ending,
                                Deadline.after(time, NOTICED),
                                guesses);
        return true;
    }

    /// On a busy host, the startup process may still wait for a CPU when its time has come.
    private static boolean hasLooked(PostgresInstance instance) {
        OsProcess startup = ServerProcesses.listedStartup(instance.postmaster);
        return startup == null || startup.isSleeping();
    }

    private static String hasOldSnapshot(String record) {
        Matcher horizon = HORIZON.matcher(record);
        // Only the transactions before this kind of cutoff are frozen.
        String older = record.startsWith("FREEZE_PAGE cutoff") ? ">" : ">=";
        return horizon.find()
                ? "age(backend_xmin) %s age('%s'::xid)".formatted(older, horizon.group(1))
                : "false";
    }

    /// @return the process IDs of those sessions, with commas; null if there was none
    private static @Nullable String terminate(
            PostgresInstance instance, Wait at, String condition, long most) throws SQLException {
        Matcher database = DATABASE.matcher(at.record());
        String sql =
                """
                SELECT string_agg(pid::text, ',') FILTER (WHERE pg_terminate_backend(pid)) FROM (SELECT pid FROM pg_stat_activity
                  WHERE backend_type = 'client backend' AND pid <> pg_backend_pid() AND pg_last_wal_replay_lsn() = '%s' AND %s AND (%s)
                  ORDER BY pid IN (SELECT pid FROM pg_locks WHERE locktype = 'relation') DESC, xact_start, age(backend_xmin) DESC NULLS LAST LIMIT %s) chosen\
                """
                        .formatted(
                                at.position(),
                                database.find() ? "datid = " + database.group(1) : "true",
                                condition,
                                most);
        return instance.sql.one(sql);
    }

    /// Returns an empty description if the record cannot be read.
    private static String recordAt(PostgresInstance instance, Lsn position)
            throws SQLException, InterruptedException {
        int checkpointed =
                Integer.parseInt(
                        String.valueOf(
                                instance.sql.one(
                                        "SELECT timeline_id FROM pg_control_checkpoint()")));
        int timeline = new HistoryFiles(instance.data).timelineAt(position, checkpointed);
        return new WalRecords(instance.data, instance.binaries, instance.runner)
                .describe(Timeline.of(timeline), position, READ_TIMEOUT);
    }
}
