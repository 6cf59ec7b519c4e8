package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Determines the state of the server. A probe normally costs one small file read and one query.
public final class ServerStateProbe {

    /// The maximum duration of a probe, regardless of the caller's deadline. A server that has not
    /// responded by then is unresponsive.
    private static final Duration PROBE_MAX = Duration.ofMillis(1500);

    /// Lets a healthy server respond even if the caller's deadline has passed.
    private static final Duration PROBE_MIN = Duration.ofMillis(100);

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final SqlProbe probe = new SqlProbe();
    private final Changes changes;
    private final MissingWalDetector walDetector;
    private final Replication replication;
    private @Nullable KnownTimeline standbyTimeline;
    private @Nullable TimelineHistory history;
    private @Nullable KnownTimeline historyOf;
    private String loadedAt = "";
    private boolean reloaded;
    private volatile boolean asynchronousDefaults;
    private volatile boolean recoveryConflict;
    private volatile boolean bypassesGate;
    private volatile Lsn redo = Lsn.ZERO;

    /// A timeline within one run of the server. After a rewind or a new clone, the same number may
    /// denote a different timeline.
    private record KnownTimeline(Instant serverStart, int timeline) {}

    public ServerStateProbe(
            TimeSource time,
            ServerRuntimeState memory,
            Changes changes,
            MissingWalDetector walDetector,
            Replication replication) {
        this.time = time;
        this.memory = memory;

        this.changes = changes;
        this.walDetector = walDetector;
        this.replication = replication;
    }

    public LocalPostgres look(PostgresInstance instance, Deadline by) throws InterruptedException {
        LocalPostgres seen = probe(instance, by.within(PROBE_MAX));
        if (!(seen instanceof LocalPostgres.Stopped)) {
            memory.hostFaults.record(HostFaults.Subject.CONTROL_FILE, null);
            memory.hostFaults.record(HostFaults.Subject.START, null);
        }
        return seen;
    }

    private LocalPostgres probe(PostgresInstance instance, Deadline within)
            throws InterruptedException {
        if (memory.creation.isFilling()) {
            walDetector.reset();
            return new LocalPostgres.NoData(null);
        }
        Postmaster.Running running = instance.postmaster.search();
        if (running == null) {
            return down(instance, within);
        }
        memory.run.seenUp(running.process());
        changes.watchPostmaster(running.process());
        LocalPostgres seen = look(instance, running, within);
        watchSupply(instance, running, seen);
        return seen;
    }

    private LocalPostgres look(
            PostgresInstance instance, Postmaster.Running running, Deadline within)
            throws InterruptedException {
        if (running.fault() != null) {
            // The files at the path may be those of another server.
            DataDirectory own = new DataDirectory(running.process().directory());
            return unseen(memory.role.wasPrimary() || !own.hasStandbySignal(), running.fault());
        }
        return switch (running.file().status()) {
            case "stopping" -> stopping(instance, within);
            case "starting", "standby" -> starting(instance, within);
            default -> asked(instance, within);
        };
    }

    /// Whether the server has loaded its files since the last call, whoever told it to.
    public boolean takeReload() {
        boolean was = reloaded;
        reloaded = false;
        return was;
    }

    /// Whether the last probe found a default under which commits may not wait for a standby.
    public boolean hasAsynchronousDefaults() {
        return asynchronousDefaults;
    }

    /// Whether the last probe that was answered found replay waiting for a query.
    public boolean hasRecoveryConflict() {
        return recoveryConflict;
    }

    /// Returns the redo point of the last checkpoint or restartpoint, as of the last probe that was
    /// answered.
    public Lsn redo() {
        return redo;
    }

    /// Returns the problem of a standby that runs without the [RestoreGate].
    public List<Problem> problems() {
        return bypassesGate
                ? List.of(
                        AlarmCode.ARCHIVE_UNGUARDED.problem(
                                "this standby runs restore_command directly, so a failover waits for the archive, and an unfinished segment from there can erase commits",
                                "set it in postgresql.recovery_conf, to a command of less than 800 bytes, and restart this standby"))
                : List.of();
    }

    private boolean bypassesGate(PostgresInstance instance, String command) {
        boolean managed =
                RecoverySettings.readsArchive(instance.settings, memory.ordered.cluster());
        return new RestoreGate(instance.data).isBypassedBy(command, managed);
    }

    /// Checks that a server in recovery receives WAL.
    private void watchSupply(
            PostgresInstance instance, Postmaster.Running running, LocalPostgres seen) {
        Upstream source = null;
        boolean archive = false;
        Lsn position = null;
        if (seen instanceof LocalPostgres.Standby s && !s.isStreaming()) {
            source = s.upstream();
            archive = s.replicationState() != null;
            position = s.position();
        } else if (seen instanceof LocalPostgres.Starting s && s.standby()) {
            source = s.upstream();
            archive = !instance.files.writtenRecoverySetting("restore_command").isEmpty();
        }
        ServerAddress address =
                source == null ? null : RecoverySettings.address(source, instance.settings);
        if (source == null || address == null) {
            walDetector.reset();
        } else {
            walDetector.notStreaming(
                    instance,
                    running.process(),
                    new MissingWalDetector.Source(source, address, archive, position));
        }
    }

    private boolean wasPrimary(PostgresInstance instance) {
        return memory.role.wasPrimary() || !instance.data.hasStandbySignal();
    }

    private LocalPostgres down(PostgresInstance instance, Deadline within)
            throws InterruptedException {
        boolean crashed = memory.run.hasCrashed();
        instance.sql.drop();
        walDetector.reset();
        if (instance.postmaster.hasOrphans() && !instance.postmaster.killOrphans()) {
            return unseen(true, "the postmaster has exited, but its children cannot be killed");
        }
        memory.run.delayEnded();
        String fault = instance.postmaster.fault();
        if (fault != null) {
            return new LocalPostgres.NoData(fault);
        }
        LocalPostgres absent = instance.store.absence();
        if (absent != null) {
            return absent;
        }

        return new LocalPostgres.Stopped(
                controlOfStopped(instance, within),
                crashed,
                instance.data.hasRecoverySignal(),
                instance.data.hasBackupLabel(),
                memory.run.startFailure());
    }

    /// Returns null if the file is damaged, or if a host fault says why it is unknown.
    private @Nullable ControlData controlOfStopped(PostgresInstance instance, Deadline within)
            throws InterruptedException {
        try {
            ControlData control = instance.control.read(within.remaining());
            memory.hostFaults.record(HostFaults.Subject.CONTROL_FILE, null);
            return control;
        } catch (IOException e) {
            memory.hostFaults.record(
                    HostFaults.Subject.CONTROL_FILE,
                    "could not examine the control file: " + Errors.text(e));
            return null;
        }
    }

    private LocalPostgres stopping(PostgresInstance instance, Deadline within)
            throws InterruptedException {
        instance.sql.drop();
        return new LocalPostgres.Stopping(
                instance.control.ifKnown(within.remaining()), wasPrimary(instance));
    }

    private LocalPostgres starting(PostgresInstance instance, Deadline within)
            throws InterruptedException {
        Duration elapsed = memory.run.seenStarting(time.nanos());
        boolean standby = instance.data.hasRecoverySignal();
        return new LocalPostgres.Starting(
                instance.control.ifKnown(within.remaining()),
                standby,
                memory.role.upstream(),
                elapsed);
    }

    private LocalPostgres asked(PostgresInstance instance, Deadline within)
            throws InterruptedException {
        SqlProbe.Result result = probe.ask(instance.sql, within.remaining().plus(PROBE_MIN));
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return switch (result) {
            // Before PostgreSQL 10 the PID file does not distinguish starting from stopping.
            case SqlProbe.Result.NotYet() ->
                    memory.run.isLeaving()
                            ? stopping(instance, within)
                            : starting(instance, within);

            case SqlProbe.Result.Failed(String problem) -> unresponsive(instance, within, problem);
            // Sessions briefly outlive a killed postmaster and report that its standbys are gone.
            case SqlProbe.Result.Answered _ when instance.postmaster.find() == null ->
                    down(instance, within);
            case SqlProbe.Result.Answered(SqlProbe.Facts facts) -> {
                memory.run.delayEnded();
                if (facts.standby()) {
                    memory.role.hasStandbyData();
                } else {
                    memory.role.mayAcceptWrites();
                }
                reloaded |= !loadedAt.isEmpty() && !loadedAt.equals(facts.loadedAt());
                loadedAt = facts.loadedAt();
                asynchronousDefaults = facts.asynchronousDefaults();
                recoveryConflict = facts.recoveryConflict();
                redo = facts.redo();
                bypassesGate =
                        facts.standby() && bypassesGate(instance, restoreCommand(instance, facts));
                instance.checkpointer.sessionHas(facts.synchronousStandbyNames());
                yield facts.standby() ? standby(instance, facts) : primary(instance, facts);
            }
        };
    }

    private LocalPostgres unresponsive(PostgresInstance instance, Deadline within, String problem)
            throws InterruptedException {
        if (instance.postmaster.find() == null) {
            return down(instance, within);
        }
        Duration elapsed = memory.run.seenUnresponsive(time.nanos());
        ControlFile.Read control = instance.control.recent(within.remaining());
        return new LocalPostgres.Unresponsive(
                control == null ? null : control.control(), wasPrimary(instance), elapsed, problem);
    }

    /// Processes are running, but the data directory does not show their state.
    private LocalPostgres unseen(boolean wasPrimary, String problem) {
        return new LocalPostgres.Unresponsive(
                null, wasPrimary, memory.run.seenUnresponsive(time.nanos()), problem);
    }

    private LocalPostgres primary(PostgresInstance instance, SqlProbe.Facts facts) {
        Timeline timeline = Timeline.of(Math.max(1, facts.timeline()));
        if (memory.ordered.cluster().replication().isSynchronous()
                && instance.autoConf.setsAny(Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES))) {
            memory.files.requestRewrite();
        }

        return new LocalPostgres.Primary(
                server(facts, timeline),
                facts.position() == null ? Lsn.ZERO : facts.position(),
                effectiveNames(instance, facts.synchronousStandbyNames()),
                facts.synchronousCommit(),
                history(instance, facts.startedAt(), timeline),
                facts.controlTimeline() == timeline.value());
    }

    /// Returns the history of a running server's timeline; null if unknown.
    public @Nullable TimelineHistory history(PostgresInstance instance, LocalPostgres seen) {
        LocalPostgres.Server server = seen.running();
        return server == null || server.timeline() == null
                ? null
                : history(instance, server.postmasterStart(), server.timeline());
    }

    private @Nullable TimelineHistory history(
            PostgresInstance instance, Instant serverStart, Timeline timeline) {
        KnownTimeline present = new KnownTimeline(serverStart, timeline.value());
        if (!present.equals(historyOf)) {
            history = instance.data.history(timeline);
            historyOf = history == null ? null : present;
        }
        return history;
    }

    /// Returns the synchronous standby names; empty until commits are known to wait for them.
    private String effectiveNames(PostgresInstance instance, String names) {
        if (!instance.checkpointer.mayIgnore(names)) {
            return names;
        }
        try {
            return instance.checkpointer.hasCaughtUp() ? names : "";
        } catch (SQLException e) {
            // The next probe checks again.
            return "";
        }
    }

    private LocalPostgres standby(PostgresInstance instance, SqlProbe.Facts facts)
            throws InterruptedException {
        SqlProbe.Receiver receiver = facts.receiver();
        changes.watchReceiver(receiver == null ? null : OsProcess.of(receiver.pid()));
        boolean streaming = receiver != null && receiver.status().equals("streaming");
        Upstream upstream = memory.role.upstream();
        boolean expectsSource =
                upstream == null || RecoverySettings.address(upstream, instance.settings) != null;
        if (primaryConninfo(instance, facts).isEmpty() && expectsSource) {
            upstream = Upstream.none();
        } else if (isOverridden(instance, facts)) {
            // The policy then orders the source again, which restores the settings.
            upstream = null;
        }
        // Checked now, so that a promotion need not wait for it.
        String _ = effectiveNames(instance, facts.synchronousStandbyNames());
        Timeline timeline = standbyTimeline(instance, facts);
        boolean hasReplayedOwn =
                facts.received().isZero()
                        && timeline != null
                        && (restoresFromArchive(instance, facts) || facts.version() < 100_000)
                        && instance.ownWal.isReplayed(timeline, facts.replayed());
        return new LocalPostgres.Standby(
                server(facts, timeline),
                hasReplayedOwn ? facts.replayed() : facts.received(),
                facts.replayed(),
                facts.replayedAt(),
                facts.replayPaused(),
                streaming
                        ? "streaming"
                        : restoresFromArchive(instance, facts) ? "in archive recovery" : null,
                upstream,
                receiver == null ? null : receiver.sourceEnd());
    }

    /// Whether a parameter that the agent manages on a standby was changed externally.
    private boolean isOverridden(PostgresInstance instance, SqlProbe.Facts facts) {
        String written = memory.files.primaryConninfo();
        return (facts.version() >= 130_000
                        && written != null
                        && !written.equals(facts.primaryConninfo()))
                || (facts.version() >= 120_000
                        && (instance.autoConf.setsAny(RecoverySettings.NAMES)
                                || (memory.ordered.cluster().replication().isSynchronous()
                                        && instance.autoConf.setsAny(
                                                Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES)))));
    }

    /// Before PostgreSQL 12, recovery settings cannot be queried.
    private static String primaryConninfo(PostgresInstance instance, SqlProbe.Facts facts) {
        return facts.version() >= 120_000
                ? facts.primaryConninfo()
                : instance.files.recoverySetting("primary_conninfo");
    }

    private static boolean restoresFromArchive(PostgresInstance instance, SqlProbe.Facts facts) {
        return !restoreCommand(instance, facts).isEmpty();
    }

    private static String restoreCommand(PostgresInstance instance, SqlProbe.Facts facts) {
        return facts.version() >= 120_000
                ? facts.restoreCommand()
                : instance.files.recoverySetting("restore_command");
    }

    private LocalPostgres.Server server(SqlProbe.Facts facts, @Nullable Timeline timeline) {
        return new LocalPostgres.Server(
                facts.systemId(),
                facts.version(),
                facts.startedAt(),
                timeline,
                facts.rewindable(),
                memory.files.pendingRestart(),
                facts.senders(),
                facts.standby() ? replication.marked(facts.slots()) : facts.slots());
    }

    /// Takes the timeline from the WAL receiver. Without one, queries it once with a replication
    /// command and caches it. A receiver may have come and gone between two probes, so the result
    /// is then checked against the files.
    private @Nullable Timeline standbyTimeline(PostgresInstance instance, SqlProbe.Facts facts) {
        KnownTimeline known = standbyTimeline;
        boolean same = known != null && known.serverStart().equals(facts.startedAt());
        int timeline;
        if (facts.receiver() != null
                && facts.receiver().sourceEnd() != null
                && facts.receiver().timeline() > 0) {
            // While a segment is sent again, the receiver may be on a timeline whose WAL it lacks.
            timeline =
                    facts.received().isBefore(facts.replayed())
                            ? new HistoryFiles(instance.data)
                                    .timelineAt(facts.replayed(), facts.receiver().timeline())
                            : facts.receiver().timeline();
        } else {
            int last =
                    same && known != null && !restoresFromArchive(instance, facts)
                            ? known.timeline()
                            : identifyTimeline(instance);
            timeline =
                    new HistoryFiles(instance.data)
                            .timelineAt(Lsn.max(facts.received(), facts.replayed()), last);
        }
        timeline = Math.max(timeline, facts.controlTimeline());
        if (timeline == 0) {
            return null;
        }
        standbyTimeline = new KnownTimeline(facts.startedAt(), timeline);
        return Timeline.of(timeline);
    }

    private static int identifyTimeline(PostgresInstance instance) {
        Sql.Target target = instance.logins.local().replicating(Sql.Replication.DATABASE);
        try (Connection connection = Sql.open(target)) {
            return SourceHistory.Identity.of(new DriverSession(connection)).timeline().value();
        } catch (SQLException e) {
            return 0;
        }
    }
}
