package io.tamada.simulator.invariant;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.SyncState;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.PostgresServer;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Invariant 2: while synchronous replication is active, a promoted member has every acknowledged
/// commit. Invariant 3: in asynchronous mode, no member is promoted with more than the allowed lag.
///
/// Synchronous replication is active while it is configured and `/sync` shows it, as written by the
/// leader whose commits are checked. A member that claims the key before its promotion has not made
/// any commit wait yet. Only an operator may accept a loss, by requesting a failover or by
/// disabling the mode while there is no leader.
public final class NoConfirmedCommitLost extends Watching {

    private final Samples samples = new Samples();
    private SyncState state = SyncState.EMPTY;
    private SyncState beforeLeaderChanged = SyncState.EMPTY;
    private boolean acknowledgedSince;

    public NoConfirmedCommitLost(Judgement judgement) {
        super(judgement);
        world().store().observe(this::storeChanged);
    }

    private void storeChanged(String key, @Nullable String value) {
        if (key.equals("sync")) {
            SyncState next = judgement().view().sync().value();
            if (!Objects.equals(next.leader(), state.leader())) {
                beforeLeaderChanged = state;
                acknowledgedSince = false;
            }
            state = next;
        }
    }

    private boolean isActive(ClusterView view) {
        return Judgement.settings(view).replication().isSynchronous()
                && !world().hasLocalCommits()
                && state.isActive()
                && (acknowledgedSince || beforeLeaderChanged.isActive());
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        acknowledgedSince = true;
        judgement().acknowledged(branch, position);
        samples.add(world().scheduler().nowNanos(), branch, position);
    }

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        judgement().countFailover();
        judge(server, branch, position, "was promoted");
        // Each leader has its own time to publish a position.
        samples.clear();
    }

    /// A server that starts as a primary without a promotion must have every commit too.
    @Override
    public void becameWritable(PostgresServer server) {
        var data = server.disk();
        if (data != null) {
            judge(server, data.branch(), data.position(), "became writable");
        }
    }

    private void judge(PostgresServer server, Branch branch, long position, String how) {
        String missing = judgement().missingFrom(branch, position);
        if (missing != null && !judgement().isLossAcceptedOn(server.machine())) {
            ClusterView view = judgement().view();
            if (isActive(view)) {
                violated(
                        server.machine().name()
                                + " "
                                + how
                                + " without "
                                + missing
                                + "; /sync is "
                                + view.sync().value());
            } else {
                withinBound(server, branch, position, view);
            }
        }
        judgement().writeOff(branch, position);
    }

    private void withinBound(
            PostgresServer server, Branch branch, long position, ClusterView view) {
        ClusterSettings settings = Judgement.settings(view);
        long allowed = settings.maximumLagOnFailover();
        long behind = view.status().optime().value() - position;
        if (behind > allowed) {
            lost(
                    server,
                    behind
                            + " bytes behind the last published position; "
                            + allowed
                            + " are allowed");
            return;
        }
        // The published position may be stale, but by no more than a leader can be unreachable
        // without losing the lease.
        HaTimings timings = settings.timings();
        Duration stale = timings.ttl().plus(timings.loopWait().multipliedBy(2)).plusSeconds(10);
        Samples.Sample known = samples.before(stale.toNanos());
        if (known != null && settings.failsafe() == FailsafeMode.OFF) {
            long missing =
                    known.position()
                            - Math.max(
                                    branch.reachInto(known.branch(), position),
                                    known.branch().forkAt());
            if (missing > allowed) {
                lost(
                        server,
                        missing
                                + " bytes behind the position acknowledged "
                                + stale.toSeconds()
                                + " s before the last commit; "
                                + allowed
                                + " are allowed");
            }
        }
    }

    private void lost(PostgresServer server, String how) {
        judgement().violated("AsyncLossBound", server.machine().name() + " was promoted " + how);
    }
}
