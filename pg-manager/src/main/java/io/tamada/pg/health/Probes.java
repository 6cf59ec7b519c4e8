package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.WalShortage;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.timeline.TargetTimeline;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Looks at the server, and keeps what the checks around each look have found.
public final class Probes {

    /// @param asked what the server itself has shown
    /// @param seen its state for the policy, for which the files may say more
    /// @param orphans whether children of a dead postmaster are left
    public record Look(LocalPostgres asked, LocalPostgres seen, boolean orphans) {}

    private final TimeSource time;
    private final DataDirectory data;
    private final KeptSession sql;
    private final OrderedSettings ordered;
    private final TargetTimeline target;
    private final ServerStateProbe state;
    private final ServerAnswers answers;
    private final ClosedStandbyProbe closed;
    private final MissingWalDetector walDetector;
    private final HealthWatch health;
    private final StandbyWatch standbys;
    private final ServerChecks checks;
    private final PositionProbe positions;
    private final ParameterPause parameterPause;
    private final ReplayTime replay = new ReplayTime();

    private volatile boolean isPrimary;
    private volatile boolean refusesQueries;
    private volatile boolean walGap;
    private volatile boolean delaysReplay;
    private volatile @Nullable Lsn redo;
    private volatile @Nullable WalShortage walShortage;

    public Probes(
            TimeSource time,
            DataDirectory data,
            ControlFile control,
            KeptSession sql,
            OrderedSettings ordered,
            TargetTimeline target,
            ServerStateProbe state,
            ServerAnswers answers,
            ClosedStandbyProbe closed,
            MissingWalDetector walDetector,
            HealthWatch health,
            StandbyWatch standbys,
            ServerChecks checks) {
        this.time = time;
        this.data = data;
        this.sql = sql;
        this.ordered = ordered;
        this.target = target;
        this.state = state;
        this.answers = answers;
        this.closed = closed;
        this.walDetector = walDetector;
        this.health = health;
        this.standbys = standbys;
        this.checks = checks;
        positions = new PositionProbe(data, sql);
        parameterPause = new ParameterPause(control, sql);
    }

    public Look look(Deadline by) throws InterruptedException {
        LocalPostgres asked = state.look(by);
        LocalPostgres.Standby byFiles =
                asked instanceof LocalPostgres.Starting ? closed.look() : null;
        refusesQueries = byFiles != null;
        LocalPostgres seen = target.checked(byFiles == null ? asked : byFiles);
        isPrimary = seen instanceof LocalPostgres.Primary;
        walGap = target.hasGap(seen);
        boolean paused = asked instanceof LocalPostgres.Standby standby && standby.replayPaused();
        delaysReplay = answers.delaysReplay() && !(paused && parameterPause.isInEffect(by));
        if (answers.takeReload()) {
            health.reloaded();
            checks.reloaded();
        }
        health.update(seen);
        standbys.update(seen, ordered.cluster());
        checks.update(asked);
        redo = asked.running() == null ? null : answers.redo();
        walShortage = WalSpace.shortage(data, sql, asked, redo);
        replay.update(asked, answers.hasRecoveryConflict() || checks.delaysReplay(), time.nanos());
        return new Look(asked, seen, state.sawOrphans());
    }

    /// See [io.tamada.ha.port.PostgresControl#recheck].
    public @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        LocalPostgres asked = positions.recheck(seen, by);
        LocalPostgres.Standby byFiles = asked == null && refusesQueries ? closed.look() : null;
        return byFiles != null && Objects.equals(byFiles.timeline(), seen.timeline())
                ? byFiles
                : asked;
    }

    /// Returns the history of a running server's timeline; null if unknown.
    public @Nullable TimelineHistory history(LocalPostgres seen) {
        return answers.history(seen);
    }

    public void taskBegins(PostgresTask task) {
        health.taskBegins(task);
    }

    public void taskEnds() {
        health.taskEnds();
    }

    /// Returns a builder with the facts about the server.
    public PostgresFacts.Builder facts() {
        return PostgresFacts.builder()
                .missingWal(walDetector.missing())
                .health(health.health())
                .commitsWait(standbys.commitsWait())
                .asynchronousDefaults(answers.hasAsynchronousDefaults())
                .slotsAhead(answers.slotsAhead())
                .recoveryConflict(answers.hasRecoveryConflict())
                .delaysReplay(delaysReplay)
                .redo(redo)
                .walGap(walGap)
                .walShortage(walShortage)
                .refusesQueries(refusesQueries);
    }

    public List<Finding> problems() {
        return Stream.of(
                        checks.findings(),
                        answers.problems(),
                        refusesQueries ? List.of(ClosedStandbyProbe.PROBLEM) : List.<Finding>of())
                .flatMap(List::stream)
                .toList();
    }

    /// Whether the server rejected the user name or password of the last probe.
    public boolean wasPasswordRejected() {
        return state.wasPasswordRejected();
    }

    /// Returns what the periodic checks of the running server have seen.
    public MemberObservations observations() {
        return checks.observations(isPrimary && !answers.hasAsynchronousDefaults()).toBuilder()
                .backlog(replay.backlog())
                .slotsAhead(answers.slotsAhead())
                .slotsMissing(answers.slotsMissing())
                .build();
    }
}
