package io.tamada.pg.archive;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.pg.server.ClosedStandby;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/// Handles the archive during one promotion. PostgreSQL runs `restore_command` for further WAL and
/// for the history files of timeline numbers that are already used. The [ArchivePlan] limits how
/// long that may take.
public final class PromotionWait implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(PromotionWait.class.getName());

    private final TimeSource time;
    private final ClosedStandby standby;
    private final RestoreCommandWatch requests;
    private final RestoreScript script;
    private final ArchivedHistory history;
    private final IncompleteSegments incomplete;
    private final boolean hasRestoreCommand;
    private final ArchivePlan.Promotion plan;

    /// @param hasRestoreCommand whether the standby has a `restore_command`
    PromotionWait(
            TimeSource time,
            ClosedStandby standby,
            RestoreCommandWatch requests,
            RestoreScript script,
            ArchivedHistory history,
            IncompleteSegments incomplete,
            boolean hasRestoreCommand,
            ArchiveNeed need) {
        this.time = time;
        this.standby = standby;
        this.requests = requests;
        this.script = script;
        this.history = history;
        this.incomplete = incomplete;
        this.hasRestoreCommand = hasRestoreCommand;
        plan = requests.beginPromotion(need, history.latency());
    }

    /// Makes the promotion skip these timeline numbers.
    public void skip(List<Timeline> timelines) throws IOException, InterruptedException {
        history.skip(timelines, Deadline.after(time, plan.limit()));
    }

    /// Whether the standby may still get WAL from the archive. Called before the promotion is
    /// requested.
    public boolean mayDeliver() throws SQLException, InterruptedException {
        return hasRestoreCommand && plan.mayDeliver(replayed(), time.nanos());
    }

    /// Called just before the promotion is requested.
    public void beforePromote() throws SQLException, InterruptedException {
        incomplete.beforePromotion();
        if (hasRestoreCommand) {
            plan.promotionRequested(replayed(), time.nanos());
        }
    }

    /// Cancels the server's `restore_command` if the archive has exceeded its time limit. Called
    /// periodically.
    public void enforceTimeout() throws IOException, SQLException, InterruptedException {
        RestoreScript.Run run =
                hasRestoreCommand && plan.isOverdue(time.nanos()) ? script.running() : null;
        if (run == null) {
            return;
        }
        switch (plan.next(plan.hasGivenUp() ? Lsn.ZERO : replayed(), time.nanos())) {
            case Step.Wait _ -> {}
            case Step.GiveUp step -> script.giveUp(run, step);
            case Step.PromoteWithout step -> {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Promoting without the archive: {0}",
                        step.why());
                history.skipUsedTimelines();
                script.giveUp(run, step);
            }
        }
    }

    private Lsn replayed() throws SQLException, InterruptedException {
        return standby.position("SELECT pg_last_wal_replay_lsn()");
    }

    @Override
    public void close() {
        requests.endPromotion();
    }
}
