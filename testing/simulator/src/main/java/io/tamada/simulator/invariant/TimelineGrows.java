package io.tamada.simulator.invariant;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.PostgresServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Invariant 4: a leader continues the cluster's history. It has no WAL outside the last
/// acknowledged history, and no standby streams from a different history.
///
/// A leader that lost the DCS right after its promotion has written on a timeline that no other
/// member could follow. The next leader may abandon it, and [NoConfirmedCommitLost] checks the
/// loss.

public final class TimelineGrows extends Watching {

    private final Map<String, Branch> unknownAtElection = new HashMap<>();
    private @Nullable Branch history;
    private @Nullable Branch forgiven;
    private long begunNanos;
    private long lastNanos;

    public TimelineGrows(Judgement judgement) {
        super(judgement);
        world().store().observe(this::changed);
    }

    /// What counts is what the DCS had at the election: the history may arrive after it.
    private void changed(String key, @Nullable String holder) {
        Branch known = history;
        if (key.equals("leader") && holder != null && known != null && couldNotBeKnown(known)) {
            unknownAtElection.put(holder, known);
        }
    }

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        Branch known = history;
        if (known != null
                && (couldNotBeKnown(known)
                        || unknownAtElection.get(server.machine().member().value()) == known
                        || judgement().isSuccessor(server.machine()))) {
            forgiven = known;
        }
        if (known != null
                && !known.contains(known.end(), branch, position)
                && branch.reachInto(known, position) < known.acknowledgedUpTo()
                && known != forgiven
                && !judgement().isLossAcceptedOn(server.machine())) {
            violated(
                    server.machine().name()
                            + " was promoted at "
                            + position
                            + " on "
                            + branch
                            + ", which is not part of the cluster's history, "
                            + known);
        }
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        long now = world().scheduler().nowNanos();
        if (branch == history) {
            lastNanos = now;
            return;
        }
        Branch known = history;
        if (known != null && known.lineage().contains(branch) && judgement().isPaused()) {
            // In pause mode a former leader that lost the DCS keeps running, unaware of its
            // successor.
            return;
        }

        begunNanos = now;
        lastNanos = now;
        if (known != null
                && branch.reachInto(known, position) < 0
                && !judgement().isLossAcceptedOn(server.machine())) {
            // The history forked before the last leader's branch. This is allowed only as a loss,
            // which the other invariants check.
            if (branch.timeline() <= known.timeline() && known != forgiven) {
                violated(
                        server.machine().name()
                                + " writes on "
                                + branch
                                + " after the cluster was on "
                                + known);
            }
        }
        history = branch;
    }

    /// Whether the timeline is not in the DCS, and its leader may never have reached the DCS again:
    /// it wrote for less than `ttl`, or failsafe mode kept it running.
    private boolean couldNotBeKnown(Branch known) {
        ClusterView view = judgement().view();
        Duration ttl = Judgement.settings(view).timings().ttl();
        return view.timeline() < known.timeline()
                && (lastNanos - begunNanos < ttl.toNanos()
                        || Judgement.settings(view).failsafe() != FailsafeMode.OFF);
    }

    @Override
    public void corrupted(PostgresServer standby, PostgresServer source) {
        violated(
                standby.machine().name()
                        + " would stream from "
                        + source.machine().name()
                        + " although their WAL differs on the same timeline number");
    }
}
