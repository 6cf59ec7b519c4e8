package io.tamada.simulator.world;

import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.task.StopPlan;
import io.tamada.pg.task.StopPlan.Step;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Carries out the product's [StopPlan] on the simulated server.
public final class Shutdowns {

    /// The default of `pg_ctl_timeout`.
    private static final Duration STALL_LIMIT = StopPlan.stallLimit(Duration.ofSeconds(60));

    private final World world;
    private final PostgresServer server;
    private final Actions actions;
    private BiFunction<StopPlan, StopPlan.Facts, List<Step>> decide = StopPlan::next;

    Shutdowns(World world, PostgresServer server, Actions actions) {
        this.world = world;
        this.server = server;
        this.actions = actions;
    }

    /// Replaces the plan's decision, for a mutant.
    public void plant(BiFunction<StopPlan, StopPlan.Facts, List<Step>> faulty) {
        decide = faulty;
    }

    void run(Mode mode, @Nullable Duration timeout, boolean toAnotherSite)
            throws InterruptedException {
        StopPlan plan = new StopPlan(timeout, STALL_LIMIT, toAnotherSite);
        if (mode == Mode.FAST) {
            fast(plan);
        } else {
            server.stopImmediately();
        }
        if (!exits(plan.killAfter())) {
            perform(Action.KILL_SERVER, "it has not stopped", server::crash);
        }
    }

    private void fast(StopPlan plan) throws InterruptedException {
        server.stopFast();
        long start = now();
        long last = start;
        long progress = start;
        boolean escalated = false;
        while (!escalated && !exits(plan.nextCheckIn(since(start)))) {
            progress = server.worksOnShutdown() ? now() : progress;
            List<Replication> senders = List.copyOf(server.followers());
            Long checkpoint = server.shutdownCheckpointNanos();
            StopPlan.Facts facts =
                    new StopPlan.Facts(
                            since(start),
                            since(last),
                            since(progress),
                            checkpoint == null ? null : since(checkpoint),
                            false,
                            false,
                            IntStream.range(0, senders.size())
                                    .mapToObj(i ->
                                            new StopPlan.Sender(i, null, senders.get(i).isUnread()))
                                    .toList());
            last = now();
            for (Step step : decide.apply(plan, facts)) {
                escalated |= step instanceof Step.Escalate;
                perform(step, senders);
            }
        }
    }

    private void perform(Step step, List<Replication> senders) {
        switch (step) {
            case Step.EndSenders(var chosen, String why) ->
                    perform(
                            Action.END_BLOCKING_SENDERS,
                            why,
                            () ->
                                    chosen.forEach(
                                            one -> server.endSender(senders.get((int) one.pid()))));
            case Step.Escalate(String why) ->
                    perform(Action.ESCALATE_SHUTDOWN, why, server::stopImmediately);
            case Step.EndArchiver _ ->
                    throw new AssertionError("the model's shutdown has no archiver");
        }
    }

    private void perform(Action action, String why, Runnable effect) {
        var _ =
                actions.perform(
                        action,
                        why,
                        () -> {
                            effect.run();
                            return List.of(server.machine().name());
                        });
    }

    private boolean exits(Duration within) throws InterruptedException {
        long end = now() + within.toNanos();
        while (server.phase() != Phase.DOWN && now() < end) {
            server.nextChange().await(end);
        }
        return server.phase() == Phase.DOWN;
    }

    private long now() {
        return world.scheduler().nowNanos();
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(now() - nanos);
    }
}
