package io.tamada.simulator.invariant;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.Obstruction;
import io.tamada.simulator.world.PostgresServer;
import java.util.HashMap;
import java.util.Map;

/// Invariant 10: a member that neither runs as the primary nor streams runs a task, gets WAL from
/// the archive, or raises an alarm. A postmaster that hangs or never finishes its shutdown is
/// terminated. A promotion begins a new wait, because each failover has its own time.
public final class WaitsEnd extends Watching {

    private static final long SECOND = 1_000_000_000L;
    private static final long EVERY = 5 * SECOND;
    private static final long SILENCE_MAX = 120 * SECOND;

    /// Extra time to stop a server, and for an engine delayed by a slow network.
    private static final long SLACK = 60 * SECOND;

    private final Map<Machine, Watch> watches = new HashMap<>();

    /// Since when this agent has waited without an alarm, and since when its server has been stuck.
    private record Watch(
            AgentProcess agent, long position, int timeline, long silentSince, long stuckSince) {}

    public WaitsEnd(Judgement judgement) {
        super(judgement);
        world().scheduler().in(EVERY, this::look);
    }

    private void look() {
        world().machines().forEach(this::look);
        world().scheduler().in(EVERY, this::look);
    }

    private void look(Machine machine) {
        AgentProcess agent = machine.agent();
        HaNode node = agent == null ? null : agent.node();
        Watch before = watches.remove(machine);
        if (agent == null
                || node == null
                || agent.process().isFrozen()
                || node.status().settings().paused()) {
            return;
        }
        HaStatus status = node.status();
        long now = world().scheduler().nowNanos();
        DataDirectory data = machine.postgres().disk();
        long position = data == null ? 0 : data.position();
        int timeline = newestTimeline();
        Watch last =
                before != null && before.agent().equals(agent)
                        ? before
                        : new Watch(agent, position, timeline, now, now);
        Watch watch =
                new Watch(
                        agent,
                        position,
                        timeline,
                        waitsSilently(status)
                                        && position <= last.position()
                                        && timeline <= last.timeline()
                                ? last.silentSince()
                                : now,
                        isStuck(machine.postgres(), status) ? last.stuckSince() : now);
        if (now - watch.silentSince() > SILENCE_MAX) {
            violated(machine.name() + " waits without an alarm: " + status.decision());
        } else if (now - watch.stuckSince()
                > status.settings()
                                .primaryStartTimeout()
                                .plus(status.settings().timings().ttl())
                                .toNanos()
                        + SLACK) {
            violated(machine.name() + " has not terminated its stuck server: " + status.decision());
        } else {
            watches.put(machine, watch);
        }
    }

    private int newestTimeline() {
        return world().machines().stream()
                .map(machine -> machine.postgres().disk())
                .mapToInt(data -> data == null ? 0 : data.branch().timeline())
                .max()
                .orElse(0);
    }

    private static boolean waitsSilently(HaStatus status) {
        boolean well =
                status.postgres() instanceof LocalPostgres.Primary
                        || (status.postgres() instanceof LocalPostgres.Standby s
                                && s.isStreaming());
        return !well
                && (status.task() == null
                        || (Rule.MAJOR_UPGRADE.label().equals(status.rule())
                                && String.valueOf(status.taskDetail()).startsWith("waiting")
                                && !awaitsUpgradingLeader(status)))
                && status.alarm() == null
                && status.view() != null;
    }

    /// The leader is watched too, and must raise the alarm if it stalls.
    private static boolean awaitsUpgradingLeader(HaStatus status) {
        return status.view() != null
                && !status.view().isLeaderless()
                && String.valueOf(status.taskDetail())
                        .matches("waiting for the (leader|new primary)");
    }

    private static boolean isStuck(PostgresServer server, HaStatus status) {
        return status.storeReachable()
                && ((status.task() == null && server.has(Obstruction.POSTMASTER_HANGS))
                        || server.phase() == PostgresServer.Phase.STOPPING);
    }
}
