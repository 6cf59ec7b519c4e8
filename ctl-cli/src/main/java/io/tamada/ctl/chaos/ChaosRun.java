package io.tamada.ctl.chaos;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.OperationResult;
import io.tamada.client.ProgressListener;
import io.tamada.client.RestartOptions;
import io.tamada.client.ServerAddress;
import io.tamada.client.Sleeper;
import io.tamada.client.SwitchoverRequest;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.HostEnvironment;
import io.tamada.ctl.sql.SqlClient;
import io.tamada.ctl.terminal.ConsoleProgress;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Injects faults one at a time while a client writes to each member, and measures their effect.
public final class ChaosRun implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(500);

    /// The time for all replicas to stream again after a fault, in addition to the lease expiry.
    private static final Duration RECOVERY = Duration.ofMinutes(3);

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

    /// The result of one fault.
    ///
    /// @param target the leader when the fault was injected
    /// @param newLeader the leader afterwards; null if there is none
    /// @param gap the longest time in which no server accepted writes
    /// @param lost the number of acknowledged rows that were lost
    /// @param recovery the time until the cluster had a leader and all replicas were streaming;
    ///   null if it did not recover
    public record Result(
            ChaosFault fault,
            String target,
            @Nullable String newLeader,
            Duration gap,
            long lost,
            @Nullable Duration recovery) {}

    private final ProgressListener progress;
    private final Sleeper sleeper;
    private final ClusterClient cluster;
    private final SqlClient client;
    private final TimeSource time;
    private final List<ChaosWriter> writers = new ArrayList<>();
    private final int size;
    private long lostBefore;

    /// Creates the test table and starts the writers.
    public ChaosRun(ClusterClient cluster, SqlClient client, HostEnvironment host) {
        this.progress = new ConsoleProgress(host.console(), host.console()::line, _ -> {});
        this.sleeper = host.sleeper();
        this.cluster = cluster;
        this.client = client;
        this.time = host.time();
        ClusterSnapshot view = cluster.snapshot();
        requireTestCluster(cluster.scope(), view);
        this.size = view.members().size();
        if (!isHealthy(view)) {
            throw new ClientException(
                    "The cluster must have a leader and all replicas must be streaming; check with 'tamadactl doctor'");
        }
        execute(
                Objects.requireNonNull(view.leader()),
                "DROP TABLE IF EXISTS " + ChaosWriter.TABLE,
                "CREATE TABLE " + ChaosWriter.TABLE + " (id bigint PRIMARY KEY)",
                program("true"));
        for (MemberStatus member : view.members()) {
            ServerAddress server = address(member);
            writers.add(
                    new ChaosWriter(
                            member.name().value(),
                            writers.size(),
                            () -> client.connect(server),
                            WRITE_INTERVAL,
                            time));
        }
    }

    /// Checks that the cluster allows fault injection.
    ///
    /// @throws CtlError unless the dynamic configuration contains `chaos: allowed`
    public static void requireTestCluster(String name, ClusterSnapshot view) {
        var config = view.view().config();
        if (config == null || !"allowed".equals(config.value().at("chaos"))) {
            throw new CtlError(
                    "%1$s is not marked as a test cluster. If its data may be lost, run: tamadactl edit-config %1$s -s chaos=allowed"
                            .formatted(name));
        }
    }

    /// Injects the faults in order, and stops at the first one that the cluster does not recover
    /// from.
    public List<Result> run(List<ChaosFault> faults) {
        List<Result> results = new ArrayList<>();
        for (ChaosFault fault : faults) {
            Result result = run(fault);
            results.add(result);
            if (result.recovery() == null) {
                break;
            }
        }
        return results;
    }

    private Result run(ChaosFault fault) {
        ClusterSnapshot before = cluster.snapshot();
        MemberStatus leader = before.leader();
        if (leader == null) {
            throw new ClientException("The cluster has no leader; check with 'tamadactl doctor'");
        }
        Duration ttl = before.settings().timings().ttl();
        long begun = time.nanos();
        inject(fault, leader, ttl);
        Duration effect =
                fault == ChaosFault.FREEZE_AGENT
                        ? ttl.multipliedBy(2)
                        : before.settings().timings().loopWait().multipliedBy(2);
        Duration recovery = awaitRecovery(fault, begun, effect, ttl.multipliedBy(2).plus(RECOVERY));
        long until = time.nanos();
        ClusterSnapshot after = cluster.snapshot();
        long lost = lost(after);
        Result result =
                new Result(
                        fault,
                        leader.name().value(),
                        Objects.toString(after.leaderName(), null),
                        evidence().gap(begun, until),
                        lost - lostBefore,
                        recovery);
        lostBefore = lost;
        return result;
    }

    /// For how long two servers provably accepted writes at the same time.
    public Duration overlap() {
        return evidence().overlap();
    }

    private ChaosEvidence evidence() {
        return ChaosEvidence.of(writers);
    }

    // ---- Fault injection

    private void inject(ChaosFault fault, MemberStatus leader, Duration ttl) {
        String postmaster = "$(head -n 1 postmaster.pid)";
        long agent = fault.needsAgentProcess() ? agentProcess(leader) : 0;
        switch (fault) {
            case SWITCHOVER ->
                    warnUnlessDone(fault, cluster.switchover(SwitchoverRequest.toBest()));
            case RESTART ->
                    warnUnlessDone(
                            fault, cluster.restart(leader.name().value(), RestartOptions.NOW));
            case KILL_BACKEND -> runOnHost(leader, "kill -9 $PPID");
            case KILL_POSTMASTER -> runOnHost(leader, "kill -9 " + postmaster);
            case KILL_AGENT -> runOnHost(leader, "kill -9 " + agent);
            case KILL_MEMBER -> runOnHost(leader, "kill -9 %d %s".formatted(agent, postmaster));
            case FREEZE_AGENT ->
                    // The agent is resumed even if this tool or PostgreSQL exits.
                    runOnHost(
                            leader,
                            "kill -STOP %1$d; setsid sh -c \"sleep %2$d; kill -CONT %1$d\" </dev/null >/dev/null 2>&1 &"
                                    .formatted(agent, ttl.toSeconds() * 2));
        }
    }

    private void warnUnlessDone(ChaosFault fault, OperationResult result) {
        if (!result.isSuccess()) {
            progress.warning(fault + ": " + result.message());
        }
    }

    private long agentProcess(MemberStatus leader) {
        try {
            return cluster.agentPid(leader);
        } catch (ClientException e) {
            throw new CtlError(
                    "The agent of %s does not report its process ID; this fault needs a Tamada member: %s"
                            .formatted(leader.name(), CtlError.text(e)));
        }
    }

    /// Returns SQL that runs a shell command on the server. It copies no rows, because a command
    /// that exits without reading them would break the pipe.
    private static String program(String command) {
        return "COPY (SELECT WHERE false) TO PROGRAM '" + command + "'";
    }

    /// Runs a shell command on the leader's host. The command often kills its own connection, so
    /// errors are ignored.
    private void runOnHost(MemberStatus leader, String command) {
        try (Connection connection = client.connect(address(leader));
                Statement statement = connection.createStatement()) {
            statement.execute(program(command));
        } catch (SQLException e) {
            // The command has probably killed this connection.
        }
    }

    private void execute(MemberStatus leader, String... statements) {
        try (Connection connection = client.connect(address(leader));
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new ClientException(
                    "%s: a superuser connection is required: %s; see --username and --password"
                            .formatted(
                                    leader.name(),
                                    CtlError.text(e).lines().findFirst().orElse("")));
        }
    }

    private static ServerAddress address(MemberStatus member) {
        ServerAddress address = ServerAddress.of(member.connUrl());
        if (address == null) {
            throw new ClientException(member.name() + " has not published its PostgreSQL address");
        }
        return address;
    }

    // ---- Measurement

    private @Nullable Duration awaitRecovery(
            ChaosFault fault, long begun, Duration effect, Duration atMost) {
        while (true) {
            Duration elapsed = Duration.ofNanos(time.nanos() - begun);
            if (elapsed.compareTo(effect) > 0
                    && isHealthy(cluster.snapshot())
                    && acceptsWrites(begun)) {
                return elapsed;
            }
            if (elapsed.compareTo(atMost) > 0 || !sleeper.sleep(POLL)) {
                return null;
            }
            progress.waiting("%s, %d s".formatted(fault, elapsed.toSeconds()));
        }
    }

    /// Whether a write was acknowledged within the last second.
    private boolean acceptsWrites(long begun) {
        long recent = Math.max(begun, time.nanos() - Duration.ofSeconds(1).toNanos());
        return writers.stream()
                .map(ChaosWriter::rows)
                .anyMatch(rows -> !rows.isEmpty() && rows.getLast().doneNanos() > recent);
    }

    /// The DCS still lists a leader for a while after its agent has died, so the agent is probed
    /// too.
    private boolean isHealthy(ClusterSnapshot view) {
        MemberStatus leader = view.leader();
        return leader != null
                && leader.isRunning()
                && view.members().size() == size
                && view.members().stream()
                        .allMatch(m -> view.isLeader(m) || "streaming".equals(m.replicationState()))
                && cluster.reports(List.of(leader)).getFirst().problem() == null;
    }

    /// The total of lost rows so far. Rows that are being written right now are ignored.
    private long lost(ClusterSnapshot view) {
        ChaosEvidence written = evidence();
        MemberStatus leader = view.leader();
        if (leader == null) {
            return lostBefore;
        }
        try (Connection connection = client.connect(address(leader))) {
            return written.lost(ChaosWriter.stored(connection)).size();
        } catch (SQLException e) {
            progress.warning("could not count the rows: " + CtlError.text(e));
            return lostBefore;
        }
    }

    @Override
    public void close() {
        writers.forEach(ChaosWriter::close);
        MemberStatus leader = cluster.snapshot().leader();
        if (leader != null) {
            execute(leader, "DROP TABLE IF EXISTS " + ChaosWriter.TABLE);
        }
    }
}
