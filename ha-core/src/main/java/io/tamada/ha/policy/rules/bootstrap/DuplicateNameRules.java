package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.DuplicateName;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.lease.Demotion;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for a member with a [DuplicateName]: accept no writes, wait for the key to expire, or
/// exit.
public final class DuplicateNameRules {

    private static final Duration SOON = Duration.ofSeconds(1);

    private DuplicateNameRules() {}

    /// @return null if the name belongs to this member
    public static @Nullable Decision decide(DecisionContext d) {
        if (!DuplicateName.isTaken(d.seen) || d.seen.leaving()) {
            return null;
        }
        if (d.seen.postgres().mayAcceptWrites()
                && d.permits(Rule.FENCE_WITHOUT_LEASE)
                && d.hasNotFired(Rule.FENCE_WITHOUT_LEASE)) {
            return Demotion.fence(d, Rule.FENCE_WITHOUT_LEASE);
        }
        // Consul may keep a dead session for twice its ttl.
        return d.hasLasted(d.memory.waits.nameTaken(), d.ttl().multipliedBy(2).plus(d.loopWait()))
                ? d.withMessage(new Decision.Exit(Rule.DUPLICATE_NAME, 1))
                : d.holdFor(SOON, Rule.WAIT_FOR_OWN_KEY);
    }
}
