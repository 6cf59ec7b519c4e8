package io.tamada.simulator.world;

import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.task.BlockerPlan;
import io.tamada.pg.task.BlockerPlan.Step;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Carries out the product's [BlockerPlan] on the sessions of a simulated standby.
public final class Blockers {

    private final World world;
    private final PostgresServer server;
    private final Actions actions;
    private BiFunction<BlockerPlan, BlockerPlan.Facts, Step> decide = BlockerPlan::next;
    private @Nullable BlockerPlan plan;
    private boolean running;

    Blockers(World world, PostgresServer server, Actions actions) {
        this.world = world;
        this.server = server;
        this.actions = actions;
    }

    /// Replaces the plan's decision, for a mutant.
    public void plant(BiFunction<BlockerPlan, BlockerPlan.Facts, Step> faulty) {
        decide = faulty;
    }

    /// Takes steps in the background, while replay waits and this agent lives.
    void endAfter(Duration delay) {
        if (!running && server.replay().hasConflict()) {
            running = true;
            stepAfter(delay, server.machine().agent());
        }
    }

    private void stepAfter(Duration delay, @Nullable AgentProcess agent) {
        server.machine()
                .in(
                        delay.toNanos(),
                        () -> {
                            running =
                                    agent != null
                                            && !agent.process().isDead()
                                            && server.waitsForQuery();
                            if (running) {
                                step();
                                stepAfter(BlockerPlan.INTERVAL, agent);
                            }
                        });
    }

    private void step() {
        long now = world.scheduler().nowNanos();
        BlockerPlan current = BlockerPlan.at(Long.toString(server.replay().position()), plan, now);
        Step step =
                decide.apply(
                        current, new BlockerPlan.Facts(!server.replay().isPinned(), true, now));
        List<String> ended =
                actions.perform(
                        Action.END_REPLAY_BLOCKERS,
                        "replay waits",
                        () ->
                                switch (step) {
                                    case Step.Wait() -> List.of();
                                    case Step.EndIdentified() -> server.endSessions(0, true);
                                    case Step.EndOldest(long count) ->
                                            server.endSessions(count, false);
                                });
        plan = ended.isEmpty() ? current : current.after(step, now);
    }
}
