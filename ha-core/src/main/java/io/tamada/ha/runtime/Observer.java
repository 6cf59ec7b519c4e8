package io.tamada.ha.runtime;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Heartbeat;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Looks once per turn: one read of the store, one look at PostgreSQL, again only after something
/// was done to them.
///
/// A turn that only time has brought about begins with what the store has told anyway, if it tells
/// of changes. That is good enough to leave everything as it is, and for little else: before
/// anything is done that others rely on, the store is [asked][#confirm()].
final class Observer {

    private final World world;
    private final Deadlines deadlines;
    private final TaskSlot tasks;
    private final Requests requests;
    private final Pledges pledges;

    private volatile MemberSettings me;
    private volatile boolean leaving;

    private boolean confirmed;
    private volatile long consentUntilNanos;
    private volatile long graceUntilNanos;
    private volatile @Nullable Heartbeat heartbeat;

    private ConfigDocument ownConfig;
    private volatile ClusterSettings settings;
    private StoreAnswer store = new StoreAnswer.Silent("not read yet");
    private boolean postgresStale = true;
    private volatile LocalPostgres postgres = new LocalPostgres.NoData("not looked at yet");
    private @Nullable ClusterView lastView;
    private long lastViewNanos;
    private @Nullable Instant lastViewWall;

    Observer(World world, MemberSettings me, TaskSlot tasks, Requests requests, Pledges pledges) {
        this.world = world;
        this.me = me;
        this.tasks = tasks;
        this.requests = requests;
        this.pledges = pledges;
        this.deadlines = new Deadlines(world.time(), this::edgeNanos);
        this.ownConfig = world.ownConfig();
        this.settings = ClusterSettings.of(ownConfig);
    }

    /// Begins a turn.
    ///
    /// @param routine nothing has happened, it was merely time for another look
    void newTurn(boolean routine) throws InterruptedException {
        postgresStale = true;
        // A watch does not show a DCS that hangs, and consent has to be asked for early.
        boolean mayNeedConsent =
                settings.failsafe() != FailsafeMode.OFF && world.keeper().current() != null;
        read(!routine || mayNeedConsent);
    }

    /// Makes sure that what is known of the store is of this turn.
    ///
    /// @return false when it was already; else there is to be a new look
    boolean confirm() throws InterruptedException {
        if (confirmed) {
            return false;
        }
        read(true);
        return true;
    }

    private void read(boolean anew) throws InterruptedException {
        confirmed = anew;
        Deadline by = deadlines.store(settings);
        long asked = world.time().nanos();
        switch (anew ? world.store().read(by) : world.store().readRecent(by)) {
            case ReadResult.Seen(ClusterView view) -> {
                store = new StoreAnswer.Seen(view);
                seen(view, asked);
            }
            case ReadResult.Unknown(String problem) -> storeIsSilent(problem);
        }
    }

    /// It was asked in vain: to ask once more in this turn would only put off what has to be done.
    void storeIsSilent(String problem) {
        store = new StoreAnswer.Silent(problem);
        confirmed = true;
    }

    private void seen(ClusterView view, long asked) {
        lastView = view;
        lastViewNanos = asked;
        lastViewWall = world.time().wall();
        if (view.config() != null && !view.config().value().equals(ownConfig)) {
            ownConfig = view.config().value();
            settings = ClusterSettings.of(ownConfig);
            world.keeper().useTtl(settings.timings().ttl());
        }
    }

    Observation look(Memory memory, Evidence evidence) throws InterruptedException {
        // The task first: what it has done is there when the server is looked at after its end.
        TaskView task = tasks.view();
        if (postgresStale || task instanceof TaskView.Ended) {
            postgres = world.postgres().look(deadlines.look(settings));
            postgresStale = false;
        }
        // Before the promises are looked at: one that is missing here counts as later.
        long now = world.time().nanos();
        forgetWhatIsOld(now);
        return new Observation(
                me,
                settings,
                ownConfig,
                store,
                world.store().capabilities(),
                postgres,
                world.keeper().current(),
                world.keeper().wasRefused(),
                task,
                requests.pending(),
                world.watchdog().isHealthy(),
                world.postgres().storageFault(),
                world.postgres().missingWal(),
                world.postgres().dataFacts(),
                world.postgres().health(),
                pledges.toAnother(),
                leaving,
                evidence,
                memory,
                now,
                world.time().wall());
    }

    /// This machine may have stood still since it read the store. After a ttl another may have led,
    /// and be gone: the key that it sees free, or its own, would tell nothing.
    private void forgetWhatIsOld(long now) {
        if (store instanceof StoreAnswer.Seen
                && now - lastViewNanos > settings.timings().ttl().toNanos()) {
            store = new StoreAnswer.Silent("what it said is older than a lease lasts");
        }
    }

    /// Something was done to PostgreSQL: the next look is a new one.
    void postgresChanged() {
        postgresStale = true;
    }

    /// A write of our own was applied.
    void updateView(UnaryOperator<ClusterView> change) {
        if (store instanceof StoreAnswer.Seen(ClusterView view)) {
            ClusterView next = change.apply(view);
            store = new StoreAnswer.Seen(next);
            seen(next, lastViewNanos);
        }
    }

    /// Takes over what other threads need of the policy's memory.
    void remember(Memory memory) {
        consentUntilNanos = memory.consentUntilNanos();
        graceUntilNanos = memory.graceUntilNanos();
        heartbeat = memory.heartbeat();
    }

    /// The others wait until then if the leader key vanishes; 0 for never.
    long graceUntilNanos() {
        return graceUntilNanos;
    }

    /// Whether a change of a member key may be the leader's next renewal, which has to be timed.
    boolean expectsHeartbeat(long now) {
        Heartbeat last = heartbeat;
        return last != null && now - last.nextNanos() >= 0;
    }

    long consentUntilNanos() {
        return consentUntilNanos;
    }

    /// Until when this member leads: by its lease, or by the others' consent where that lasts
    /// longer; null when it has neither.
    @Nullable Long edgeNanos() {
        HeldLease lease = world.keeper().current();
        long consent = consentUntilNanos;
        if (lease == null) {
            long until = consent != 0 ? consent : graceUntilNanos;
            return until == 0 ? null : Long.valueOf(until);
        }
        return edgeNanos(lease, consent);
    }

    /// @param consentUntilNanos 0 for never
    static long edgeNanos(HeldLease lease, long consentUntilNanos) {
        return consentUntilNanos != 0 && consentUntilNanos - lease.edgeNanos() > 0
                ? consentUntilNanos
                : lease.edgeNanos();
    }

    void use(MemberSettings value) {
        me = value;
    }

    MemberSettings me() {
        return me;
    }

    void leave() {
        leaving = true;
    }

    boolean isLeaving() {
        return leaving;
    }

    Deadlines deadlines() {
        return deadlines;
    }

    ClusterSettings settings() {
        return settings;
    }

    ConfigDocument config() {
        return ownConfig;
    }

    StoreAnswer store() {
        return store;
    }

    LocalPostgres postgres() {
        return postgres;
    }

    @Nullable ClusterView lastView() {
        return lastView;
    }

    long lastViewNanos() {
        return lastViewNanos;
    }

    @Nullable Instant lastViewWall() {
        return lastViewWall;
    }

    TaskView task() {
        return tasks.view();
    }

    /// PostgreSQL accepts writes, or a task makes it do so: as far as is known at this moment, in
    /// the middle of a turn as well. For any thread.
    boolean mayAcceptWrites() {
        // The task first: when its end has been taken note of, the server was looked at since.
        PostgresTask task =
                switch (tasks.view()) {
                    case TaskView.Idle() -> null;
                    case TaskView.Running(PostgresTask running, _, _) -> running;
                    case TaskView.Ended(PostgresTask ended, _) -> ended;
                };
        return task instanceof PostgresTask.StartPrimary
                || task instanceof PostgresTask.Promote
                || postgres.mayAcceptWrites();
    }
}
