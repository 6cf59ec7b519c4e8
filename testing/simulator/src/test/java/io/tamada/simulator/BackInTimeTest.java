package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.invariant.Judgement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A DCS or a disk goes back in time. `a` is the first primary.
@Tag("slow")
class BackInTimeTest {

    private static final Map<String, Object> STRICT =
            Map.of("synchronous_mode", true, "synchronous_mode_strict", true);
    private static final Map<String, Object> QUORUM =
            Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true);
    private static final List<Map<String, Object>> SYNCHRONOUS =
            List.of(Map.of("synchronous_mode", true), STRICT);
    private static final Duration CYCLES = Duration.ofSeconds(25);
    private static final Fault[] ALL_OFF = {off("a"), off("b"), off("c")};

    private static Fault off(String member) {
        return new Fault.PowerOff(member);
    }

    private static Scenario cluster(Variant variant, Map<String, Object> settings) {
        return Scenario.of(
                variant, Scenario.setup(List.of("a", "b", "c"), settings, Map.of(), false));
    }

    /// The story keeps every invariant, and breaks this one with each mutant.
    private static void check(
            Map<String, Object> settings,
            Consumer<Scenario> story,
            String invariant,
            String... mutants) {
        Scenario production = cluster(Variant.PRODUCTION, settings);
        story.accept(production);
        assertThat(production.broken()).isEmpty();
        assertThat(production.recovers()).isTrue();
        assertThat(production.broken()).isEmpty();

        for (String mutant : mutants) {
            Scenario mutated = cluster(Mutants.named(mutant), settings);
            story.accept(mutated);
            assertThat(mutated.broken()).as(mutant).contains(invariant);
        }
    }

    /// The backup names `b`, and only `a` and `c` have the commits since.
    private static void restoreAfterAChangeOfStandby(Scenario s) {
        assertThat(s.dcs().sync().value().standbys()).hasToString("[b]");
        s.happens(new Fault.BackUpStore(), off("b"));
        s.passTtls(3);
        s.happens(off("a"), off("c"), new Fault.RestoreStore());
        s.passTtls(2);
    }

    @Test
    void a_former_synchronous_standby_learns_from_a_member_that_starts_later() {
        check(
                STRICT,
                s -> {
                    restoreAfterAChangeOfStandby(s);
                    s.ends(off("b"));
                    s.pass(Duration.ofSeconds(20));
                    s.ends(off("c"));
                    s.passTtls(4);
                },
                "NoConfirmedCommitLost",
                "record-unsaved",
                "record-unshared");
    }

    @Test
    void an_empty_dcs_does_not_make_an_asynchronous_standby_a_candidate() {
        check(
                STRICT,
                s -> {
                    s.happens(new Fault.StopStreaming("c"));
                    s.pass(CYCLES);
                    s.happens(ALL_OFF);
                    s.happens(new Fault.RestoreStore());
                    s.ends(off("c"));
                    s.passTtls(6);
                    assertThat(s.leaseHolder()).isNull();
                    assertThat(s.alarm("c")).contains("[a, b]", "tamadactl failover");
                },
                "");
    }

    @Test
    void
            a_lagging_standby_does_not_lead_while_those_with_its_missing_commits_cannot_reach_the_dcs() {
        for (Map<String, Object> mode : SYNCHRONOUS) {
            Scenario s = cluster(Variant.PRODUCTION, mode);
            Fault lag = new Fault.StopStreaming("c");
            Fault[] cut = {
                new Fault.CutFromStore("a", Fault.Direction.BOTH),
                new Fault.CutFromStore("b", Fault.Direction.BOTH)
            };
            s.happens(lag);
            s.pass(Duration.ofSeconds(4));
            s.happens(ALL_OFF);
            s.pass(Duration.ofSeconds(1));
            s.ends(lag);
            s.happens(new Fault.RestoreStore());
            s.passTtls(2);
            s.happens(cut);
            s.ends(ALL_OFF);
            s.passTtls(6);
            assertThat(s.leaseHolder()).as("%s", mode).isNull();

            s.ends(cut);
            assertThat(s.recovers()).isTrue();
        }
    }

    @Test
    void a_rolled_back_primary_does_not_lead_without_its_synchronous_standby() {
        SYNCHRONOUS.forEach(mode -> rollBackWithout(mode, "a", "b"));
    }

    @Test
    void a_rolled_back_synchronous_standby_does_not_lead_without_its_primary() {
        SYNCHRONOUS.forEach(mode -> rollBackWithout(mode, "b", "a"));
    }

    private static void rollBackWithout(Map<String, Object> mode, String back, String absent) {
        Scenario s = cluster(Variant.PRODUCTION, mode);
        s.happens(new Fault.StopStreaming("c"));
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.SnapshotDisk(back));
        s.pass(Duration.ofSeconds(41));
        s.happens(off(absent), new Fault.RollBackDisk(back));
        s.pass(Duration.ofSeconds(1));
        s.happens(new Fault.RestoreStore());
        s.passTtls(2);
        s.ends(off(back));
        s.passTtls(6);
        assertThat(s.leaseHolder()).as("%s", mode).isNull();

        s.ends(off(absent));
        s.await("a leader", () -> s.postgres(absent).isWritable());
    }

    @Test
    void a_former_primary_waits_for_its_successor_when_the_dcs_is_empty() {
        Scenario s = cluster(Variant.PRODUCTION, STRICT);
        s.happens(off("a"));
        s.await("the failover", () -> s.postgres("b").isWritable());
        s.pass(CYCLES);
        s.happens(off("b"), off("c"), new Fault.RestoreStore());
        s.passTtls(2);
        s.ends(off("a"));
        s.pass(Duration.ofSeconds(Scenario.TTL - 8));
        assertThat(s.postgres("a").isWritable()).isFalse();

        s.ends(off("b"), off("c"));
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_former_primary_with_another_dcs_does_not_lead_again() {
        check(
                STRICT,
                s -> {
                    s.happens(off("a"));
                    s.await("the failover", () -> s.postgres("b").isWritable());
                    s.happens(new Fault.OtherStore("a"));
                    s.ends(off("a"));
                    s.passTtls(5);
                },
                "OneWritablePrimary",
                "record-unsaved");
    }

    @Test
    void a_standby_with_another_dcs_is_not_promoted() {
        check(
                STRICT,
                s -> {
                    s.happensFor(Duration.ofSeconds(1), off("b"));
                    s.happens(off("c"), new Fault.OtherStore("b"));
                    s.passTtls(5);
                    assertThat(s.postgres("b").isWritable()).isFalse();
                    assertThat(s.alarm("b")).contains("same DCS");
                },
                "");
    }

    @Test
    void a_primary_whose_disk_was_rolled_back_does_not_lead() {
        for (int secondsOff : List.of(2, 2 * Scenario.TTL)) {
            check(
                    QUORUM,
                    s -> {
                        s.happens(new Fault.SnapshotDisk("a"));
                        s.passTtls(1);
                        s.happensFor(Duration.ofSeconds(secondsOff), new Fault.RollBackDisk("a"));
                        // Late enough for a crash recovery to end first.
                        s.happensFor(
                                Duration.ofSeconds(Math.max(secondsOff, Scenario.TTL) + 16),
                                off("b"),
                                off("c"));
                        s.passTtls(5);
                    },
                    "NoConfirmedCommitLost",
                    "wal-end-unread");
        }
    }

    @Test
    void a_restored_configuration_is_replaced_with_the_latest() {
        Scenario s = cluster(Variant.PRODUCTION, STRICT);
        s.happens(new Fault.BackUpStore(), new Fault.Configure("maximum_lag_on_failover", 12345));
        s.pass(CYCLES);
        s.happensFor(CYCLES, ALL_OFF);
        s.happens(new Fault.RestoreStore());
        s.passTtls(4);

        ClusterSettings settings = Judgement.settings(s.dcs());
        assertThat(settings.maximumLagOnFailover()).isEqualTo(12345);
        assertThat(s.isWrittenToSoon()).isTrue();
    }

    @Test
    void a_cold_start_with_a_current_dcs_needs_no_particular_host() {
        for (Map<String, Object> mode : List.of(Map.<String, Object>of(), STRICT, QUORUM)) {
            for (Fault lost : ALL_OFF) {
                Scenario s = cluster(Variant.PRODUCTION, mode);
                s.happens(ALL_OFF);
                s.passTtls(2);
                for (Fault other : ALL_OFF) {
                    if (!other.equals(lost)) {
                        s.ends(other);
                    }
                }
                s.passTtls(2);

                assertThat(s.isWrittenToSoon()).as("%s in %s", lost, mode).isTrue();
                assertThat(s.broken()).isEmpty();
            }
        }
    }
}
