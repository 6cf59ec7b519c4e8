package io.tamada.ha;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.runtime.Engine;
import io.tamada.ha.runtime.World;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A member of a cluster: keeps its PostgreSQL where it belongs.
///
/// This is the low-level API; `TamadaNode` of `tamada-node` builds a complete, fenced member.
///
/// Made by [#builder()]. Owns the store, the PostgreSQL control, the peer client and the watchdog
/// it was given, and closes them when it has ended.
public final class HaAgent implements HaNode, AutoCloseable {

    private final World world;
    private final Engine engine;

    HaAgent(World world, MemberSettings member, String software) {
        this.world = world;
        this.engine = new Engine(world, member, software);
    }

    public static HaAgentBuilder builder() {
        return new HaAgentBuilder();
    }

    /// Starts the engine's threads and returns at once. Calling it twice is a bug.
    public void start() {
        engine.start();
    }

    /// Asks the agent to end as on SIGTERM: PostgreSQL is stopped cleanly and the lease given back,
    /// unless the cluster is paused. Returns at once; see [#ended()].
    public void stop() {
        engine.leave();
    }

    /// Completes with the exit code when the engine has ended, on its own or because it was asked
    /// to: 0 after [#stop()], 4 after errors of the engine's own, 1 when a new start would change
    /// nothing. Everything is closed by then, and nothing is written to the store any more.
    public CompletionStage<Integer> ended() {
        return engine.ended();
    }

    /// Uses other local settings from now on: tags, addresses, what may be removed. PostgreSQL's
    /// configuration is written again.
    public void reload(MemberSettings member) {
        engine.reload(member);
    }

    /// Ends without touching PostgreSQL or the store: as if the process had been killed. A primary
    /// then keeps accepting writes unless a watchdog stops it.
    ///
    /// After [#stop()] it instead waits until PostgreSQL has stopped and the lease is released, for
    /// at most ten minutes.
    @Override
    public void close() {
        engine.close();
    }

    @Override
    public boolean isFenced() {
        return world.watchdog().isFencing();
    }

    @Override
    public HaStatus status() {
        return engine.status();
    }

    @Override
    public HaStatus freshStatus(Duration atMost) throws InterruptedException {
        return engine.freshStatus(atMost);
    }

    @Override
    public CompletionStage<OperatorRequest.Outcome> request(OperatorRequest request) {
        return engine.request(request);
    }

    @Override
    public FailsafeReply failsafe(PeerClient.FailsafePing ping) {
        HaStatus status = status();
        return switch (status.settings().failsafe()) {
            case OFF -> new FailsafeReply.Off();
            case ALL, QUORUM -> {
                // Who holds the lease may be a standby on its way to promotion: it must not consent
                // to another.
                if (status.postgres() instanceof LocalPostgres.Primary
                        || status.isLeaderAt(world.time().nanos())) {
                    yield new FailsafeReply.Leading();
                }
                Duration lasts = ping.lasts();
                yield reply(
                        status,
                        engine.promise(
                                ping, lasts == null ? status.settings().timings().ttl() : lasts));
            }
        };
    }

    /// What the list in the store demands, not what the configuration says: a vote is due while
    /// anybody goes by it.
    @Override
    public FailsafeReply vote(PeerClient.Candidacy candidacy) {
        HaStatus status = status();
        return status.isLeaderAt(world.time().nanos())
                ? new FailsafeReply.Leading()
                : reply(status, engine.vote(candidacy));
    }

    private static FailsafeReply reply(HaStatus status, @Nullable String bound) {
        return bound == null
                ? new FailsafeReply.Accepted(position(status.postgres()))
                : new FailsafeReply.Bound(bound);
    }

    private static @Nullable Lsn position(LocalPostgres postgres) {
        return postgres instanceof LocalPostgres.Standby s ? s.position() : null;
    }

    @Override
    public void wake(WakeReason reason) {
        world.mailbox().post(reason);
    }

    @Override
    public List<JournalEntry> journal(int most) {
        return engine.journal(most);
    }

    @Override
    public List<RecordedDecision> recorded(int most) {
        return engine.recorded(most);
    }

    @Override
    public Subscription listen(HaListener listener) {
        return engine.listen(listener);
    }

    @Override
    public DistributedConfigStore store() {
        return world.store();
    }

    @Override
    public PeerClient peers() {
        return world.peers();
    }

    @Override
    public TimeSource time() {
        return world.time();
    }
}
