package io.tamada.pg.task;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.ConflictingQueries;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.task.BlockerPlan.Step;
import io.tamada.pg.timeline.HistoryFiles;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Terminates the sessions that block WAL replay, as a [BlockerPlan] decides. PostgreSQL does not
/// name these sessions, but `pg_locks` shows who holds a lock, and the next WAL record shows which
/// snapshots are too old.
///
/// This class is not thread-safe.
final class ReplayBlockers {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    /// Finds the database OID in a record's description. It does not match OID 0, which stands for
    /// the shared catalogs.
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

    /// This condition uses `pg_locks`, because `xact_start` is null with `track_activities = off`.
    private static final String IN_TRANSACTION =
            "pid IN (SELECT pid FROM pg_locks WHERE locktype = 'virtualxid' AND granted)";

    private final PgInstance instance;
    private final PersistentSession sql;
    private final Actions actions;
    private @Nullable BlockerPlan plan;

    /// The description of the record at which replay waits.
    private String record = "";

    /// The PIDs of the sessions that were terminated last, and may still be exiting.
    private List<String> terminatedPids = List.of();

    ReplayBlockers(PgInstance instance, PersistentSession sql, Actions actions) {
        this.instance = instance;
        this.sql = sql;
        this.actions = actions;
    }

    /// Carries out the next step of the plan, which may be to wait.
    ///
    /// @return false if no query blocks replay
    boolean terminateNext() throws SQLException, InterruptedException {
        String position =
                sql.one("SELECT pg_last_wal_replay_lsn()::text WHERE " + ConflictingQueries.EXIST);
        if (position == null) {
            return false;
        }
        BlockerPlan now = BlockerPlan.at(position, plan, instance.time().nanos());
        if (!now.equals(plan)) {
            record = recordAt(Lsn.parse(position));
            terminatedPids = List.of();
            plan = now;
        }
        String identified =
                sessions(
                        position,
                        "%s OR %s OR pid = ANY ('{%s}')"
                                .formatted(
                                        HOLDS_LOCK,
                                        oldSnapshotCondition(record),
                                        String.join(",", terminatedPids)),
                        Long.MAX_VALUE);
        Step step =
                now.next(
                        new BlockerPlan.Facts(
                                sql.one(identified) != null,
                                isStartupProcessSleeping(),
                                instance.time().nanos()));
        List<String> ended =
                switch (step) {
                    case Step.Wait() -> List.of();
                    case Step.EndIdentified() ->
                            terminate(identified, "they are blocking WAL replay at " + position);
                    case Step.EndOldest(long count) ->
                            terminate(
                                    sessions(position, IN_TRANSACTION, count),
                                    "an unknown session is blocking WAL replay at %s, and these sessions have the oldest transactions"
                                            .formatted(position));
                };
        if (!ended.isEmpty()) {
            terminatedPids = ended;
            plan = now.after(step, instance.time().nanos());
        }
        return true;
    }

    private List<String> terminate(String sessions, String why) throws SQLException {
        return actions.perform(
                Action.END_REPLAY_BLOCKERS, why, Effects.terminate(sql::one, sessions));
    }

    /// On a busy host, the startup process may be waiting for a CPU, and so may not have checked
    /// the conflict again.
    private boolean isStartupProcessSleeping() {
        OsProcess startup = ServerProcesses.listedStartup(instance.postmaster());
        return startup == null || startup.isSleeping();
    }

    private static String oldSnapshotCondition(String record) {
        Matcher horizon = HORIZON.matcher(record);
        // A FREEZE_PAGE record with a cutoff affects only transactions strictly older than the
        // cutoff.
        String older = record.startsWith("FREEZE_PAGE cutoff") ? ">" : ">=";
        return horizon.find()
                ? "age(backend_xmin) %s age('%s'::xid)".formatted(older, horizon.group(1))
                : "false";
    }

    /// Returns a query for the PIDs of sessions, which finds none once replay has moved on.
    private String sessions(String position, String condition, long limit) {
        Matcher database = DATABASE.matcher(record);
        return """
        SELECT pid FROM pg_stat_activity
          WHERE backend_type = 'client backend' AND pid <> pg_backend_pid() AND pg_last_wal_replay_lsn() = '%s' AND %s AND (%s)
          ORDER BY pid IN (SELECT pid FROM pg_locks WHERE locktype = 'relation') DESC, xact_start, age(backend_xmin) DESC NULLS LAST LIMIT %s\
        """
                .formatted(
                        position,
                        database.find() ? "datid = " + database.group(1) : "true",
                        condition,
                        limit);
    }

    /// Returns an empty description if the record cannot be read.
    private String recordAt(Lsn position) throws SQLException, InterruptedException {
        int checkpointed =
                Integer.parseInt(
                        String.valueOf(sql.one("SELECT timeline_id FROM pg_control_checkpoint()")));
        int timeline = new HistoryFiles(instance.data()).timelineAt(position, checkpointed);
        return instance.walRecords().describe(Timeline.of(timeline), position, READ_TIMEOUT);
    }
}
