package io.tamada.pg.health;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.WalShortage;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.timeline.LocalWalReplay;
import io.tamada.pg.timeline.TargetTimeline;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Probes the server, runs the checks that accompany each probe, and keeps their results.
public final class Probes {

    /// The result of one probe.
    ///
    /// @param reported the state that the server itself has reported
    /// @param seen the state for the policy, which may be completed from the server's files
    /// @param orphans whether children of a dead postmaster are left
    public record ProbedState(LocalPostgres reported, LocalPostgres seen, boolean orphans) {}

    private final PgInstance instance;
    private final PersistentSession sql;
    private final TargetTimeline target;
    private final ServerStateProbe state;
    private final RunningStateReader stateReader;
    private final ClosedStandbyProbe closed;
    private final MissingWalDetector walDetector;
    private final HealthWatch health;
    private final StandbyWatch standbys;
    private final ServerChecks checks;
    private final PositionProbe positions;
    private final ParameterPause parameterPause;
    private final ReplayTimeEstimator replay = new ReplayTimeEstimator();

    private volatile Result last = new Result(false, false, false, false, false, null, null);

    /// What the last probe has found besides the state of the server.
    private record Result(
            boolean isPrimary,
            boolean passwordRejected,
            boolean refusesQueries,
            boolean walGap,
            boolean delaysReplay,
            @Nullable Lsn redo,
            @Nullable WalShortage walShortage) {}

    /// @param runner the runner whose commands are counted as progress of the current task
    /// @param editedFiles returns the configuration files that somebody else has changed
    public Probes(
            Background background,
            PgInstance instance,
            CommandRunner runner,
            PersistentSession sql,
            Logins logins,
            DataStore store,
            DataCreation creation,
            Checkpointer checkpointer,
            ClosedStandby closedStandby,
            LocalWalReplay ownWal,
            TargetTimeline target,
            Supplier<List<Path>> editedFiles,
            Replication replication,
            ServerRole role,
            ServerLifecycle run,
            ConfigFileState fileState,
            HostFaults hostFaults,
            ChangeNotifier changes) {
        this.instance = instance;
        this.sql = sql;
        this.target = target;
        walDetector =
                new MissingWalDetector(
                        background, instance, logins, new LocalWal(instance, sql), changes);
        StandbyTimeline timelines = new StandbyTimeline(instance.data(), logins);
        stateReader =
                new RunningStateReader(
                        instance,
                        checkpointer,
                        ownWal,
                        timelines,
                        role,
                        fileState,
                        changes,
                        replication);
        StoppedProbe stopped = new StoppedProbe(instance, store, run, hostFaults);
        state =
                new ServerStateProbe(
                        instance,
                        sql,
                        creation,
                        run,
                        role,
                        changes,
                        stopped,
                        stateReader,
                        walDetector);
        closed = new ClosedStandbyProbe(instance, closedStandby, creation, role, fileState);
        ConnectionCheck connections =
                new ConnectionCheck(background, instance.postmaster(), logins, sql, changes);
        health = new HealthWatch(instance, sql, runner, creation, walDetector, connections);
        standbys = new StandbyWatch(background, sql, changes);
        checks =
                new ServerChecks(
                        background, instance::settings, instance.files(), logins, sql, editedFiles);
        positions = new PositionProbe(instance.data(), sql);
        parameterPause = new ParameterPause(instance.control(), sql);
    }

    public ProbedState probe(Deadline by) throws InterruptedException {
        ServerStateProbe.Result probed = state.look(by);
        LocalPostgres reported = probed.seen();
        RunningStateReader.Details details = stateReader.last();
        LocalPostgres.Standby byFiles =
                reported instanceof LocalPostgres.Starting ? closed.probe() : null;
        LocalPostgres seen = target.checked(byFiles == null ? reported : byFiles);
        boolean walGap = target.hasGap(seen);
        boolean paused =
                reported instanceof LocalPostgres.Standby standby && standby.replayPaused();
        boolean delaysReplay = details.delaysReplay() && !(paused && parameterPause.isInEffect(by));
        if (stateReader.takeReload()) {
            health.reloaded();
            checks.reloaded();
        }
        health.update(seen);
        standbys.update(seen, instance.clusterSettings());
        checks.update(reported, instance.clusterSettings(), history(reported));
        Lsn redo = reported.running() == null ? null : details.redo();
        last =
                new Result(
                        seen instanceof LocalPostgres.Primary,
                        probed.passwordRejected(),
                        byFiles != null,
                        walGap,
                        delaysReplay,
                        redo,
                        WalSpace.shortage(instance.data(), sql, reported, redo));
        replay.update(
                reported,
                details.recoveryConflict() || checks.delaysReplay(),
                instance.time().nanos());
        return new ProbedState(reported, seen, probed.orphans());
    }

    /// Starts the background checks that are due after the last probe. Returns immediately.
    public void maintain() {
        walDetector.maintain();
        health.maintain();
        standbys.maintain();
        checks.maintain();
    }

    /// See [io.tamada.ha.port.PostgresControl#recheck].
    public @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        LocalPostgres reported = positions.recheck(seen, by);
        LocalPostgres.Standby byFiles =
                reported == null && last.refusesQueries() ? closed.probe() : null;
        return byFiles != null && Objects.equals(byFiles.timeline(), seen.timeline())
                ? byFiles
                : reported;
    }

    /// Returns the history of a running server's timeline; null if unknown.
    public @Nullable TimelineHistory history(LocalPostgres seen) {
        return stateReader.history(seen);
    }

    /// See [ServerChecks#useLastArchivedWal].
    public void useLastArchivedWal(Supplier<Optional<String>> segment) {
        checks.useLastArchivedWal(segment);
    }

    public void close() {
        checks.close();
    }

    public void taskBegins(PostgresTask task) {
        health.taskBegins(task);
    }

    public void taskEnds() {
        health.taskEnds();
    }

    /// Returns a builder with the facts about the server.
    public PostgresFacts.Builder facts() {
        Result result = last;
        RunningStateReader.Details details = stateReader.last();
        return PostgresFacts.builder()
                .missingWal(walDetector.missing())
                .health(health.health())
                .commitsWait(standbys.commitsWait())
                .asynchronousDefaults(details.asynchronousDefaults())
                .slotsAhead(stateReader.slotsAhead())
                .recoveryConflict(details.recoveryConflict())
                .delaysReplay(result.delaysReplay())
                .redo(result.redo())
                .walGap(result.walGap())
                .walShortage(result.walShortage())
                .refusesQueries(result.refusesQueries());
    }

    public List<Finding> problems() {
        return Stream.of(
                        checks.findings(),
                        stateReader.problems(),
                        last.refusesQueries()
                                ? List.of(ClosedStandbyProbe.PROBLEM)
                                : List.<Finding>of())
                .flatMap(List::stream)
                .toList();
    }

    /// Whether the server rejected the user name or password of the last probe.
    public boolean wasPasswordRejected() {
        return last.passwordRejected();
    }

    /// Returns the results of the periodic checks of the running server.
    public MemberObservations observations() {
        RunningStateReader.Details details = stateReader.last();
        MemberObservations.Builder all =
                checks
                        .observations(last.isPrimary() && !details.asynchronousDefaults())
                        .toBuilder();
        all.backlog = replay.backlog();
        all.slotsAhead = stateReader.slotsAhead();
        all.slotsMissing = details.slotsMissing();
        return all.build();
    }
}
