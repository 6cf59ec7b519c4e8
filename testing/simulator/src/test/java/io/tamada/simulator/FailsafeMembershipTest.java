package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.Fault.Direction;
import io.tamada.simulator.world.Damage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Members leave and rejoin the `/failsafe` key. The primary must ask for consent by the same list
/// that decides who may take over, and nobody may wait for a member that is not in it.
///
/// In all tests `a` is the first primary.
class FailsafeMembershipTest {

    /// The primary remembers the list that it read, not the one that it then wrote.
    private static final Variant STALE_LIST =
            new Variant() {
                @Override
                public String name() {
                    return "stale-failsafe-list";
                }

                @Override
                public String sentence() {
                    return "the primary learns of its own write of /failsafe at the next read";
                }

                @Override
                public Function<Observation, Step> policy() {
                    return new StaleListPolicy();
                }
            };

    private static final class StaleListPolicy implements Function<Observation, Step> {

        private final HaPolicy production = new HaPolicy();
        private @Nullable Versioned<FailsafeList> read;

        @Override
        public Step apply(Observation seen) {
            Versioned<FailsafeList> before = read;
            if (before != null && seen.evidence().has(Rule.PUBLISH_FAILSAFE)) {
                return production.decide(Lies.view(seen, view -> view.failsafe(before)));
            }
            ClusterView view = Lies.viewOf(seen);
            read = view == null ? null : view.failsafe();
            return production.decide(seen);
        }
    }

    /// Listed candidates compare themselves with `c` as if it could take over.
    private static final Variant DEFERS_TO_UNLISTED_MEMBER =
            PolicyMutant.seeing(
                    "defers-to-unlisted-member",
                    "a candidate leaves the lease to a member that is not in /failsafe",
                    FailsafeMembershipTest::withEmptyListForListedCandidates);

    /// An empty list excludes nobody from the leader race.
    private static Observation withEmptyListForListedCandidates(Observation seen) {
        ClusterView view = Lies.viewOf(seen);
        if (view == null
                || !view.isLeaderless()
                || !view.failsafe().value().includes(seen.me().name())) {
            return seen;
        }
        return Lies.view(
                seen,
                b -> b.failsafe(new Versioned<>(FailsafeList.EMPTY, view.failsafe().revision())));
    }

    private static Scenario cluster(Variant variant, Object failsafeMode, String... members) {
        Map<String, Tags> tags = Map.of("c", new Tags(Map.of("failover_priority", 2)));
        return Scenario.of(
                variant,
                Scenario.setup(
                        List.of(members), Map.of("failsafe_mode", failsafeMode), tags, true));
    }

    private static List<String> listed(Scenario s) {
        return s.dcs().failsafe().value().members().keySet().stream()
                .map(MemberName::toString)
                .toList();
    }

    /// These members lose the DCS until the primary has removed them from the list. They still
    /// stream.
    ///
    /// @return the faults, which are still in effect
    private static Fault[] dropFromList(Scenario s, String... members) {
        assertThat(listed(s)).isEqualTo(s.members());
        Fault[] cuts =
                Stream.of(members)
                        .map(member -> new Fault.CutFromStore(member, Direction.BOTH))
                        .toArray(Fault[]::new);
        s.happens(cuts);
        s.await("a shorter list", () -> Collections.disjoint(listed(s), List.of(members)));
        return cuts;
    }

    /// These members rejoin, and the write that lists them is the primary's last exchange with the
    /// DCS.
    private static void loseDcsAfterListing(Scenario s, String... members) {
        Fault[] cuts = dropFromList(s, members);
        List<String> before = listed(s);
        // The primary sees all of them return in one cycle.
        s.awaitDecision("a", Rule.LEADS);
        s.happens(new Fault.FreezeAgent("a"));
        s.ends(cuts);
        s.await("the member keys", () -> s.dcs().members().size() == s.members().size());
        assertThat(listed(s)).isEqualTo(before);
        s.ends(new Fault.FreezeAgent("a"));
        s.awaitDecision("a", Rule.PUBLISH_FAILSAFE);
        s.awaitDecision("a", Rule.LEADS);
        s.happens(new Fault.CutFromStore("a", Direction.BOTH));
        assertThat(listed(s)).isEqualTo(s.members());
    }

    /// The members that the primary asked first for their consent.
    private static List<String> askedForConsent(Scenario s) {
        return s.decisions("a", Rule.ASK_CONSENT).stream()
                .limit(1)
                .flatMap(entry -> ((Decision.AskConsent) entry.step().decision()).peers().stream())
                .map(peer -> peer.name().toString())
                .sorted()
                .toList();
    }

    /// The list grows from `a` alone to `a` and `b`, and `a` is partitioned.
    private static Scenario partitionAfterSecondMemberRejoins(Variant variant) {
        Scenario s = cluster(variant, true, "a", "b");
        loseDcsAfterListing(s, "b");
        s.happens(new Fault.CutFromPeers("a"));
        s.passTtls(3);
        return s;
    }

    @Test
    void a_primary_of_two_needs_the_consent_of_the_member_it_has_just_listed() {
        Scenario s = partitionAfterSecondMemberRejoins(Variant.PRODUCTION);
        assertThat(askedForConsent(s)).containsExactly("b");
        assertThat(s.decisions("a", Rule.LEADS_BY_CONSENT)).isEmpty();
        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_stale_list_of_one_would_cause_split_brain() {
        Scenario s = partitionAfterSecondMemberRejoins(STALE_LIST);
        assertThat(askedForConsent(s)).isEmpty();
        assertThat(s.broken()).contains("OneWritablePrimary");
    }

    /// The list grows from three members to five, and the cluster splits into a majority of the old
    /// list, `a` and `b`, and a majority of the new one. It takes two new members: majorities of
    /// lists that differ by one member always overlap.
    private static Scenario partitionAfterQuorumGrows(Variant variant) {
        Scenario s = cluster(variant, "quorum", "a", "b", "c", "d", "e");
        loseDcsAfterListing(s, "d", "e");
        assertThat(s.dcs().failsafe().value().needsVotes()).isTrue();
        for (String member : List.of("c", "d", "e")) {
            s.happens(
                    new Fault.CutFromPeer(member, "a", Direction.BOTH),
                    new Fault.CutFromPeer(member, "b", Direction.BOTH));
        }
        s.passTtls(3);
        return s;
    }

    @Test
    void a_primary_needs_a_majority_of_the_list_it_has_just_written() {
        Scenario s = partitionAfterQuorumGrows(Variant.PRODUCTION);
        assertThat(askedForConsent(s)).containsExactly("b", "c", "d", "e");
        assertThat(s.decisions("a", Rule.LEADS_BY_CONSENT)).isEmpty();
        assertThat(s.primary()).isIn("c", "d", "e");
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_majority_of_a_stale_list_would_cause_split_brain() {
        Scenario s = partitionAfterQuorumGrows(STALE_LIST);
        assertThat(askedForConsent(s)).containsExactly("b", "c");
        assertThat(s.broken()).contains("OneWritablePrimary");
    }

    /// `c` rejoins the list. The primary obtains consent and then loses its peers as well, so the
    /// consent outlasts its lease.
    private static Scenario partitionAfterConsent(Variant variant) {
        Scenario s = cluster(variant, true, "a", "b", "c");
        loseDcsAfterListing(s, "c");
        s.awaitDecision("a", Rule.LEADS_BY_CONSENT);
        s.awaitDecision("a", Rule.LEADS_BY_CONSENT);
        s.awaitSamePosition("a", "b", "c");
        s.happens(new Fault.CutFromPeers("a"));
        s.await("the lease to expire", () -> s.leaseHolder() == null);
        assertThat(s.primary()).isEqualTo("a");
        return s;
    }

    @Test
    void a_member_that_was_just_listed_leaves_the_lease_free_while_its_consent_lasts() {
        Scenario s = partitionAfterConsent(Variant.PRODUCTION);
        assertThat(askedForConsent(s)).containsExactly("b", "c");
        s.await("the primary to stop", () -> !s.postgres("a").isWritable());
        assertThat(s.leaseHolder()).isNull();
        s.passTtls(2);
        assertThat(s.primary()).isEqualTo("c");
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_member_that_was_not_asked_would_take_the_lease_while_the_primary_commits() {
        Scenario s = partitionAfterConsent(STALE_LIST);
        assertThat(askedForConsent(s)).containsExactly("b");
        s.passTtls(1);
        assertThat(s.broken()).contains("LeaseHonoured");
    }

    /// The primary fails while `c` is not in the list. `c` has the same WAL position as `b` and a
    /// higher `failover_priority`.
    private static Scenario losePrimaryWhileBestCandidateIsUnlisted(Variant variant) {
        Scenario s = cluster(variant, true, "a", "b", "c");
        Fault[] cuts = dropFromList(s, "c");
        s.awaitSamePosition("a", "b", "c");
        s.happens(new Fault.PowerOff("a"));
        s.ends(cuts);
        assertThat(listed(s)).containsExactly("a", "b");
        s.await("the lease to expire", () -> !"a".equals(s.leaseHolder()));
        assertThat(s.data("c").position()).isEqualTo(s.data("b").position());
        s.passTtls(3);
        return s;
    }

    @Test
    void a_candidate_does_not_wait_for_a_member_that_is_not_listed() {
        Scenario s = losePrimaryWhileBestCandidateIsUnlisted(Variant.PRODUCTION);
        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.decisions("b", Rule.NOT_THE_HEALTHIEST)).isEmpty();
        assertThat(s.decisions("b", Rule.WIN_RACE).getFirst().seen().evidence().peers())
                .hasEntrySatisfying(
                        MemberName.of("c"),
                        answer -> assertThat(answer).isInstanceOf(PeerAnswer.Answered.class));
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void waiting_for_a_member_that_is_not_listed_would_delay_the_failover() {
        Scenario s = losePrimaryWhileBestCandidateIsUnlisted(DEFERS_TO_UNLISTED_MEMBER);
        assertThat(s.decisions("b", Rule.NOT_THE_HEALTHIEST).getLast().step().says())
                .contains("c has equally tolerable WAL position and priority 2");
    }

    @Test
    void an_unlisted_member_replaces_unusable_data_only_when_the_operator_turns_failsafe_off() {
        Scenario s = cluster(Variant.PRODUCTION, true, "a", "b");
        dropFromList(s, "b");
        s.awaitSamePosition("a", "b");
        s.happens(new Fault.PowerOff("a"));
        Damage.halfRewind(s.data("a"));
        s.heal();
        s.passTtls(5);

        assertThat(s.leaseHolder()).isNull();
        assertThat(s.decisions("b", Rule.NOT_IN_FAILSAFE)).isNotEmpty();
        assertThat(s.alarm("b")).contains("leader");

        assertThat(s.recovers()).isTrue();
        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.broken()).isEmpty();
    }
}
