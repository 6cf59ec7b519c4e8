package io.tamada.simulator.world;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.ArchivePlan;
import io.tamada.pg.archive.ArchivePlan.ArchiveLookup;
import io.tamada.pg.archive.ArchivePlan.ClusterTimelines;
import io.tamada.pg.archive.ArchivePlan.FileDisposition;
import io.tamada.pg.archive.ArchivePlan.Step;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Gives the production [ArchivePlan] its facts, and carries out its steps. It dies with the agent.
public final class ArchiveAgent {

    private static final long PROMOTION_POLL = 50 * PostgresServer.MILLIS;

    /// A bug in the plan, for a mutant.
    public interface Flaw {
        default ArchivePlan.Standby standby(ArchivePlan.Standby facts) {
            return facts;
        }

        default Step request(Step step) {
            return step;
        }

        default Step promotion(Step step) {
            return step;
        }

        default FileDisposition fate(FileDisposition fate) {
            return fate;
        }
    }

    private final World world;
    private final Machine machine;
    private final PostgresServer server;
    private final @Nullable AgentProcess process;
    private final Actions actions;
    private final BooleanSupplier paused;
    private final ArchivePlan plan = new ArchivePlan();
    private Flaw flaw = new Flaw() {};
    private ArchiveNeed need = ArchiveNeed.UNKNOWN;
    private ArchivePlan.@Nullable Promotion promotion;
    private boolean watching;

    ArchiveAgent(World world, Machine machine, Actions actions, BooleanSupplier paused) {
        this.world = world;
        this.machine = machine;
        this.actions = actions;
        this.paused = paused;
        server = machine.postgres();
        process = machine.agent();
    }

    public void plant(Flaw planted) {
        flaw = planted;
    }

    void expect(ArchiveNeed next) {
        need = next;
    }

    void maintain(LocalPostgres seen) {
        Archive archive = world.archive();
        if (archive == null) {
            return;
        }
        if (plan.observe(seen)) {
            watch();
        }
        if (seen.running() != null && server.hasData() && !archive.isSilent()) {
            deliver(archive);
        }
    }

    void launched() {
        plan.launched();
        watch();
    }

    void follows() {
        plan.upstreamChanged();
        watch();
    }

    /// Runs an action on a background thread of the agent.
    private void in(long delayNanos, Runnable action) {
        machine.in(
                delayNanos,
                () -> {
                    if (process == null || process.process().isDead()) {
                        return;
                    }
                    if (process.process().isFrozen()) {
                        in(PostgresServer.SECONDS, action);
                    } else {
                        action.run();
                    }
                });
    }

    private long now() {
        return machine.clock().nanos();
    }

    private void watch() {
        if (!watching && world.archive() != null) {
            watching = true;
            in(0, this::check);
        }
    }

    private void check() {
        DataDirectory data = server.disk();
        if (data == null
                || !data.standbySignal
                || server.phase() == PostgresServer.Phase.DOWN
                || !plan.shouldWatch(!data.upstream.isNone(), now())) {
            watching = false;
            return;
        }
        Recovery.Request request = server.recovery().running();
        if (request != null) {
            var facts =
                    new ArchivePlan.Standby(
                            paused.getAsBoolean(),
                            !data.upstream.isNone(),
                            server.servingUpstream() != null,
                            data.backupLabel,
                            server.phase() == PostgresServer.Phase.PROMOTING);
            var asked =
                    new ArchivePlan.Request(
                            request.process(), request.file(), request.hasCopy(), false);
            perform(request, flaw.request(plan.next(asked, flaw.standby(facts), now())));
        }
        in(plan.interval(now()).toNanos(), this::check);
    }

    /// Called before the server is told to promote.
    void beginPromotion() {
        Archive archive = world.archive();
        if (archive != null) {
            var begun = plan.beginPromotion(need, Duration.ofNanos(archive.latencyNanos()), now());
            begun.promotionRequested(replayed(), now());
            promotion = begun;
            in(PROMOTION_POLL, () -> enforce(begun));
        }
    }

    void endPromotion() {
        promotion = null;
        plan.endPromotion();
    }

    private void enforce(ArchivePlan.Promotion wait) {
        if (!wait.equals(promotion)) {
            return;
        }
        Recovery.Request request = server.recovery().running();
        if (request != null) {
            perform(
                    request,
                    flaw.promotion(
                            wait.isOverdue(now())
                                    ? wait.next(replayed(), now())
                                    : new Step.Wait()));
        }
        in(PROMOTION_POLL, () -> enforce(wait));
    }

    private Lsn replayed() {
        return Lsn.of(server.replay().position());
    }

    private void perform(Recovery.Request request, Step step) {
        switch (step) {
            case Step.Wait _ -> {}
            case Step.GiveUp(String why, boolean isFirst) ->
                    kill(request, Action.GIVE_UP_RESTORE, why, isFirst);
            case Step.PromoteWithout(String why) ->
                    kill(request, Action.PROMOTE_WITHOUT_ARCHIVE, why, true);
        }
    }

    private void kill(Recovery.Request request, Action action, String why, boolean journaled) {
        var _ =
                actions.perform(
                        action,
                        why,
                        () -> {
                            world.note(
                                    machine,
                                    "archive",
                                    () -> "gives up " + request.file() + ": " + why);
                            server.recovery().kill(request);
                            return journaled ? List.of(request.file()) : List.<String>of();
                        });
    }

    private void deliver(Archive archive) {
        Branch own = server.data().branch;
        for (Archive.File file : archive.unarchived(machine)) {
            var course =
                    new ClusterTimelines(
                            own.timeline(),
                            Looks.history(own),
                            world.streaming().segmentBytes(),
                            false);
            FileDisposition fate =
                    flaw.fate(
                            ArchivePlan.disposition(
                                    file.name(), false, course, ArchiveLookup.NOT_ASKED));
            if (fate instanceof FileDisposition.Ask(String name)) {
                ArchiveLookup answer =
                        archive.get(file.systemId(), name) == null
                                ? ArchiveLookup.MISSING
                                : ArchiveLookup.ARCHIVED;
                fate = flaw.fate(ArchivePlan.disposition(file.name(), false, course, answer));
            }
            if (fate instanceof FileDisposition.Deliver) {
                world.note(machine, "archive", () -> "delivers " + file.name());
                archive.put(file);
                machine.oracle().delivered(server, file);
            }
        }
    }
}
