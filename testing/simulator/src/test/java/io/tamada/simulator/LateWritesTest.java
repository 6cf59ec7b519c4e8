package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A write to the DCS times out, and is applied after the cluster has moved on.
class LateWritesTest {

    private final Scenario s =
            Scenario.of(
                    Variant.PRODUCTION,
                    Scenario.setup(
                            List.of("a", "b", "c"),
                            Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true),
                            Map.of(),
                            true));

    private void awaitCommit() {
        long before = s.acknowledged();
        s.await("a commit", () -> s.acknowledged() > before);
    }

    /// Both standbys win the election, and their requests for the lease are held back.
    private void holdBothRequests(Fault ofB, Fault ofC) {
        s.writeEvery(Duration.ofMillis(100));
        s.pass(Duration.ofSeconds(25));
        s.happens(ofB, ofC);
        s.happensFor(Duration.ofSeconds(4), new Fault.StopAgent("a"));
        s.await("both requests", () -> s.holdsWriteOf("b") && s.holdsWriteOf("c"));
    }

    @Test
    void a_standby_gives_back_a_key_that_it_gets_after_another_member_has_led() {
        Fault early = new Fault.LateWrite("b", "leader", true);
        Fault late = new Fault.LateWrite("c", "leader", true);
        holdBothRequests(early, late);
        s.ends(early);
        s.await("the promotion of b", () -> s.postgres("b").isWritable());
        awaitCommit();
        s.happens(new Fault.CutFromStore("a", Fault.Direction.BOTH), new Fault.StopAgent("b"));
        s.await("the release", () -> s.leaseHolder() == null);

        s.await("the timeout", () -> !s.decisions("c", Rule.LOST_RACE).isEmpty());

        s.ends(late);
        s.passTtls(2);

        assertThat(s.broken()).isEmpty();
        assertThat(s.decisions("c", Rule.RELEASE_FOR_ELECTION)).hasSize(1);
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_standby_that_gets_the_key_late_runs_again_without_a_restart() {
        Fault late = new Fault.LateWrite("b", "leader", true);
        holdBothRequests(late, new Fault.LateWrite("c", "leader", true));
        s.happens(new Fault.PowerOff("a"));
        s.awaitDecision("b", Rule.LOST_RACE);
        long starts = s.postgres("b").starts();

        s.ends(late);
        s.await("the promotion of b", () -> s.postgres("b").isWritable());

        assertThat(s.decisions("b", Rule.RELEASE_FOR_ELECTION)).hasSize(1);
        assertThat(s.postgres("b").starts()).isEqualTo(starts);
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_late_status_does_not_admit_a_standby_that_is_too_far_behind() {
        Scenario async =
                Scenario.of(
                        Variant.PRODUCTION,
                        Scenario.setup(List.of("a", "b", "c"), Map.of(), Map.of(), true));
        Fault late = new Fault.LateWrite("a", "status", true);
        async.happens(late);
        async.await("the write", () -> async.holdsWriteOf("a"));
        async.happens(new Fault.StopStreaming("c"));
        async.pass(Duration.ofSeconds(3));
        async.happens(new Fault.PowerOff("a"));
        async.await("the promotion of b", () -> async.postgres("b").isWritable());
        async.happensFor(Duration.ZERO, new Fault.BulkWrite("b"));
        async.passTtls(1);
        async.happens(new Fault.PowerOff("b"));
        ClusterStatus published = async.dcs().status();
        assertThat(published.optime().value() - async.data("c").position()).isGreaterThan(1 << 20);

        async.ends(late);
        async.passTtls(3);

        assertThat(async.postgres("c").isWritable()).isFalse();
        assertThat(async.dcs().status()).isEqualTo(published);
    }

    @Test
    void a_late_reservation_does_not_make_two_promotions_share_a_number() {
        Fault late = new Fault.LateWrite("b", "status", true);
        Fault slower = new Fault.CutFromStore("c", Fault.Direction.BOTH);
        s.happens(late, slower);
        s.happensFor(Duration.ofSeconds(4), new Fault.StopAgent("a"));
        s.await("the reservation", () -> s.holdsWriteOf("b"));
        s.ends(slower);
        String next = s.successorOf("b");
        s.await("its reservation", () -> s.dcs().status().reservation() != null);
        ClusterStatus.Reservation reserved = s.dcs().status().reservation();

        s.ends(late);
        s.pass(Duration.ofMillis(1));

        assertThat(s.dcs().status().reservation()).as("of %s", next).isEqualTo(reserved);
    }
}
