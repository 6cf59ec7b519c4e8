package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.bootstrap.DataReplacement;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.config.SyncSetting;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.rewind.SourceHistory;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.slot.SlotProof;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One look at the server: which of the states it is in. Cheap when nothing happens: a small file
/// and one query.
public final class ServerStateProbe {

    /// No look takes longer, however much time the caller has: a server that doesn't answer by then
    /// is unresponsive.
    private static final Duration LOOK_MAX = Duration.ofMillis(1500);

    /// A caller without any time left still gets the answer of a healthy server.
    private static final Duration LOOK_MIN = Duration.ofMillis(100);

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final SqlProbe probe = new SqlProbe();
    private final Changes changes;
    private final MissingWalDetector supply;
    private final SlotProof slotProof;
    private @Nullable KnownTimeline standbyTimeline;
    private @Nullable TimelineHistory history;
    private @Nullable KnownTimeline historyOf;

    /// A timeline in one run of the server: after a rewind or a new copy its number may be that of
    /// another.
    private record KnownTimeline(Instant serverStart, int timeline) {}

    public ServerStateProbe(
            TimeSource time,
            ServerRuntimeState memory,
            Changes changes,
            MissingWalDetector supply,
            SlotProof slotProof) {
        this.time = time;
        this.memory = memory;

        this.changes = changes;
        this.supply = supply;
        this.slotProof = slotProof;
    }

    public LocalPostgres look(PostgresInstance site, Deadline by) throws InterruptedException {
        Deadline within = by.within(LOOK_MAX);
        if (memory.filling) {
            supply.isFine();
            return new LocalPostgres.NoData(null);
        }
        Postmaster.Running running = site.postmaster.find();
        if (running == null && memory.lastSeenLives()) {
            // It was started just now, or is about to end: its file goes before it does.
            running = site.postmaster.find();
            if (running == null) {
                return stopping(site, within);
            }
        }
        if (running == null) {
            return down(site, within);
        }
        memory.seenUp(running.process());
        changes.watchPostmaster(running.process());
        LocalPostgres seen = look(site, running, within);
        watchSupply(site, running, seen);
        return seen;
    }

    private LocalPostgres look(PostgresInstance site, Postmaster.Running running, Deadline within)
            throws InterruptedException {
        return switch (running.file().status()) {
            case "stopping" -> stopping(site, within);
            case "starting", "standby" -> starting(site, within);
            default -> asked(site, within);
        };
    }

    /// Whether a server that recovers gets what it needs.
    private void watchSupply(
            PostgresInstance site, Postmaster.Running running, LocalPostgres seen) {
        Upstream source = null;
        boolean archive = false;
        Lsn position = null;
        if (seen instanceof LocalPostgres.Standby s && !s.isStreaming()) {
            source = s.upstream();
            archive = s.replicationState() != null;
            position = s.position();
        } else if (seen instanceof LocalPostgres.Starting s && s.standby()) {
            source = s.upstream();
            archive = hasRestoreCommand(site);
        }
        ServerAddress address =
                source == null ? null : RecoverySettings.address(source, site.settings);
        if (source == null || address == null) {
            supply.isFine();
        } else {
            supply.isDry(
                    site,
                    running.process(),
                    new MissingWalDetector.Source(source, address, archive, position));
        }
    }

    private static boolean hasRestoreCommand(PostgresInstance site) {
        String command =
                site.data.version().atLeast(120_000)
                        ? site.files.written("restore_command")
                        : site.files.recoverySetting("restore_command");
        return command != null && !command.isEmpty();
    }

    private boolean wasPrimary(PostgresInstance site) {
        return memory.wasPrimary || !site.data.hasStandbySignal();
    }

    private LocalPostgres down(PostgresInstance site, Deadline within) throws InterruptedException {
        boolean crashed = memory.hasCrashed();
        site.sql.drop();
        supply.isFine();
        if (memory.mayHaveOrphans) {
            memory.mayHaveOrphans = !site.postmaster.killOrphans();
        }
        memory.startingSinceNanos = null;
        memory.unresponsiveSinceNanos = null;
        try {
            if (!site.data.hasData() || site.intents.kind().fills()) {
                return new LocalPostgres.NoData(DataReplacement.obstacle(site));
            }
        } catch (IOException e) {
            return new LocalPostgres.NoData(
                    "data directory "
                            + site.data.root()
                            + " can't be read ("
                            + e.getMessage()
                            + "): give it to the agent's user");
        }

        return new LocalPostgres.Stopped(
                site.control.read(within.remaining()),
                crashed,
                site.data.hasRecoverySignal(),
                site.data.hasBackupLabel(),
                memory.lastFailure);
    }

    private LocalPostgres stopping(PostgresInstance site, Deadline within)
            throws InterruptedException {
        site.sql.drop();
        return new LocalPostgres.Stopping(site.control.read(within.remaining()), wasPrimary(site));
    }

    private LocalPostgres starting(PostgresInstance site, Deadline within)
            throws InterruptedException {
        memory.unresponsiveSinceNanos = null;
        Long since = memory.startingSinceNanos;
        if (since == null) {
            since = time.nanos();
            memory.startingSinceNanos = since;
        }
        boolean standby = site.data.hasRecoverySignal();
        return new LocalPostgres.Starting(
                site.control.read(within.remaining()),
                standby,
                memory.upstream,
                Duration.ofNanos(time.nanos() - since));
    }

    private LocalPostgres asked(PostgresInstance site, Deadline within)
            throws InterruptedException {
        SqlProbe.Result result = probe.ask(site.sql, within.remaining().plus(LOOK_MIN));
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return switch (result) {
            // Before PostgreSQL 10 its file does not tell which of the two it is.
            case SqlProbe.Result.NotYet() ->
                    memory.isLeaving() ? stopping(site, within) : starting(site, within);

            case SqlProbe.Result.Failed(String problem) -> unresponsive(site, within, problem);
            // Sessions outlive a killed postmaster for a moment, and see that its standbys are
            // gone.
            case SqlProbe.Result.Answered _ when site.postmaster.find() == null ->
                    down(site, within);
            case SqlProbe.Result.Answered(SqlProbe.Facts facts) -> {
                memory.startingSinceNanos = null;
                memory.unresponsiveSinceNanos = null;
                memory.wasPrimary = !facts.standby();
                memory.checkpointer.sessionHas(facts.synchronousStandbyNames());
                yield facts.standby() ? standby(site, facts) : primary(site, facts);
            }
        };
    }

    private LocalPostgres unresponsive(PostgresInstance site, Deadline within, String problem)
            throws InterruptedException {
        if (site.postmaster.find() == null) {
            return down(site, within);
        }
        long now = time.nanos();
        Long since = memory.unresponsiveSinceNanos;
        if (since == null) {
            since = now;
            memory.unresponsiveSinceNanos = since;
        }
        return new LocalPostgres.Unresponsive(
                site.control.read(within.remaining()),
                wasPrimary(site),
                Duration.ofNanos(now - since),
                problem);
    }

    private LocalPostgres primary(PostgresInstance site, SqlProbe.Facts facts) {
        Timeline timeline = Timeline.of(Math.max(1, facts.timeline()));
        if (memory.cluster.replication().isSynchronous()
                && site.autoConf.setsAny(SyncSetting.NAME)) {
            memory.rewriteWhenReady = true;
        }

        return new LocalPostgres.Primary(
                server(facts, timeline),
                facts.position() == null ? Lsn.ZERO : facts.position(),
                heeded(site, facts.synchronousStandbyNames()),
                facts.synchronousCommit(),
                history(site, facts.startedAt(), timeline),
                facts.controlTimeline() == timeline.value());
    }

    /// The history of the timeline that a running server is on; null when it is not known.
    public @Nullable TimelineHistory history(PostgresInstance site, LocalPostgres seen) {
        LocalPostgres.Server server = seen.running();
        return server == null || server.timeline() == null
                ? null
                : history(site, server.postmasterStart(), server.timeline());
    }

    private @Nullable TimelineHistory history(
            PostgresInstance site, Instant serverStart, Timeline timeline) {
        KnownTimeline present = new KnownTimeline(serverStart, timeline.value());
        if (!present.equals(historyOf)) {
            history = site.data.history(timeline);
            historyOf = history == null ? null : present;
        }
        return history;
    }

    /// The names of synchronous standbys; none while commits are not known to wait for them.
    private String heeded(PostgresInstance site, String names) {
        if (!memory.checkpointer.mayIgnore(names)) {
            return names;
        }
        try {
            return memory.checkpointer.hasCaughtUp(site) ? names : "";
        } catch (SQLException e) {
            // The next look asks again.
            return "";
        }
    }

    private LocalPostgres standby(PostgresInstance site, SqlProbe.Facts facts) {
        SqlProbe.Receiver receiver = facts.receiver();
        changes.watchReceiver(receiver == null ? null : OsProcess.of(receiver.pid()));
        boolean streaming = receiver != null && receiver.status().equals("streaming");
        Upstream upstream = memory.upstream;
        boolean streamsFromNobody =
                upstream == null || RecoverySettings.address(upstream, site.settings) != null;
        if (primaryConninfo(site, facts).isEmpty() && streamsFromNobody) {
            upstream = Upstream.none();
        } else if (isOverridden(site, facts)) {
            // The policy then orders the source again, which restores the settings.
            upstream = null;
        }
        // Checked now, so that a promotion need not wait for it.
        String _ = heeded(site, facts.synchronousStandbyNames());
        return new LocalPostgres.Standby(
                server(facts, standbyTimeline(site, facts)),
                facts.received(),
                facts.replayed(),
                facts.replayedAt(),
                facts.replayPaused(),
                streaming
                        ? "streaming"
                        : restoresFromArchive(site, facts) ? "in archive recovery" : null,
                upstream,
                receiver == null ? null : receiver.sourceEnd());
    }

    /// Whether somebody else has changed a parameter that the agent owns on a standby.
    private boolean isOverridden(PostgresInstance site, SqlProbe.Facts facts) {
        String written = memory.primaryConninfo;
        return (facts.version() >= 130_000
                        && written != null
                        && !written.equals(facts.primaryConninfo()))
                || (facts.version() >= 120_000
                        && (site.autoConf.setsAny(RecoverySettings.NAMES)
                                || (memory.cluster.replication().isSynchronous()
                                        && site.autoConf.setsAny(SyncSetting.NAME))));
    }

    /// Before PostgreSQL 12 recovery settings are no parameters that could be asked for.
    private static String primaryConninfo(PostgresInstance site, SqlProbe.Facts facts) {
        return facts.version() >= 120_000
                ? facts.primaryConninfo()
                : site.files.recoverySetting("primary_conninfo");
    }

    private static boolean restoresFromArchive(PostgresInstance site, SqlProbe.Facts facts) {
        return facts.version() >= 120_000
                ? facts.restoresFromArchive()
                : !site.files.recoverySetting("restore_command").isEmpty();
    }

    private LocalPostgres.Server server(SqlProbe.Facts facts, @Nullable Timeline timeline) {
        return new LocalPostgres.Server(
                facts.systemId(),
                facts.version(),
                facts.startedAt(),
                timeline,
                facts.rewindable(),
                memory.pendingRestart,
                facts.senders(),
                facts.standby()
                        ? slotProof.judged(facts.slots(), memory.cluster.permanentSlots().keySet())
                        : facts.slots());
    }

    /// The receiver tells it; without one the server is asked once by a replication command, and
    /// then remembered: while nothing is received no new timeline can come, except from an archive.
    private @Nullable Timeline standbyTimeline(PostgresInstance site, SqlProbe.Facts facts) {
        KnownTimeline known = standbyTimeline;
        boolean same = known != null && known.serverStart().equals(facts.startedAt());
        int timeline;
        if (facts.receiver() != null
                && facts.receiver().sourceEnd() != null
                && facts.receiver().timeline() > 0) {
            timeline = facts.receiver().timeline();
        } else if (same && known != null && !restoresFromArchive(site, facts)) {
            timeline = known.timeline();
        } else {
            timeline = identifyTimeline(site);
        }
        timeline = Math.max(timeline, facts.controlTimeline());
        if (timeline == 0) {
            return null;
        }
        standbyTimeline = new KnownTimeline(facts.startedAt(), timeline);
        return Timeline.of(timeline);
    }

    private static int identifyTimeline(PostgresInstance site) {
        Sql.Target target = site.local().replicating(Sql.Replication.DATABASE);
        try (Connection connection = Sql.open(target)) {
            return SourceHistory.Identity.of(connection).timeline().value();
        } catch (SQLException e) {
            return 0;
        }
    }
}
