package io.tamada.ha.policy.bootstrap;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Handles a member key with this member's name that was written for another data directory or
/// host. Either a duplicate of this member is running, or this host was rebooted. Only waiting
/// distinguishes the two, because the key of a dead agent expires. Until then this member publishes
/// nothing and acquires no lease.
public final class DuplicateName {

    private static final Duration SOON = Duration.ofSeconds(1);

    private DuplicateName() {}

    /// Whether this agent must not write the keys that have its name.
    public static boolean isTaken(Observation seen) {
        return seen.lease() == null && isForeign(seen);
    }

    /// Whether the member key with this name belongs to another agent. If member keys do not expire
    /// (Kubernetes), the platform keeps names unique.
    public static boolean isForeign(Observation seen) {
        MemberStatus key = seen.viewOrEmpty().member(seen.me().name());
        Set<String> mine = seen.data().location();
        return key != null
                && seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                && !mine.isEmpty()
                && !key.location().isEmpty()
                && key.location().stream().noneMatch(mine::contains);
    }

    /// @return null if the name belongs to this member
    public static @Nullable Decision decide(DecisionContext d) {
        if (!isTaken(d.seen) || d.seen.leaving()) {
            return null;
        }
        if (d.seen.postgres().mayAcceptWrites()
                && d.permits(Rule.FENCE_WITHOUT_LEASE)
                && d.notYet(Rule.FENCE_WITHOUT_LEASE)) {
            return d.fence(Rule.FENCE_WITHOUT_LEASE);
        }
        // Consul may keep a dead session for twice its ttl.
        return d.hasLasted(d.memory.waits.nameTaken(), d.ttl().multipliedBy(2).plus(d.loopWait()))
                ? d.said(new Decision.Exit(Rule.DUPLICATE_NAME, 1))
                : d.holdFor(SOON, Rule.WAIT_FOR_OWN_KEY);
    }
}
