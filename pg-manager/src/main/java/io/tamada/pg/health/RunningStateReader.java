package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.health.StandbyTimeline.KnownTimeline;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.timeline.LocalWalReplay;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts the result of the SQL probe into the state of the running server.
final class RunningStateReader {

    private @Nullable TimelineHistory history;
    private @Nullable KnownTimeline historyOf;
    private String loadedAt = "";
    private boolean reloaded;
    private volatile Details last = new Details(false, false, false, false, Lsn.ZERO, List.of());

    /// What the SQL probe shows besides the state of the server.
    ///
    /// @param asynchronousDefaults whether there is a default under which commits may not wait for
    ///   a standby
    /// @param recoveryConflict whether replay waits for a query
    /// @param delaysReplay whether there is a `recovery_min_apply_delay`
    /// @param bypassesGate whether the standby runs without the [RestoreGate]
    /// @param redo the redo point of the last checkpoint or restartpoint
    /// @param slotsMissing the [Replication#missingCopies]
    record Details(
            boolean asynchronousDefaults,
            boolean recoveryConflict,
            boolean delaysReplay,
            boolean bypassesGate,
            Lsn redo,
            List<String> slotsMissing) {}

    private final PgInstance instance;
    private final AutoConf autoConf;
    private final Checkpointer checkpointer;
    private final LocalWalReplay ownWal;
    private final StandbyTimeline timelines;
    private final ServerRole role;
    private final ConfigFileState fileState;
    private final ChangeNotifier changes;
    private final Replication replication;

    RunningStateReader(
            PgInstance instance,
            Checkpointer checkpointer,
            LocalWalReplay ownWal,
            StandbyTimeline timelines,
            ServerRole role,
            ConfigFileState fileState,
            ChangeNotifier changes,
            Replication replication) {
        this.instance = instance;
        autoConf = new AutoConf(instance.data());
        this.checkpointer = checkpointer;
        this.ownWal = ownWal;
        this.timelines = timelines;
        this.role = role;
        this.fileState = fileState;
        this.changes = changes;
        this.replication = replication;
    }

    LocalPostgres read(SqlProbe.Facts facts) throws InterruptedException {
        if (facts.standby()) {
            role.recordStandbyData();
        } else {
            role.recordPossibleWrites();
        }
        reloaded |= !loadedAt.isEmpty() && !loadedAt.equals(facts.loadedAt());
        loadedAt = facts.loadedAt();
        replication.recordProbe(facts);
        checkpointer.recordSessionNames(facts.synchronous().standbyNames());
        LocalPostgres seen = facts.standby() ? standby(facts) : primary(facts);
        last =
                new Details(
                        facts.synchronous().asynchronousDefaults(),
                        facts.recovery().conflict(),
                        facts.recovery().delaysReplay(),
                        facts.standby() && bypassesGate(restoreCommand(facts)),
                        facts.redo(),
                        seen instanceof LocalPostgres.Standby standby
                                ? replication.missingCopies(standby)
                                : List.of());
        return seen;
    }

    /// Whether the server has reloaded its configuration since the last call, whoever requested
    /// that.
    boolean takeReload() {
        boolean was = reloaded;
        reloaded = false;
        return was;
    }

    /// Returns the details of the last probe that was answered.
    Details last() {
        return last;
    }

    /// See [io.tamada.ha.port.PostgresFacts#slotsAhead].
    @Nullable List<String> slotsAhead() {
        return replication.slotsAhead();
    }

    /// Returns the problem of a standby that runs without the [RestoreGate].
    List<Finding> problems() {
        return last.bypassesGate()
                ? List.of(
                        AlarmCode.ARCHIVE_UNGUARDED.finding(
                                "this standby runs restore_command directly, so a failover waits for the archive, and an unfinished segment from there can erase commits",
                                "set it in postgresql.recovery_conf, to a command of less than 800 bytes, and restart this standby"))
                : List.of();
    }

    private boolean bypassesGate(String command) {
        boolean managed =
                RecoverySettings.readsArchive(instance.settings(), instance.clusterSettings());
        return new RestoreGate(instance.data()).isBypassedBy(command, managed);
    }

    private LocalPostgres primary(SqlProbe.Facts facts) {
        Timeline timeline = Timeline.of(Math.max(1, facts.timeline()));
        if (instance.clusterSettings().replication().isSynchronous()
                && autoConf.setsAny(Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES))) {
            fileState.requestRewrite();
        }

        return new LocalPostgres.Primary(
                server(facts, timeline),
                facts.position() == null ? Lsn.ZERO : facts.position(),
                effectiveNames(facts.synchronous().standbyNames()),
                facts.synchronous().commit(),
                history(facts.startedAt(), timeline),
                facts.controlTimeline() == timeline.value());
    }

    /// Returns the history of a running server's timeline; null if unknown.
    @Nullable TimelineHistory history(LocalPostgres seen) {
        LocalPostgres.Server server = seen.running();
        return server == null || server.timeline() == null
                ? null
                : history(server.postmasterStart(), server.timeline());
    }

    private @Nullable TimelineHistory history(Instant serverStart, Timeline timeline) {
        KnownTimeline present = new KnownTimeline(serverStart, timeline.value());
        if (!present.equals(historyOf)) {
            history = instance.data().history(timeline);
            historyOf = history == null ? null : present;
        }
        return history;
    }

    /// Returns the synchronous standby names; empty until commits are known to wait for them.
    private String effectiveNames(String names) {
        if (!checkpointer.mayIgnore(names)) {
            return names;
        }
        try {
            return checkpointer.hasCaughtUp() ? names : "";
        } catch (SQLException e) {
            // The next probe checks again.
            return "";
        }
    }

    private LocalPostgres standby(SqlProbe.Facts facts) throws InterruptedException {
        SqlProbe.Recovery recovery = facts.recovery();
        SqlProbe.Receiver receiver = recovery.receiver();
        changes.watchReceiver(receiver == null ? null : OsProcess.of(receiver.pid()));
        boolean streaming = receiver != null && receiver.status().equals("streaming");
        Upstream upstream = role.upstream();
        boolean expectsSource =
                upstream == null || RecoverySettings.address(upstream, instance.settings()) != null;
        if (primaryConninfo(facts).isEmpty() && expectsSource) {
            upstream = Upstream.none();
        } else if (isOverridden(facts)) {
            // With an unknown upstream, the policy orders it again, which restores the settings.
            upstream = null;
        }
        // Check the checkpointer now, so that a promotion need not wait for that.
        String _ = effectiveNames(facts.synchronous().standbyNames());
        Timeline timeline = timelines.of(facts, restoresFromArchive(facts));
        boolean hasReplayedOwn =
                recovery.received().isZero()
                        && timeline != null
                        && (restoresFromArchive(facts) || facts.version() < 100_000)
                        && ownWal.isReplayed(timeline, recovery.replayed());
        return new LocalPostgres.Standby(
                server(facts, timeline),
                hasReplayedOwn ? recovery.replayed() : recovery.received(),
                recovery.replayed(),
                recovery.replayedAt(),
                recovery.replayPaused(),
                streaming ? "streaming" : restoresFromArchive(facts) ? "in archive recovery" : null,
                upstream,
                receiver == null ? null : receiver.sourceEnd());
    }

    /// Whether a parameter that the agent manages on a standby was changed externally.
    private boolean isOverridden(SqlProbe.Facts facts) {
        String written = fileState.primaryConninfo();
        return (facts.version() >= 130_000
                        && written != null
                        && !written.equals(facts.recovery().primaryConninfo()))
                || (facts.version() >= 120_000
                        && (autoConf.setsAny(RecoverySettings.NAMES)
                                || (instance.clusterSettings().replication().isSynchronous()
                                        && autoConf.setsAny(
                                                Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES)))));
    }

    /// Before PostgreSQL 12, recovery settings cannot be queried.
    private String primaryConninfo(SqlProbe.Facts facts) {
        return facts.version() >= 120_000
                ? facts.recovery().primaryConninfo()
                : instance.files().recoverySetting("primary_conninfo");
    }

    private boolean restoresFromArchive(SqlProbe.Facts facts) {
        return !restoreCommand(facts).isEmpty();
    }

    private String restoreCommand(SqlProbe.Facts facts) {
        return facts.version() >= 120_000
                ? facts.recovery().restoreCommand()
                : instance.files().recoverySetting("restore_command");
    }

    private LocalPostgres.Server server(SqlProbe.Facts facts, @Nullable Timeline timeline) {
        return new LocalPostgres.Server(
                facts.systemId(),
                facts.version(),
                facts.startedAt(),
                timeline,
                facts.rewindable(),
                fileState.pendingRestart(),
                facts.senders(),
                facts.standby()
                        ? replication.markUnverified(facts.slots().byName(), timeline)
                        : facts.slots().byName());
    }
}
