package io.tamada.node.upgrade;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaAgentBuilder;
import io.tamada.ha.HaEvent;
import io.tamada.ha.HaListener;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.upgrade.LocalState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Holds the current engine, or the stand-in and the lease that take its place. Only the driver's
/// thread changes it.
final class EngineSlot {

    private final MemberParts parts;
    private final Runnable wakeUp;
    private final List<HaListener> listeners = new CopyOnWriteArrayList<>();
    private volatile MemberSettings member;

    /// The running engine, or the last one, whose journal is still served.
    private volatile HaAgent engine;

    private volatile @Nullable Suspension suspension;

    /// What replaces the engine.
    record Suspension(StandIn standIn, UpgradeLease lease, Subscription watch) {}

    /// @param wakeUp called when the record or the engine's life changes
    EngineSlot(MemberParts parts, Runnable wakeUp) {
        this.parts = parts;
        this.wakeUp = wakeUp;
        engine = build();
        member = engine.status().member();
    }

    private HaAgent build() {
        HaAgentBuilder builder =
                parts.engines().builder(parts.server().manager(), parts.server().settings());
        Lent.Store store = new Lent.Store(parts.store(), parts.name(), parts.disk(), wakeUp);
        HaAgent built =
                builder.store(store)
                        .peers(new Lent.Peers(parts.peers(), store))
                        .watchdog(new Lent.Guard(parts.watchdog()))
                        .build();
        Subscription _ = built.listen(this::emit);
        var _ = built.ended().thenRun(wakeUp);
        return built;
    }

    void emit(HaEvent event) {
        listeners.forEach(listener -> listener.on(event));
    }

    Subscription listen(HaListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    HaAgent engine() {
        return engine;
    }

    /// Returns null while the engine runs.
    @Nullable Suspension suspension() {
        return suspension;
    }

    MemberSettings member() {
        return member;
    }

    void reload(MemberSettings changed) {
        member = changed;
        engine.reload(changed);
    }

    HaStatus status() {
        Suspension now = suspension;
        return now == null ? engine.status() : now.standIn().status();
    }

    /// Terminates the engine. The server, the leader key and the lease guard stay as they are.
    void suspend(WakeUps wakeUps) throws InterruptedException {
        engine.close();
        int _ = awaitEnd();
        HaStatus last = engine.status();
        Long expiry =
                last.leaseEdgeNanos() != null
                        ? last.leaseEdgeNanos()
                        : parts.watchdog().inheritedUntilNanos();
        UpgradeLease lease =
                new UpgradeLease(
                        parts.store(),
                        parts.watchdog(),
                        parts.time(),
                        last.settings().timings(),
                        expiry,
                        this::fence);
        if (parts.disk().server() == LocalState.Server.PRIMARY) {
            lease.serverIs(LocalState.Server.PRIMARY);
        }
        lease.start();
        suspension = new Suspension(new StandIn(parts, last), lease, parts.store().watch(wakeUps));
    }

    private void fence() {
        if (parts.disk().server() != LocalState.Server.STOPPED) {
            boolean _ =
                    parts.server()
                            .manager()
                            .fence(Deadline.after(parts.time(), LeaseMargins.GUARD));
        }
    }

    /// Waits for the engine to terminate, and returns its exit code.
    int awaitEnd() throws InterruptedException {
        try {
            return engine.ended().toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /// Starts a new engine. It takes over the leader key and the server as after a restart of the
    /// agent.
    void resume() {
        HaAgent next = build();
        endSuspension();
        engine = next;
        suspension = null;
        next.start();
    }

    void endSuspension() {
        Suspension now = suspension;
        if (now != null) {
            now.watch().close();
            now.lease().close();
        }
    }
}
