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

/// Takes one promotion through its dealings with the archive, which PostgreSQL asks for further WAL
/// and for the timeline numbers that are taken. The [ArchivePlan] limits the wait.
public final class PromotionWait implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(PromotionWait.class.getName());

    private final TimeSource time;
    private final ClosedStandby standby;
    private final ArchiveRequests requests;
    private final RestoreScript script;
    private final ArchivedHistory history;
    private final IncompleteSegments incomplete;
    private final boolean reads;
    private final ArchivePlan.Promotion plan;

    /// @param reads whether the standby has a `restore_command`
    PromotionWait(
            TimeSource time,
            ClosedStandby standby,
            ArchiveRequests requests,
            RestoreScript script,
            ArchivedHistory history,
            IncompleteSegments incomplete,
            boolean reads,
            ArchiveNeed need) {
        this.time = time;
        this.standby = standby;
        this.requests = requests;
        this.script = script;
        this.history = history;
        this.incomplete = incomplete;
        this.reads = reads;
        plan = requests.beginPromotion(need, history.latency());
    }

    /// Makes the promotion pass over these timeline numbers.
    public void skip(List<Timeline> timelines) throws IOException, InterruptedException {
        history.skip(timelines, Deadline.after(time, plan.limit()));
    }

    /// Whether a standby that is not yet told to promote may get more WAL from the archive.
    public boolean mayDeliver() throws SQLException, InterruptedException {
        return reads && plan.mayDeliver(replayed(), time.nanos());
    }

    /// Called before the server is told to promote.
    public void open() throws SQLException, InterruptedException {
        incomplete.beforePromotion();
        if (reads) {
            plan.ordered(replayed(), time.nanos());
        }
    }

    /// Ends the server's request if the archive has had its time. Called periodically.
    public void enforce() throws IOException, SQLException, InterruptedException {
        RestoreScript.Run run = reads && plan.isOverdue(time.nanos()) ? script.running() : null;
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
                history.passOverTaken();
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
