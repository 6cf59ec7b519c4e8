package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.Fault.Direction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The limits of the rules that let a survivor take over, in situations that need several faults.
@Tag("slow")
class RelaxedRulesTest {

    private static final List<String> MEMBERS = List.of("a", "b", "c");

    /// `b` acknowledges commits through `c`, but is lost before it can publish that.
    private static Scenario lostWithUnpublishedCommits(Variant variant) {
        Map<String, Object> strict =
                Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true);
        Scenario s =
                Scenario.of(
                        variant,
                        Scenario.setup(
                                MEMBERS,
                                strict,
                                Map.of("a", new Tags(Map.of("failover_priority", 2))),
                                true));
        s.happens(new Fault.Switchover("b"));
        s.awaitDecision("b", Rule.PROMOTE);
        s.happens(new Fault.StopStreaming("a"), new Fault.StopStreaming("c"));
        s.await("the new timeline", () -> s.dcs().status().lineage().timeline() == 2);
        s.happens(new Fault.CutFromStore("b", Direction.OUT));
        s.ends(new Fault.StopStreaming("c"));
        s.pass(Duration.ofSeconds(10));
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.dcs().status().acknowledged())
                .isLessThanOrEqualTo(s.dcs().status().lineage().promotions().getLast().at());
        s.happens(new Fault.PowerOff("b"));
        s.passTtls(2);
        return s;
    }

    @Test
    void the_votes_find_commits_on_a_timeline_that_looks_unused() {
        Scenario s = lostWithUnpublishedCommits(Variant.PRODUCTION);
        assertThat(s.leaseHolder()).isEqualTo("c");
        assertThat(s.broken()).isEmpty();
        assertThat(lostWithUnpublishedCommits(Mutants.named("later-timeline-is-unused")).broken())
                .contains("NoConfirmedCommitLost");
    }

    /// `a` has handed over and noted its stop. It then leads again, by the consent of `c`.
    private static Scenario leadsAgainByConsent(Variant variant) {
        Scenario s =
                Scenario.of(
                        variant,
                        Scenario.setup(MEMBERS, Map.of("failsafe_mode", "quorum"), Map.of(), true));
        s.happens(new Fault.Switchover("b"));
        s.awaitDecision("a", Rule.NOTE_STOP_IN_FAILSAFE);
        s.passTtls(1);
        s.happens(new Fault.Switchover("a"));
        s.passTtls(2);
        assertThat(s.primary()).isEqualTo("a");
        s.happens(
                new Fault.CutFromStore("a", Direction.BOTH),
                new Fault.CutFromStore("c", Direction.BOTH),
                new Fault.CutFromPeers("b"));
        s.passTtls(3);
        return s;
    }

    @Test
    void the_note_of_a_stop_ends_with_the_next_lease() {
        Scenario s = leadsAgainByConsent(Variant.PRODUCTION);
        assertThat(s.decisions("b", Rule.TOO_FEW_VOTES)).isNotEmpty();
        assertThat(s.primary()).isEqualTo("a");
        assertThat(s.broken()).isEmpty();
        assertThat(leadsAgainByConsent(Mutants.named("unreachable-has-stopped")).broken())
                .contains("OneWritablePrimary");
    }

    /// `b` confirms commits that `c` lacks, and is lost together with the primary.
    private static Scenario onlyALaggingVoterRemains(Variant variant) {
        Scenario s =
                Scenario.of(
                        variant,
                        Scenario.setup(
                                MEMBERS, Map.of("synchronous_mode", "quorum"), Map.of(), true));
        assertThat(s.dcs().sync().value().standbys()).hasSize(2);
        // Its agent would remove `c` from /sync.
        s.happens(new Fault.FreezeAgent("a"), new Fault.StopStreaming("c"));
        s.pass(Duration.ofSeconds(3));
        assertThat(s.data("c").position()).isLessThan(s.data("b").position());
        s.happens(new Fault.PowerOff("a"), new Fault.PowerOff("b"));
        s.passTtls(3);
        return s;
    }

    @Test
    void a_voter_that_may_lack_commits_is_not_promoted_alone() {
        Scenario s = onlyALaggingVoterRemains(Variant.PRODUCTION);
        assertThat(s.decisions("c", Rule.PROMOTE)).isEmpty();
        assertThat(s.broken()).isEmpty();
        assertThat(onlyALaggingVoterRemains(Mutants.named("quorum-too-small")).broken())
                .contains("NoConfirmedCommitLost");
    }

    private static boolean isListed(Scenario s, String member) {
        return s.dcs().failsafe().value().includes(MemberName.of(member));
    }

    /// `b` wins after the loss of `a` and writes a failsafe list without it, but does not promote.
    /// `a` returns with WAL that nobody has confirmed, and `c` streams that from it. `c` is
    /// `nofailover`, but still a voter because it has stood in for `b`. Earlier releases write such
    /// a list.
    @Test
    void a_former_leader_that_a_failed_successor_has_unlisted_takes_over() {
        for (Object failsafe : List.of(true, "quorum")) {
            Scenario s =
                    Scenario.of(
                            Mutants.named("voter-leaves-failsafe"),
                            Scenario.setup(
                                    MEMBERS,
                                    Map.of(
                                            "synchronous_mode",
                                            "quorum",
                                            "synchronous_mode_strict",
                                            true,
                                            "failsafe_mode",
                                            failsafe),
                                    Map.of("c", new Tags(Map.of("nofailover", true))),
                                    true));
            s.happens(new Fault.StopStreaming("b"));
            s.passTtls(2);
            s.ends(new Fault.StopStreaming("b"));
            s.await("two voters", () -> s.dcs().sync().value().standbys().size() == 2);
            s.happens(new Fault.FreezeAgent("a"));
            s.pass(Duration.ofSeconds(2));
            s.happens(new Fault.StopStreaming("b"), new Fault.StopStreaming("c"));
            s.pass(Duration.ofSeconds(3));
            s.happens(new Fault.PowerOff("a"));
            s.pass(Duration.ofSeconds(1));
            s.ends(new Fault.StopStreaming("b"), new Fault.StopStreaming("c"));
            s.awaitDecision("b", Rule.WIN_RACE);
            s.happens(new Fault.FreezeAgent("c"));
            s.await("a list without a", () -> !isListed(s, "a"));
            s.happens(new Fault.FreezeAgent("b"));
            s.passTtls(2);
            s.ends(new Fault.PowerOff("a"), new Fault.FreezeAgent("a"), new Fault.FreezeAgent("c"));
            s.await("c to pass b", () -> s.data("c").position() > s.data("b").position());

            s.ends(new Fault.FreezeAgent("b"));
            s.passTtls(3);

            assertThat(s.primary()).isEqualTo("a");
            assertThat(s.isWrittenToSoon()).isTrue();
            assertThat(s.broken()).isEmpty();
        }
    }

    /// `b` has left the failsafe list but not `/sync`. It returns while `a` runs without the DCS.
    private static Scenario unlistedBesideAPrimary(Variant variant) {
        Map<String, Object> settings =
                Map.of(
                        "synchronous_mode",
                        true,
                        "synchronous_mode_strict",
                        true,
                        "failsafe_mode",
                        true);
        Scenario s =
                Scenario.of(variant, Scenario.setup(List.of("a", "b"), settings, Map.of(), true));
        s.happens(new Fault.PowerOff("b"));
        s.await("a list without b", () -> !isListed(s, "b"));
        s.pass(Duration.ofSeconds(1));
        assertThat(s.dcs().sync().value().includes(MemberName.of("b"))).isTrue();
        s.happens(new Fault.Isolate("a", false));
        s.ends(new Fault.PowerOff("b"));
        s.passTtls(4);
        return s;
    }

    @Test
    void an_unlisted_member_waits_for_every_listed_one() {
        Scenario s = unlistedBesideAPrimary(Variant.PRODUCTION);
        assertThat(s.decisions("b", Rule.ASK_FAILSAFE_MEMBERS)).isNotEmpty();
        assertThat(s.leaseHolder()).isNull();
        assertThat(s.broken()).isEmpty();
        assertThat(unlistedBesideAPrimary(Mutants.named("sync-replaces-failsafe")).broken())
                .contains("OneWritablePrimary");
    }

    @Test
    void a_rolling_restart_of_the_agents_waits_for_no_votes() {
        for (Object failsafe : List.of(true, "quorum")) {
            Scenario s =
                    Scenario.of(
                            Variant.PRODUCTION,
                            Scenario.setup(
                                    MEMBERS, Map.of("failsafe_mode", failsafe), Map.of(), true));
            for (String member : List.of("c", "b")) {
                s.happensFor(Duration.ofSeconds(2), new Fault.StopAgent(member));
                s.pass(Duration.ofSeconds(2));
                s.await(member + " to stream", () -> s.postgres(member).isStreaming());
            }
            s.happens(new Fault.StopAgent("a"));
            s.await("the stop", () -> !s.postgres("a").isWritable());
            long stopped = s.seconds();
            s.await(
                    "a successor",
                    () -> s.postgres("b").isWritable() || s.postgres("c").isWritable());
            assertThat(s.seconds() - stopped).isLessThan(Scenario.TTL / 3);
            assertThat(s.broken()).isEmpty();
        }
    }

    private static Scenario strict(Variant variant) {
        return Scenario.of(
                variant,
                Scenario.setup(
                        MEMBERS,
                        Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true),
                        Map.of(),
                        true));
    }

    /// `a` is demoted with WAL that no standby has, while nobody reaches the DCS.
    private static Scenario outage(Variant variant, long aheadBytes) {
        Scenario s = strict(variant);
        s.stopClients();
        s.passTtls(1);
        s.happens(new Fault.StopStreaming("b"), new Fault.StopStreaming("c"));
        s.pass(Duration.ofSeconds(1));
        s.postgres("a").writeUncommitted(aheadBytes);
        s.happens(new Fault.CutFromStore("a", Direction.BOTH), new Fault.SilentStore());
        s.passTtls(2);
        return s;
    }

    /// `a` responds to the standbys, but reaches the DCS this much later than they do.
    private static String leaderIfLate(Scenario s, int seconds) {
        s.ends(new Fault.SilentStore());
        s.pass(Duration.ofSeconds(seconds));
        s.ends(new Fault.CutFromStore("a", Direction.BOTH));
        s.passTtls(1);
        assertThat(s.broken()).isEmpty();
        return s.primary();
    }

    /// The DCS is back for a moment, so the wait for the end of the lease is over when it returns.
    private static String leaderAfterAnOutage(Variant variant, long aheadBytes) {
        Scenario s = outage(variant, aheadBytes);
        s.ends(new Fault.SilentStore());
        s.awaitDecision("b", Rule.WAIT_FOR_LEASE_END);
        s.pass(Duration.ofSeconds(10));
        s.happens(new Fault.SilentStore());
        s.passTtls(1);
        return leaderIfLate(s, 18);
    }

    @Test
    void a_former_leader_that_responds_goes_first_only_if_it_is_far_ahead() {
        assertThat(leaderAfterAnOutage(Variant.PRODUCTION, 37_000_000)).isEqualTo("a");
        assertThat(leaderAfterAnOutage(Variant.PRODUCTION, 500_000)).isNotEqualTo("a");
        assertThat(leaderAfterAnOutage(Mutants.named("former-leader-passed-over"), 37_000_000))
                .isNotEqualTo("a");
    }

    @Test
    void a_former_leader_that_cannot_reach_the_dcs_is_awaited_for_one_ttl() {
        assertThat(leaderIfLate(outage(Variant.PRODUCTION, 37_000_000), 18)).isEqualTo("a");
        assertThat(leaderIfLate(outage(Variant.PRODUCTION, 37_000_000), Scenario.TTL + 12))
                .isNotEqualTo("a");
    }

    /// Only `c` has the last commits, which `a` has not published, and replays them after a
    /// restart.
    private static Scenario voterReplays(Variant variant) {
        Scenario s = strict(variant);
        s.writeEvery(Duration.ofMillis(50));
        s.awaitDecision("a", Rule.PUBLISH_STATUS);
        s.pass(Duration.ofMillis(200));
        s.awaitSamePosition("a", "b");
        s.happens(new Fault.StallWal("b"));
        s.pass(Duration.ofMillis(500));
        s.happens(new Fault.PowerOff("a"));
        s.happensFor(Duration.ofSeconds(2L * Scenario.TTL), new Fault.PowerOff("c"));
        s.ends(new Fault.StallWal("b"));
        s.passTtls(4);
        return s;
    }

    @Test
    void a_voter_that_still_replays_its_wal_confirms_nobody() {
        Scenario s = voterReplays(Variant.PRODUCTION);

        assertThat(s.primary()).isEqualTo("c");
        assertThat(s.broken()).isEmpty();
        assertThat(voterReplays(Mutants.named("half-replayed-votes")).broken())
                .contains("NoConfirmedCommitLost");
    }

    /// `c` cannot be promoted, and is a few commits ahead of `b` when `a` is lost.
    private static Scenario unpromotableIsAhead(Variant variant) {
        Scenario s = strict(variant);
        s.loseWatchdog("c");
        s.passTtls(2);
        s.happens(new Fault.StallWal("b"));
        s.await("c to pass b", () -> s.data("c").position() > s.data("b").position());
        s.pass(Duration.ofMillis(700));
        s.happens(new Fault.PowerOff("a"));
        s.ends(new Fault.StallWal("b"));
        s.passTtls(3);
        return s;
    }

    @Test
    void a_standby_that_cannot_lead_confirms_no_commit_while_another_can() {
        Scenario s = unpromotableIsAhead(Variant.PRODUCTION);

        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.broken()).isEmpty();
        assertThat(unpromotableIsAhead(Mutants.named("obstacles-unseen")).leaseHolder()).isNull();
    }

    @Test
    void the_advice_of_an_unlisted_member_admits_it() {
        Scenario s = unlistedBesideAPrimary(Variant.PRODUCTION);
        assertThat(s.alarm("b")).contains("that list (a)", "edit-config -s failsafe_mode=false");

        s.happens(new Fault.PowerOff("a"), new Fault.Configure("failsafe_mode", false));
        s.passTtls(1);
        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.broken()).isEmpty();
    }
}
