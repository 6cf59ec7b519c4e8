package io.tamada.simulator.world;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import io.tamada.simulator.baton.Reply;
import io.tamada.simulator.baton.SimProcess;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One process's connection to the [StoreServer], over the simulated network.
///
/// A call is one request and one response. Either may be lost, so an applied write may time out. A
/// write may also be [applied long after its timeout][LateWrites].
public final class StoreClient implements KeyValueStore {

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true,
                    DcsCapabilities.Expiry.STORE,
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    true,
                    false);

    /// How long a client takes to detect a broken connection.
    private static final long DEAD_AFTER_NANOS = Duration.ofSeconds(13).toNanos();

    private final World world;
    private final Machine machine;
    private final SimProcess process;
    private final StoreServer store;
    private boolean closed;

    public StoreClient(World world, Machine machine, SimProcess process) {
        this.world = world;
        this.machine = machine;
        this.process = process;
        this.store = machine.store();
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    /// @param key the key that the request writes; null for none
    private <T> @Nullable T ask(@Nullable String key, Supplier<T> operation, Deadline by)
            throws InterruptedException {
        Reply<T> reply = new Reply<>(world.scheduler());
        String me = machine.name();
        Runnable request =
                () -> {
                    if (!store.isSilent()) {
                        T result = operation.get();
                        world.network().send(Network.STORE, me, () -> reply.complete(result));
                    }
                };
        world.network().send(me, Network.STORE, () -> world.lateWrites().arrives(me, key, request));
        return reply.await(machine.clock().worldNanosAt(by.atNanos()));
    }

    private WriteResult write(@Nullable String key, Supplier<WriteResult> operation, Deadline by)
            throws InterruptedException {
        WriteResult result = ask(key, operation, by);
        return result == null ? new WriteResult.Unknown("request timed out") : result;
    }

    private SessionResult session(Supplier<SessionResult> operation, Deadline by)
            throws InterruptedException {
        SessionResult result = ask(null, operation, by);
        return result == null ? new SessionResult.Unknown("request timed out") : result;
    }

    @Override
    public Range range(Deadline by) throws InterruptedException {
        Range result = ask(null, () -> new Range.Seen(store.range()), by);
        return result == null ? new Range.Unknown("request timed out") : result;
    }

    @Override
    public WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException {
        return write(key, () -> store.put(key, value, when, session), by);
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by)
            throws InterruptedException {
        return write(key, () -> store.remove(key, when), by);
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by)
            throws InterruptedException {
        return write(key, () -> store.removeOwned(key, session), by);
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        return write(null, () -> store.removeAll(), by);
    }

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        return session(() -> store.openSession(ttl), by);
    }

    @Override
    public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        return session(() -> store.renewSession(session, ownedKey), by);
    }

    /// As with a real DCS, checking the key takes a separate request.
    @Override
    public boolean checksOwnerSeparately() {
        return true;
    }

    /// Sends one message per change. A lost message breaks the connection, which is detected later.
    @Override
    public Subscription watch(WakeUps wakeUps) {
        boolean[] over = {false};
        Consumer<WakeUps.Hint> told =
                hint -> {
                    if (!over[0] && !closed && !process.isDead()) {
                        process.start("watch", () -> wakeUps.wake(hint));
                    }
                };
        store.observe((key, _) -> {
            if (over[0] || closed || process.isDead()) {
                return;
            }
            boolean[] arrived = {false};
            world.network()
                    .send(
                            Network.STORE,
                            machine.name(),
                            () -> {
                                arrived[0] = true;
                                told.accept(KeyPaths.hint(key));
                            });
            world.scheduler()
                    .in(
                            DEAD_AFTER_NANOS,
                            () -> {
                                if (!arrived[0]) {
                                    told.accept(WakeUps.Hint.CONNECTION);
                                }
                            });
        });
        return () -> over[0] = true;
    }

    @Override
    public void close() {
        closed = true;
    }
}
