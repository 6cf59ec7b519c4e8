package io.tamada.simulator.invariant;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Invariant 8: a member promoted after a switchover released the lease has every acknowledged
/// commit, in every replication mode. Without a promotion within `ttl`, the switchover has failed.
///
/// Commits that the old leader already lacked are left to [NoConfirmedCommitLost]. A primary that a
/// pause left without fencing can have acknowledged them after it was replaced.
public final class SwitchoverLosesNothing extends Watching {

    private @Nullable String leader;
    private long untilNanos;
    private final Map<Branch, Long> leftEarlierAt = new HashMap<>();

    public SwitchoverLosesNothing(Judgement judgement) {
        super(judgement);
        world().store()
                .observe((key, value) -> {
                    if (key.equals("leader")) {
                        leaderChanged(value);
                    }
                });
    }

    private void leaderChanged(@Nullable String next) {
        Machine old = leader == null || next != null ? null : world().machine(leader);
        leader = next;
        if (old != null && old.postgres().hasHandedOver()) {
            // If the lease expired, the member key is deleted in the same instant.
            world().scheduler().in(1, () -> released(old));
        }
    }

    private void released(Machine old) {
        ClusterView view = judgement().view();
        if (view.member(old.member()) != null
                && view.failover() != null
                && view.failover().value() instanceof FailoverRequest.Switchover) {
            untilNanos =
                    world().scheduler().nowNanos()
                            + Judgement.settings(view).timings().ttl().toNanos();
            noteEarlierBranches(old.postgres().disk());
        }
    }

    private void noteEarlierBranches(@Nullable DataDirectory data) {
        leftEarlierAt.clear();
        for (Branch other : judgement().acknowledgedBranches()) {
            if (data != null && other != data.branch()) {
                leftEarlierAt.put(other, data.branch().reachInto(other, data.position()));
            }
        }
    }

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        boolean planned =
                world().scheduler().nowNanos() < untilNanos
                        && world().machines().stream().noneMatch(judgement()::isLossAcceptedOn);
        untilNanos = 0;
        String missing = judgement().missingFrom(branch, position, leftEarlierAt);
        if (planned && missing != null) {
            violated(server.machine().name() + " was promoted by a switchover without " + missing);
        }
    }
}
