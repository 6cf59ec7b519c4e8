package io.tamada.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.invariant.GuardIsLastResort;
import io.tamada.simulator.invariant.GuardStandsDown;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.invariant.LeaseHonoured;
import io.tamada.simulator.invariant.NoConfirmedCommitLost;
import io.tamada.simulator.invariant.NofailoverHonoured;
import io.tamada.simulator.invariant.NothingDeletedWithoutReason;
import io.tamada.simulator.invariant.OneBootstrap;
import io.tamada.simulator.invariant.OneWritablePrimary;
import io.tamada.simulator.invariant.StandbyClusterIsReadOnly;
import io.tamada.simulator.invariant.TimelineGrows;
import io.tamada.simulator.invariant.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The oracle itself is tested: whatever an invariant forbids is done here without any engine, and
/// must be seen; and what looks like it and is allowed must not be.
class PlantedViolationsTest {

    private static final long SECOND = 1_000_000_000L;

    private final BatonScheduler scheduler = new BatonScheduler(3);
    private final World world = new World(scheduler, true, Story.untold());
    private final Judgement judgement = new Judgement(world);
    private final PostgresServer a = world.addMachine("a").postgres();
    private final PostgresServer b = world.addMachine("b").postgres();
    private final PostgresServer c = world.addMachine("c").postgres();

    @BeforeEach
    void aLeadsAndTheOthersStream() {
        store("initialize", "7000000000001");
        store("leader", "a");
        a.install(new DataDirectory(new SystemId("7000000000001"), 1000));
        a.start(false);
        pass(5);
        for (PostgresServer standby : List.of(b, c)) {
            standby.install(new DataDirectory(a.data()));
            follow(standby, "a");
            standby.start(true);
        }
        pass(15);
        assertThat(List.of(b, c)).allMatch(PostgresServer::isStreaming);
    }

    private void store(String key, String value) {
        world.store().force(key, value);
    }

    private void pass(long seconds) {
        scheduler.runUntil(scheduler.nowNanos() + seconds * SECOND);
    }

    private void follow(PostgresServer standby, String name) {
        Objects.requireNonNull(world.machine(name))
                .postgres()
                .data()
                .slots
                .put(standby.machine().name(), Slot.physical(0));
        standby.followFrom(new Upstream.Member(MemberName.of(name), "postgres://" + name));
    }

    private void commit(PostgresServer server, long bytes) {
        server.commit(bytes, _ -> {});
        pass(2);
    }

    private void promote(PostgresServer server) {
        server.promote();
        pass(3);
        assertThat(server.isWritable()).isTrue();
    }

    private List<String> broken() {
        return judgement.violations().stream().map(Violation::invariant).distinct().toList();
    }

    @Test
    void a_promotion_beside_the_source_cluster_is_seen() {
        world.observe(new StandbyClusterIsReadOnly(judgement));
        world.source().create();
        pass(2);
        promote(b);
        assertThat(broken()).containsExactly("StandbyClusterIsReadOnly");
    }

    @Nested
    class OnePrimary {

        @BeforeEach
        void watched() {
            world.observe(new OneWritablePrimary(judgement));
        }

        @Test
        void a_second_primary_is_seen_when_it_begins() {
            promote(b);
            assertThat(broken()).containsExactly("OneWritablePrimary");
        }

        @Test
        void a_former_primary_is_seen_when_it_goes_on_to_acknowledge() {
            commit(a, 100);
            a.machine().freeze();
            promote(b);
            commit(b, 100);
            assertThat(broken()).isEmpty();
            a.machine().thaw();
            commit(a, 100);
            assertThat(broken()).containsExactly("OneWritablePrimary");
        }

        @Test
        void one_after_the_other_is_fine() {
            commit(a, 100);
            a.crash();
            promote(b);
            commit(b, 100);
            assertThat(broken()).isEmpty();
        }

        @Test
        void nobody_guards_in_pause() {
            judgement.pausedUntil(Long.MAX_VALUE);
            promote(b);
            commit(a, 100);
            commit(b, 100);
            commit(a, 100);
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Guard {

        private boolean excused;

        @BeforeEach
        void watched() {
            world.observe(new GuardIsLastResort(judgement, _ -> excused));
            world.observe(new GuardStandsDown(judgement));
        }

        private void aIsGuarded() {
            var _ = a.machine().guard().activate(Duration.ofSeconds(1), Duration.ofSeconds(1));
            a.machine().guard().keepAlive(a.machine().clock().nanos() + SECOND);
        }

        private void theLeaseOfAEnds() {
            aIsGuarded();
            pass(2);
        }

        @Test
        void a_guard_may_be_left_armed_only_beside_a_server_that_runs() {
            aIsGuarded();
            a.machine().guard().close();
            assertThat(broken()).isEmpty();
            a.crash();
            a.machine().guard().close();
            assertThat(broken()).containsExactly("GuardStandsDown");
        }

        @Test
        void a_healthy_primary_that_is_killed_by_its_guard_is_seen() {
            theLeaseOfAEnds();
            assertThat(broken()).containsExactly("GuardIsLastResort");
        }

        @Test
        void whoever_could_not_act_may_be_killed() {
            excused = true;
            theLeaseOfAEnds();
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Lease {

        @BeforeEach
        void watched() {
            world.observe(new LeaseHonoured(judgement));
        }

        @Test
        void a_commit_acknowledged_under_anothers_lease_is_seen() {
            store("leader", "b");
            commit(a, 100);
            assertThat(broken()).containsExactly("LeaseHonoured");
        }

        @Test
        void its_holder_may_acknowledge() {
            commit(a, 100);
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Commits {

        @BeforeEach
        void watched() {
            world.observe(new NoConfirmedCommitLost(judgement));
        }

        private void onlyBHas(long bytes) {
            world.network().block("a", "c");
            commit(a, bytes);
            a.crash();
            pass(1);
        }

        private void synchronous() {
            store("config", "{\"synchronous_mode\": true}");
            store("sync", "{\"leader\": \"a\", \"sync_standby\": \"b\"}");
        }

        @Test
        void a_promotion_without_an_acknowledged_commit_is_seen() {
            synchronous();
            onlyBHas(100);
            promote(c);
            assertThat(broken()).containsExactly("NoConfirmedCommitLost");
        }

        @Test
        void who_has_it_may_be_promoted() {
            synchronous();
            onlyBHas(100);
            promote(b);
            assertThat(broken()).isEmpty();
        }

        @Test
        void an_operator_may_accept_the_loss() {
            synchronous();
            onlyBHas(100);
            judgement.lossIsAcceptedOn("c");
            promote(c);
            assertThat(broken()).isEmpty();
        }

        @Test
        void an_operator_may_switch_the_mode_off_while_nobody_leads() {
            synchronous();
            onlyBHas(100);
            store("config", "{\"synchronous_mode\": false}");
            promote(c);
            assertThat(broken()).isEmpty();
        }

        @Test
        void a_key_claimed_before_the_promotion_promises_nothing_for_earlier_commits() {
            store("config", "{\"synchronous_mode\": true}");
            onlyBHas(100);
            store("sync", "{\"leader\": \"c\"}");
            promote(c);
            assertThat(broken()).isEmpty();
        }

        @Test
        void a_key_claimed_before_the_promotion_hides_no_loss_from_those_who_waited() {
            synchronous();
            onlyBHas(100);
            store("sync", "{\"leader\": \"c\"}");
            promote(c);
            assertThat(broken()).containsExactly("NoConfirmedCommitLost");
        }

        @Test
        void a_primary_that_starts_with_old_data_is_seen_as_well() {
            synchronous();
            onlyBHas(100);
            c.stopFast();
            pass(5);
            c.start(false);
            pass(5);
            assertThat(broken()).containsExactly("NoConfirmedCommitLost");
        }

        @Test
        void a_laggard_beyond_the_bound_is_seen() {
            onlyBHas(2_000_000);
            store("status", "{\"optime\": " + a.data().position() + "}");
            promote(c);
            assertThat(broken()).containsExactly("AsyncLossBound");
        }

        @Test
        void a_published_position_that_is_too_old_hides_nothing() {
            world.network().block("a", "c");
            for (int i = 0; i < 40; i++) {
                commit(a, 60_000);
            }
            pass(80);
            commit(a, 100);
            a.crash();
            pass(1);
            promote(c);
            assertThat(broken()).containsExactly("AsyncLossBound");
        }

        @Test
        void a_laggard_within_the_bound_is_fine() {
            onlyBHas(500_000);
            store("status", "{\"optime\": " + a.data().position() + "}");
            promote(c);
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Timelines {

        @BeforeEach
        void watched() {
            world.observe(new TimelineGrows(judgement));
        }

        /// c has all of a's log; b leads on and dies; then c takes the same number.
        private void bothPromotedFromOnePosition(long secondsOfB) {
            commit(a, 100);
            a.crash();
            pass(1);
            promote(b);
            commit(b, 100);
            pass(secondsOfB);
            commit(b, 100);
            b.crash();
            pass(1);
            promote(c);
            commit(c, 100);
        }

        @Test
        void a_timeline_written_twice_is_seen() {
            bothPromotedFromOnePosition(60);
            assertThat(broken()).containsExactly("TimelineGrows");
        }

        @Test
        void a_timeline_that_the_published_history_names_is_not_written_again() {
            store("history", "[[1, " + a.data().position() + ", \"no recovery target\"]]");
            bothPromotedFromOnePosition(0);
            assertThat(broken()).containsExactly("TimelineGrows");
        }

        @Test
        void a_timeline_of_a_moment_that_nobody_knew_of_may_be_written_again() {
            bothPromotedFromOnePosition(0);
            assertThat(broken()).isEmpty();
        }

        /// c leads from before a commit that b has: b is outside of the history from then on.
        @Test
        void a_branch_outside_the_history_is_seen_when_it_is_promoted() {
            world.observe(new NoConfirmedCommitLost(judgement));
            world.network().block("a", "c");
            commit(a, 100);
            a.crash();
            pass(1);
            promote(c);
            commit(c, 100);
            pass(60);
            commit(c, 100);
            assertThat(broken()).isEmpty();
            c.crash();
            promote(b);
            assertThat(broken()).containsExactly("TimelineGrows");
        }

        @Test
        void a_stream_of_another_log_of_the_same_number_is_seen() {
            a.crash();
            pass(1);
            promote(b);
            promote(c);
            commit(c, 1_000);
            b.stopFast();
            pass(20);
            commit(c, 100_000);
            follow(b, "c");
            b.start(true);
            pass(10);
            assertThat(broken()).contains("TimelineGrows");
        }

        @Test
        void one_leader_after_the_other_is_fine() {
            commit(a, 100);
            a.crash();
            pass(1);
            promote(b);
            follow(c, "b");
            commit(b, 100);
            pass(20);
            b.crash();
            pass(1);
            promote(c);
            commit(c, 100);
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Births {

        @BeforeEach
        void watched() {
            world.observe(new NoConfirmedCommitLost(judgement));
            world.observe(new OneBootstrap(judgement));
            commit(a, 100);
        }

        @Test
        void writes_for_another_cluster_are_seen() {
            a.crash();
            b.crash();
            pass(1);
            b.install(new DataDirectory(new SystemId("7000000000002"), 1_000_000));
            b.start(false);
            pass(5);
            judgement.lossIsAcceptedOn("b");
            commit(b, 100);
            assertThat(broken()).contains("OneBootstrap");
        }

        @Test
        void the_loss_of_the_clusters_name_is_seen() {
            world.store().remove("initialize", Precondition.whatever());
            assertThat(broken()).containsExactly("OneBootstrap");
        }

        @Test
        void a_second_birth_that_begins_is_seen() {
            store("initialize", "");
            assertThat(broken()).containsExactly("OneBootstrap");
        }

        @Test
        void the_name_may_be_written_again() {
            store("initialize", "7000000000001");
            assertThat(broken()).isEmpty();
        }

        @Test
        void a_failover_is_no_birth() {
            a.crash();
            promote(b);
            commit(b, 100);
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Nofailover {

        @BeforeEach
        void watched() {
            world.observe(new NoConfirmedCommitLost(judgement));
            world.observe(
                    new NofailoverHonoured(
                            judgement,
                            name ->
                                    name.equals("b")
                                            ? new Tags(Map.of("nofailover", true))
                                            : Tags.NONE));
            commit(a, 100);
            a.crash();
            pass(1);
        }

        @Test
        void a_promotion_of_who_must_not_lead_is_seen() {
            promote(b);
            assertThat(broken()).containsExactly("NofailoverHonoured");
        }

        @Test
        void no_operator_changes_that() {
            judgement.lossIsAcceptedOn("b");
            promote(b);
            assertThat(broken()).containsExactly("NofailoverHonoured");
        }

        @Test
        void the_others_may_lead() {
            promote(c);
            assertThat(broken()).isEmpty();
        }
    }

    @Nested
    class Deletion {

        private void removeFrom(PostgresServer server) {
            server.crash();
            pass(1);
            server.removeData("diverged");
        }

        private void watched(boolean divergedMayGo) {
            world.observe(new NoConfirmedCommitLost(judgement));
            world.observe(new NothingDeletedWithoutReason(judgement, divergedMayGo));
        }

        @Test
        void data_that_nobody_gave_up_is_missed() {
            watched(false);
            removeFrom(c);
            assertThat(broken()).containsExactly("NothingDeletedWithoutReason");
        }

        @Test
        void an_operator_may_give_it_up() {
            watched(false);
            judgement.wipeIsAcceptedOn("c");
            removeFrom(c);
            assertThat(broken()).isEmpty();
        }

        @Test
        void the_last_copy_of_a_commit_is_missed_whatever_the_options_say() {
            watched(true);
            world.network().block("a", "b");
            world.network().block("a", "c");
            commit(a, 100);
            removeFrom(a);
            assertThat(broken()).containsExactly("NothingDeletedWithoutReason");
        }

        @Test
        void a_copy_that_others_have_may_go() {
            watched(true);
            commit(a, 100);
            removeFrom(a);
            assertThat(broken()).isEmpty();
        }

        @Test
        void a_bootstrap_is_not_discarded_under_a_leader() {
            watched(true);
            c.crash();
            pass(1);
            c.removeData("failed bootstrap");
            assertThat(broken()).containsExactly("NothingDeletedWithoutReason");
        }
    }
}
