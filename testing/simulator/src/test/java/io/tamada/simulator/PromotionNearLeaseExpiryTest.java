package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Branch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A standby that is promoted just before its lease expires has to stop again at once. Nobody
/// learns of its timeline, so its commits are lost and the next primary uses the timeline ID again.
class PromotionNearLeaseExpiryTest {

    private static final Duration TTL = Duration.ofSeconds(Scenario.TTL);

    /// Less than a promotion requires, and more than the margin at which a primary is stopped.
    private static final Duration REMAINING = LeaseMargins.promotion(TTL).minusSeconds(1);

    /// `b` wins the leader race, is partitioned, and its agent is frozen until little of the lease
    /// remains. `c` takes over when the lease has expired.
    private static Scenario winnerIsDelayed(Variant variant) {
        Map<String, Tags> tags = Map.of("b", new Tags(Map.of("failover_priority", 2)));
        Scenario s =
                Scenario.of(variant, Scenario.setup(List.of("a", "b", "c"), Map.of(), tags, true));
        s.awaitSamePosition("a", "b", "c");
        s.happens(new Fault.PowerOff("a"));
        Observation won = s.awaitDecision("b", Rule.SYNC_NAMES_BEFORE_PROMOTION).seen();
        s.happens(new Fault.Isolate("b", false));
        s.happensFor(remaining(won).minus(REMAINING), new Fault.FreezeAgent("b"));
        assertThat(s.successorOf("b")).isEqualTo("c");
        s.await("the promotion of c", () -> s.postgres("c").isWritable());
        return s;
    }

    private static Duration remaining(Observation seen) {
        HeldLease lease = Objects.requireNonNull(seen.lease());
        return lease.remainingAt(seen.now());
    }

    private static void assertLeaseNearExpiry(List<DecisionLog.Entry> decisions) {
        assertThat(decisions).isNotEmpty();
        assertThat(remaining(decisions.getFirst().seen()))
                .isStrictlyBetween(LeaseMargins.stop(TTL), LeaseMargins.promotion(TTL));
    }

    @Test
    void a_standby_is_not_promoted_under_a_lease_that_is_about_to_expire() {
        Scenario s = winnerIsDelayed(Variant.PRODUCTION);
        assertLeaseNearExpiry(s.decisions("b", Rule.LEASE_TOO_SHORT_TO_PROMOTE));
        assertThat(s.decisions("b", Rule.PROMOTE)).isEmpty();
        assertThat(s.data("b").branch().timeline()).isEqualTo(1);

        assertThat(s.recovers()).isTrue();
        assertThat(s.primary()).isEqualTo("c");
        assertThat(s.decisions("b", Rule.CLONE_DIVERGED)).isEmpty();
        assertThat(s.broken()).isEmpty();
    }

    /// `TimelineGrows` tolerates a timeline that nobody could follow, so this test compares the
    /// branches itself.
    @Test
    void a_promotion_at_the_last_moment_would_write_a_timeline_that_is_abandoned() {
        Scenario s = winnerIsDelayed(Mutants.named("promotes-at-the-last-moment"));
        assertLeaseNearExpiry(s.decisions("b", Rule.PROMOTE));
        Branch lost = s.data("b").branch();
        Branch current = s.data("c").branch();
        assertThat(lost.timeline()).isEqualTo(2);
        assertThat(current.lineage()).doesNotContain(lost);
    }
}
