package io.tamada.simulator.world;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.replication.CommitRelease;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.util.function.Supplier;

/// Runs the production plan for waiting commits on the simulated server, while its agent lives.
final class CommitPort {

    private static final int MESSAGE_BYTES = 64;

    /// A session has the new names after this time.
    private static final long RELOAD = 6 * PostgresServer.MILLIS;

    private static final long RETRY = 2 * PostgresServer.SECONDS;

    private final Machine machine;
    private final PostgresServer server;
    private final Actions actions;
    private final Supplier<ReplicationPlans> plans;
    private boolean hadNone;

    /// Counts the releases. Each ends the one before it.
    private long started;

    CommitPort(Machine machine, Actions actions, Supplier<ReplicationPlans> plans) {
        this.machine = machine;
        this.server = machine.postgres();
        this.actions = actions;
        this.plans = plans;
    }

    void setSynchronousStandbys(String value) {
        boolean others = !value.isEmpty() && !value.equals(server.configuredStandbys());
        server.setSynchronousStandbys(value);
        if (others && server.phase() == Phase.PRIMARY) {
            machine.in(RELOAD, () -> server.writeUncommitted(MESSAGE_BYTES));
            start();
        }
    }

    void maintain(LocalPostgres seen) {
        if (seen.running() != null) {
            boolean none =
                    seen instanceof LocalPostgres.Primary && server.configuredStandbys().isEmpty();
            if (none && !hadNone) {
                start();
            }
            hadNone = none;
        }
    }

    private void start() {
        AgentProcess agent = machine.agent();
        if (agent != null) {
            new Release(agent, ++started).lookIn(CommitRelease.FIRST_PAUSE.toNanos());
        }
    }

    private final class Release {
        private final AgentProcess agent;
        private final long number;
        private int writes;

        Release(AgentProcess agent, long number) {
            this.agent = agent;
            this.number = number;
        }

        void lookIn(long nanos) {
            machine.in(nanos, this::look);
        }

        private void look() {
            if (number != started || agent.process().isDead()) {
                return;
            }
            if (agent.process().isFrozen() || server.isHung() || server.locksAgentOut()) {
                lookIn(RETRY);
                return;
            }
            CommitRelease.Facts facts =
                    new CommitRelease.Facts(
                            server.phase() == Phase.PRIMARY,
                            !server.syncNames().isNobody(),
                            !server.isCheckpointerBehind(),
                            server.commitsWait());
            CommitRelease step = plans.get().commits(facts, writes);
            switch (step) {
                case DONE -> {
                    return;
                }
                case WRITE_WAL -> {
                    writes++;
                    server.writeUncommitted(MESSAGE_BYTES);
                }
                case CANCEL_WAITS ->
                        actions.perform(
                                Action.CANCEL_COMMIT_WAITS, "simulated", server::cancelWaits);
            }
            lookIn(step.pause(writes).toNanos());
        }
    }
}
