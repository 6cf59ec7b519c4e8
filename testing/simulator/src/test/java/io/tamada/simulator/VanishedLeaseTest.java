package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The leader key goes before the lease has run out. `a` is the first primary.
class VanishedLeaseTest {

    private static Scenario cluster(Variant variant, int seconds) {
        Scenario s =
                Scenario.of(
                        variant,
                        Scenario.setup(
                                List.of("a", "b"),
                                Map.of("maximum_lag_on_failover", "1GB"),
                                Map.of(),
                                true));
        s.pass(Duration.ofSeconds(seconds));
        return s;
    }

    @Test
    void nobody_is_promoted_beside_a_holder_that_is_cut_off() {
        for (int second = 0; second < 24; second += 3) {
            Scenario s = cluster(Variant.PRODUCTION, second);
            s.happens(new Fault.Isolate("a", false));
            s.pass(Duration.ofSeconds(second));
            s.happens(new Fault.LoseLeaderKey(second % 2 == 0));
            s.passTtls(2);

            assertThat(s.primary()).isEqualTo("b");
            assertThat(s.broken()).isEmpty();
        }
    }

    @Test
    void without_the_wait_two_servers_accept_writes() {
        Scenario s =
                cluster(
                        PolicyMutant.seeing(
                                "renewals-unseen",
                                "a free key counts as expired",
                                o ->
                                        Lies.view(
                                                o,
                                                view -> {
                                                    MemberStatus holder =
                                                            view.build().member(MemberName.of("a"));
                                                    return holder == null
                                                            ? view
                                                            : view.member(
                                                                    holder.toBuilder()
                                                                            .extra(
                                                                                    MemberExtras
                                                                                            .NONE)
                                                                            .build());
                                                })),
                        0);

        s.happens(new Fault.Isolate("a", false), new Fault.LoseLeaderKey(true));
        s.passTtls(2);

        assertThat(s.broken()).contains("OneWritablePrimary");
    }

    @Test
    void an_expired_lease_costs_no_second_wait() {
        for (int second = 0; second < 10; second += 3) {
            Scenario s = cluster(Variant.PRODUCTION, second);
            s.happens(new Fault.PowerOff("a"));
            s.await("the expiry", () -> s.leaseHolder() == null);
            s.successorOf("a");

            assertThat(s.decisions("b", Rule.WAIT_FOR_LEASE_END)).isEmpty();
        }
    }

    @Test
    void a_released_lease_is_taken_at_once() {
        for (Fault release : List.of(new Fault.Switchover("b"), new Fault.StopAgent("a"))) {
            Scenario s = cluster(Variant.PRODUCTION, 0);
            s.happens(release);
            s.await("the release", () -> s.leaseHolder() == null);
            long released = s.seconds();
            s.successorOf("a");

            assertThat(s.seconds() - released).isLessThanOrEqualTo(3);
        }
    }

    @Test
    void the_holder_takes_its_key_back_without_a_restart() {
        Scenario s = cluster(Variant.PRODUCTION, 0);
        s.happens(new Fault.LoseLeaderKey(true));
        s.awaitDecision("a", Rule.RETAKE_LEASE);
        s.happensFor(Duration.ofSeconds(3), new Fault.CutFromStore("a", Fault.Direction.BOTH));
        s.passTtls(2);

        assertThat(s.primary()).isEqualTo("a");
        assertThat(s.data("a").branch().timeline()).isOne();
        assertThat(s.decisions("a", Rule.FENCE_WITHOUT_LEASE)).isEmpty();
    }
}
