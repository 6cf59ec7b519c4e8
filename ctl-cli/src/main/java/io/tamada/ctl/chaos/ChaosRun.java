package io.tamada.ctl.chaos;

import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.RestReply;
import io.tamada.client.internal.UrlAddress;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.command.SqlClient;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Does faults to a cluster one after the other while clients write to every member, and tells what
/// came of each.
final class ChaosRun implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);

    /// After a fault all have to stream again within this, beside what the lease takes.
    private static final Duration RECOVERY = Duration.ofMinutes(3);

    private static final long IDS_EACH = 1_000_000_000L;

    /// What came of one fault.
    ///
    /// @param gap how long nobody could write
    /// @param lost acknowledged rows that went missing
    /// @param whole after what time one led and all others streamed; null when they never did
    record Result(
            ChaosFault fault,
            String hit,
            String leads,
            Duration gap,
            long lost,
            @Nullable Duration whole) {}

    private final Ctl ctl;
    private final ClusterDcs cluster;
    private final SqlClient client;
    private final TimeSource time;
    private final List<ChaosWriter> writers = new ArrayList<>();
    private final int size;
    private long lostBefore;

    /// Makes the table and begins to write.
    ChaosRun(Ctl ctl, ClusterDcs cluster, SqlClient client) {
        this.ctl = ctl;
        this.cluster = cluster;
        this.client = client;
        this.time = ctl.world().time();
        GroupView view = cluster.look();
        this.size = view.members().size();
        if (!isWhole(view)) {
            throw new CtlError(
                    "The cluster has to be well first: one leads, all others stream; look with 'doctor'");
        }
        onLeader(
                view,
                "DROP TABLE IF EXISTS " + ChaosWriter.TABLE,
                "CREATE TABLE " + ChaosWriter.TABLE + " (id bigint PRIMARY KEY)",
                program("true"));
        for (MemberStatus member : view.members()) {
            writers.add(
                    new ChaosWriter(
                            member.name().value(),
                            client,
                            address(member),
                            time,
                            writers.size() * IDS_EACH));
        }
    }

    Result run(ChaosFault fault) {
        GroupView before = cluster.look();
        MemberStatus leader = before.leader();
        if (leader == null) {
            throw new CtlError("Nobody leads: look with 'doctor'");
        }
        Duration ttl = before.settings().timings().ttl();
        long begun = time.nanos();
        strike(fault, before, leader, ttl);
        Duration effect =
                fault == ChaosFault.FREEZE_AGENT
                        ? ttl.multipliedBy(2)
                        : before.settings().timings().loopWait().multipliedBy(2);
        Duration whole = awaitWhole(fault, begun, effect, ttl.multipliedBy(2).plus(RECOVERY));
        long until = time.nanos();
        GroupView after = cluster.look();
        long lost = lost(after);
        Result result =
                new Result(
                        fault,
                        leader.name().value(),
                        after.leaderName() == null ? "nobody" : after.leaderName().value(),
                        evidence().gap(begun, until),
                        lost - lostBefore,
                        whole);
        lostBefore = lost;
        return result;
    }

    ChaosEvidence evidence() {
        return new ChaosEvidence(writers.stream().map(ChaosWriter::rows).toList());
    }

    // ---- the faults

    private void strike(ChaosFault fault, GroupView view, MemberStatus leader, Duration ttl) {
        String postmaster = "$(head -n 1 postmaster.pid)";
        long agent = fault.needsAgentProcess() ? agentProcess(leader) : 0;
        switch (fault) {
            case SWITCHOVER -> ask(leader, "switchover", Map.of("leader", leader.name().value()));
            case RESTART -> ask(leader, "restart", Map.of());
            case KILL_BACKEND -> order(view, "kill -9 $PPID");
            case KILL_POSTMASTER -> order(view, "kill -9 " + postmaster);
            case KILL_AGENT -> order(view, "kill -9 " + agent);
            case KILL_MEMBER -> order(view, "kill -9 %d %s".formatted(agent, postmaster));
            case FREEZE_AGENT ->
                    // It goes on by itself, whatever becomes of this tool or of PostgreSQL.
                    order(
                            view,
                            "kill -STOP %1$d; setsid sh -c \"sleep %2$d; kill -CONT %1$d\" </dev/null >/dev/null 2>&1 &"
                                    .formatted(agent, ttl.toSeconds() * 2));
        }
    }

    private void ask(MemberStatus leader, String action, Map<String, Object> body) {
        RestReply reply = ctl.api().call(leader, "POST", action, body, COMMAND_TIMEOUT);
        if (!(reply instanceof RestReply.Answered a && a.isSuccess())) {
            ctl.console().complain("Warning: %s: %s".formatted(action, reply.details()));
        }
    }

    private long agentProcess(MemberStatus leader) {
        RestReply reply = ctl.api().get(leader, "live");
        if (reply instanceof RestReply.Answered(int status, String body) && status == 200) {
            try {
                if (Json.parseObject(body).get("pid") instanceof Number pid) {
                    return pid.longValue();
                }
            } catch (JsonException e) {
                // Told below.
            }
        }
        throw new CtlError(
                "The agent of %s does not say which process it is, as members that run Tamada do: %s"
                        .formatted(leader.name(), reply.details()));
    }

    /// Copies no rows: a program that ends without reading them would break the pipe.
    private static String program(String command) {
        return "COPY (SELECT WHERE false) TO PROGRAM '" + command + "'";
    }

    /// The order often takes its own connection down: no answer is to be expected.
    private void order(GroupView view, String command) {
        MemberStatus leader = view.leader();
        if (leader == null) {
            return;
        }
        try (Connection connection = client.connect(address(leader));
                Statement statement = connection.createStatement()) {
            statement.execute(program(command));
        } catch (SQLException e) {
            // As it should be.
        }
    }

    private void onLeader(GroupView view, String... orders) {
        MemberStatus leader = view.leader();
        if (leader == null) {
            throw new CtlError("This cluster has no leader");
        }
        try (Connection connection = client.connect(address(leader));
                Statement statement = connection.createStatement()) {
            for (String order : orders) {
                statement.execute(order);
            }
        } catch (SQLException e) {
            throw new CtlError(
                    "%s: a superuser is needed: %s; see --username and --password"
                            .formatted(
                                    leader.name(),
                                    String.valueOf(e.getMessage()).lines().findFirst().orElse("")));
        }
    }

    private static UrlAddress address(MemberStatus member) {
        UrlAddress address = UrlAddress.of(member.connUrl());
        if (address == null) {
            throw new CtlError(member.name() + " does not say where its PostgreSQL listens");
        }
        return address;
    }

    // ---- what comes of them

    private @Nullable Duration awaitWhole(
            ChaosFault fault, long begun, Duration effect, Duration atMost) {
        while (true) {
            Duration elapsed = Duration.ofNanos(time.nanos() - begun);
            if (elapsed.compareTo(effect) > 0 && isWhole(cluster.look()) && isWritten(begun)) {
                return elapsed;
            }
            if (elapsed.compareTo(atMost) > 0 || !ctl.world().pauses().pause(POLL)) {
                return null;
            }
            ctl.console().progress("%s, %d s".formatted(fault, elapsed.toSeconds()));
        }
    }

    /// Somebody wrote within the last second.
    private boolean isWritten(long begun) {
        long recent = Math.max(begun, time.nanos() - Duration.ofSeconds(1).toNanos());
        return writers.stream()
                .map(ChaosWriter::rows)
                .anyMatch(rows -> !rows.isEmpty() && rows.getLast().doneNanos() > recent);
    }

    /// The store shows a leader for a while that has lost its agent: only the agent itself can
    /// tell.
    private boolean isWhole(GroupView view) {
        MemberStatus leader = view.leader();
        return leader != null
                && leader.isRunning()
                && (size == 0 || view.members().size() == size)
                && view.members().stream()
                        .allMatch(m -> view.isLeader(m) || "streaming".equals(m.replicationState()))
                && ctl.api().get(leader, null) instanceof RestReply.Answered;
    }

    /// Of all rows so far; those that are written right now may not be there yet, and don't count.
    private long lost(GroupView view) {
        ChaosEvidence written = evidence();
        MemberStatus leader = view.leader();
        if (leader == null) {
            return lostBefore;
        }
        Set<Long> there = new HashSet<>();
        try (Connection connection = client.connect(address(leader));
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM " + ChaosWriter.TABLE)) {
            while (rows.next()) {
                there.add(rows.getLong(1));
            }
        } catch (SQLException e) {
            ctl.console().complain("Warning: the rows can't be counted: " + e.getMessage());
            return lostBefore;
        }
        return written.lost(there);
    }

    @Override
    public void close() {
        writers.forEach(ChaosWriter::close);
        GroupView view = cluster.look();
        if (view.leader() != null) {
            onLeader(view, "DROP TABLE IF EXISTS " + ChaosWriter.TABLE);
        }
    }
}
