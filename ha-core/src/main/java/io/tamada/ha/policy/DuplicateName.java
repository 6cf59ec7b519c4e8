package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The member key of this name was written for another data directory or another machine: a copy of
/// this member runs, or this machine has been rebooted. Only time tells which, because the key of a
/// dead agent expires. Until then this member publishes nothing and takes no lease.
public final class DuplicateName {

    private static final Duration SOON = Duration.ofSeconds(1);

    private DuplicateName() {}

    /// Whether this agent must leave the keys of its name alone.
    public static boolean isTaken(Observation seen) {
        return seen.lease() == null && isForeign(seen);
    }

    /// Whether the member key of this name is another agent's. Where member keys do not expire
    /// (Kubernetes) the platform keeps the names unique.
    public static boolean isForeign(Observation seen) {
        MemberStatus key =
                seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        ? view.member(seen.me().name())
                        : null;
        Set<String> mine = seen.data().location();
        return key != null
                && seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                && !mine.isEmpty()
                && !key.location().isEmpty()
                && key.location().stream().noneMatch(mine::contains);
    }

    /// @return null when the name is this member's
    static @Nullable Decision decide(Deliberation d) {
        if (!isTaken(d.seen)) {
            d.memory.nameTakenNanos = null;
            return null;
        }
        long since = Objects.requireNonNullElse(d.memory.nameTakenNanos, d.seen.now());
        d.memory.nameTakenNanos = since;
        if (d.seen.leaving()) {
            return null;
        }
        if (d.seen.postgres().mayAcceptWrites()
                && !d.paused()
                && d.notYet(Rule.FENCE_WITHOUT_LEASE)) {
            d.memory.rewind = new RewindState.Check();
            return d.said(new Decision.Fence(Rule.FENCE_WITHOUT_LEASE));
        }
        // Consul may keep a dead session for twice its ttl.
        return d.longAgo(since, d.ttl().multipliedBy(2).plus(d.loopWait()))
                ? d.said(new Decision.Exit(Rule.DUPLICATE_NAME, 1))
                : d.holdFor(SOON, Rule.WAIT_FOR_OWN_KEY);
    }
}
