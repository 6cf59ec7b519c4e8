package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The member `b` is cut off during its promotion, so the DCS never shows its timeline in the
/// history.
class ReservedTimelinesTest {

    private static final Variant UNIDENTIFIED = new WithoutIdentity(Variant.PRODUCTION);

    private static Scenario cluster(Variant variant, Object mode) {
        return Scenario.of(
                variant,
                Scenario.setup(
                        List.of("a", "b", "c"), Map.of("synchronous_mode", mode), Map.of(), true));
    }

    private static void promoteWith(Scenario s, Fault fault) {
        s.happens(new Fault.Switchover("b"));
        s.await("the promotion of b", () -> s.postgres("b").phase() == Phase.PROMOTING);
        s.happens(fault);
        s.await("b to accept writes", () -> s.postgres("b").isWritable());
    }

    /// `b` writes much that nobody confirms. A second primary serves and is lost, and `b` returns
    /// while the remaining standby cannot reach the DCS.
    ///
    /// @return the branch of the second primary
    private static Branch loseTheSecondPrimary(Scenario s) {
        Fault partition = new Fault.Isolate("b", true);
        promoteWith(s, partition);
        s.happens(new Fault.BulkWrite("b"), new Fault.BulkWrite("b"), new Fault.BulkWrite("b"));
        s.await(
                "a second primary",
                () -> s.postgres("a").isWritable() || s.postgres("c").isWritable());
        s.passTtls(1);
        String second = s.primary();
        Branch served = s.data(second).branch();
        assertThat(s.data("b").position()).isGreaterThan(s.data(second).position());
        s.happens(new Fault.PowerOff(second));
        s.ends(partition);
        s.pass(Duration.ofSeconds(15));
        s.happens(new Fault.CutFromStore(second.equals("a") ? "c" : "a", Fault.Direction.BOTH));
        s.passTtls(2);
        return served;
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "false"})
    void its_longer_branch_does_not_replace_that_of_the_next_primary(String mode) {
        Scenario s = cluster(Variant.PRODUCTION, mode);
        Branch served = loseTheSecondPrimary(s);

        assertThat(served.timeline()).isEqualTo(3);
        assertThat(s.recovers()).isTrue();
        assertThat(s.data(s.primary()).branch().lineage()).contains(served);
        assertThat(s.decisions("b", Rule.REWIND)).isNotEmpty();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void without_an_identity_it_would_win_and_lose_acknowledged_commits() {
        Scenario s = cluster(UNIDENTIFIED, "quorum");
        loseTheSecondPrimary(s);

        assertThat(s.broken()).contains("NoConfirmedCommitLost");
    }

    private static Scenario loseItBeforeItPublishes(Variant variant) {
        Scenario s = cluster(variant, "quorum");
        // Standbys that have compared timelines once follow the next leader before its promotion.
        s.happens(new Fault.Switchover("c"));
        s.passTtls(2);
        promoteWith(s, new Fault.CutFromStore("b", Fault.Direction.BOTH));
        s.await("a commit of b", () -> s.data("b").branch().acknowledgedUpTo() > 0);
        s.happens(new Fault.PowerOff("b"));
        s.passTtls(3);
        return s;
    }

    @Test
    void its_voters_replace_it_though_its_history_was_never_published() {
        Scenario s = loseItBeforeItPublishes(Variant.PRODUCTION);

        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.broken()).isEmpty();
        assertThat(loseItBeforeItPublishes(UNIDENTIFIED).leaseHolder()).isNull();
    }

    @Test
    void if_the_dcs_forgets_the_reservation_its_data_waits_for_an_operator() {
        Scenario s = cluster(Variant.PRODUCTION, "false");
        s.happens(new Fault.BackUpStore());
        Fault partition = new Fault.Isolate("b", false);
        promoteWith(s, partition);
        Branch own = s.data("b").branch();
        s.happens(new Fault.PowerOff("a"), new Fault.RestoreStore());
        s.await("a second primary", () -> s.postgres("c").isWritable());
        s.passTtls(2);
        s.ends(partition);
        s.passTtls(2);

        assertThat(s.data(s.primary()).branch().timeline()).isEqualTo(own.timeline());
        assertThat(s.data("b").branch()).isSameAs(own);
        assertThat(s.alarm("b")).contains("different promotions", "tamadactl reinit");
        assertThat(s.recovers()).as("after the operator's reinitialize").isTrue();
    }
}
