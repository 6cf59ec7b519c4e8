package io.tamada.pg.task;

import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.Wait;
import io.tamada.pg.sql.ConflictingQueries;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;

/// Lets a standby's replay go on after a pause or a conflict with queries.
final class ReplayRelease {
    /// The longest time that one order keeps terminating sessions. The policy repeats the order for
    /// as long as commits wait.
    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(10);

    /// How long to watch for another conflict. Unreplayed WAL may hold more, and each would
    /// otherwise wait for the next order.
    private static final Duration NEXT_CONFLICT_WAIT = Duration.ofMillis(500);

    private final TimeSource time;
    private final Job job;
    private final PersistentSession sql;
    private final ReplayBlockers blockers;

    ReplayRelease(Background background, PersistentSession sql, ReplayBlockers blockers) {
        this.sql = sql;
        time = background.time();
        job = background.job(JobKind.REPLAY_BLOCKERS);
        this.blockers = blockers;
    }

    /// Resumes replay. Sessions that block it are terminated in the background.
    OrderResult resume() {
        try {
            boolean blocked = "t".equals(sql.one("SELECT " + ConflictingQueries.EXIST));
            sql.execute("SELECT pg_wal_replay_resume()");
            if (blocked) {
                job.poll(Duration.ZERO, this::terminateBlockers);
            }
            return OrderResult.DONE;
        } catch (SQLException e) {
            return new OrderResult.Failed("could not resume WAL replay: " + Sql.problem(e));
        }
    }

    private void terminateBlockers() throws SQLException, InterruptedException {
        Deadline order = Deadline.after(time, ORDER_TIMEOUT);
        Deadline quiet = order.within(NEXT_CONFLICT_WAIT);
        do {
            if (blockers.terminateNext()) {
                quiet = order.within(NEXT_CONFLICT_WAIT);
            }
            Wait.pause(BlockerPlan.INTERVAL);
        } while (!quiet.hasPassed());
    }
}
