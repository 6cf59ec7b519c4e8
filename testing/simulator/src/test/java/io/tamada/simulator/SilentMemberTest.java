package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A request to a member that drops packets takes its whole timeout.
class SilentMemberTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Scenario s =
            new Scenario(1, Variant.PRODUCTION, Map.of("synchronous_mode", "quorum"));
    private final String successor = s.standbys().getFirst();
    private final String third = s.standbys().getLast();

    @Test
    void a_member_follows_the_winner_without_waiting_for_its_own_requests() {
        releaseTheLease();
        Fault frozen = new Fault.FreezeAgent(successor);
        s.happens(frozen, new Fault.CutFromPeers(third));
        s.awaitDecision(third, Rule.ASK_CANDIDATE);
        s.ends(frozen);
        s.awaitDecision(successor, Rule.WIN_RACE);
        DecisionLog.Entry asked = s.decisions(third, Rule.ASK_CANDIDATE).getLast();
        DecisionLog.Entry follows = s.awaitDecision(third, Rule.FOLLOWS);

        assertThat(between(asked, follows)).isLessThan(TIMEOUT);
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void the_former_primary_votes_in_the_second_round_of_a_switchover() {
        releaseTheLease();
        s.happens(new Fault.PowerOff(third));
        DecisionLog.Entry asks = s.awaitDecision(successor, Rule.ASK_PEERS);
        DecisionLog.Entry wins = s.awaitDecision(successor, Rule.WIN_RACE);

        assertThat(between(asks, wins)).isLessThan(TIMEOUT.multipliedBy(3));
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    private static Duration between(DecisionLog.Entry earlier, DecisionLog.Entry later) {
        return Duration.ofNanos(later.seen().now() - earlier.seen().now());
    }

    private void releaseTheLease() {
        s.happensFor(Duration.ZERO, new Fault.Switchover(successor));
        s.await("the release of the lease", () -> s.leaseHolder() == null);
    }
}
