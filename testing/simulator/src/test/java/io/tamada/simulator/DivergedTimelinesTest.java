package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.port.PostgresTask;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member is promoted, acknowledges commits and fails before the DCS or any standby learns of its
/// timeline. The next primary uses the same timeline ID for different WAL, and neither streaming
/// replication nor `pg_rewind` can tell the two branches apart.
///
/// This takes members that do not reserve timeline numbers, such as Patroni or an earlier release.
/// With `check_timeline`, a member that has followed neither cannot take over. In all tests `a` is
/// the first primary and `b` writes the branch that is lost.
@Tag("slow")
class DivergedTimelinesTest {

    private static final Tags PREFERRED = new Tags(Map.of("failover_priority", 2));

    /// Starts a diverged server as a standby whenever there is no leader to compare it with.
    private static final Variant STARTS_DIVERGED_SERVER =
            PolicyMutant.deciding(
                    "starts-diverged-server",
                    "a server on another branch is started while no leader is known",
                    (seen, decision) ->
                            isDivergedAndWithoutLeader(seen)
                                    ? new Decision.Begin(
                                            Rule.START_READ_ONLY,
                                            new PostgresTask.StartStandby(
                                                    Upstream.none(), false, Duration.ofMinutes(5)),
                                            null)
                                    : decision);

    private static boolean isDivergedAndWithoutLeader(Observation seen) {
        ClusterView view = Lies.viewOf(seen);
        return seen.memory().rewind().isUnrewindable()
                && seen.postgres() instanceof LocalPostgres.Stopped
                && !(seen.task() instanceof TaskView.Running)
                && (view == null || view.isLeaderless());
    }

    private static Scenario cluster(Variant variant, boolean cloneDiverged, String... members) {
        Map<String, Tags> tags =
                Map.of("b", PREFERRED, "d", new Tags(Map.of("replicatefrom", "b")));
        return Scenario.of(
                new WithoutIdentity(variant),
                Scenario.setup(
                        List.of(members), Map.of("check_timeline", true), tags, cloneDiverged));
    }

    /// `b` is partitioned during its promotion, acknowledges commits and loses power.
    ///
    /// @return the branch that it wrote
    private static Branch promoteInIsolation(Scenario s) {
        s.await("the promotion of b", () -> s.postgres("b").phase() == Phase.PROMOTING);
        Fault partition = new Fault.Isolate("b", false);
        s.happens(partition);
        Branch lost = awaitCommitOnNewTimeline(s, "b", 2);
        s.happens(new Fault.PowerOff("b"));
        s.ends(partition);
        assertThat(s.dcs().timeline()).as("the timeline in the DCS").isLessThan(2);
        return lost;
    }

    private static Branch awaitCommitOnNewTimeline(Scenario s, String member, int timeline) {
        s.await(
                "a commit of " + member + " on timeline " + timeline,
                () ->
                        s.postgres(member).isWritable()
                                && s.data(member).branch().timeline() == timeline
                                && s.data(member).branch().acknowledgedUpTo() > 0);
        return s.data(member).branch();
    }

    /// `a` fails while all members are at the same position.
    private static void losePrimary(Scenario s) {
        s.awaitSamePosition(s.members().toArray(String[]::new));
        s.happens(new Fault.PowerOff("a"));
    }

    @Test
    void a_former_primary_with_more_wal_replaces_a_timeline_that_was_never_published() {
        Scenario s = cluster(Variant.PRODUCTION, true, "a", "b");
        s.happens(new Fault.CutFromPeers("b"));
        s.await("WAL that b lacks", () -> s.data("a").position() > s.data("b").position());
        s.happens(new Fault.PowerOff("a"));
        Branch lost = promoteInIsolation(s);

        s.ends(new Fault.PowerOff("a"));
        Branch current = awaitCommitOnNewTimeline(s, "a", 2);
        assertThat(current.parent()).isSameAs(lost.parent());
        assertThat(current.forkAt()).isGreaterThan(lost.forkAt());

        assertThat(s.recovers()).isTrue();
        assertThat(s.primary()).isEqualTo("a");
        assertThat(s.decisions("b", Rule.CLONE_DIVERGED)).isNotEmpty();
        assertThat(s.data("b").branch()).isSameAs(current);
        assertThat(s.broken()).containsExactly("TimelineUnique");
    }

    /// `b` and then `c` are promoted at the same position, so their history files are identical.
    /// Then `b` returns.
    private static Branch writeOneTimelineTwice(Scenario s) {
        Branch lost = promoteInIsolation(s);
        Branch current = awaitCommitOnNewTimeline(s, "c", 2);
        assertThat(current).isNotSameAs(lost);
        assertThat(current.forkAt()).isEqualTo(lost.forkAt());
        s.await("c to overtake b", () -> s.data("c").position() > s.data("b").position() + 1000);
        s.ends(new Fault.PowerOff("b"));
        return current;
    }

    @Test
    void a_member_on_another_branch_of_the_same_timeline_is_cloned_before_it_streams() {
        Scenario s = cluster(Variant.PRODUCTION, true, "a", "b", "c");
        losePrimary(s);
        Branch current = writeOneTimelineTwice(s);

        assertThat(s.recovers()).isTrue();
        assertThat(s.primary()).isEqualTo("c");
        assertThat(s.decisions("b", Rule.CLONE_DIVERGED)).isNotEmpty();
        assertThat(s.data("b").branch()).isSameAs(current);
        assertThat(s.broken()).containsExactly("TimelineUnique");
    }

    /// The agent is shut down as its promotion completes. The server acknowledges commits during
    /// the checkpoint that precedes the stop, and the timeline is never published.
    @Test
    void a_member_shut_down_right_after_its_promotion_is_cloned_when_its_timeline_id_is_reused() {
        Scenario s = cluster(Variant.PRODUCTION, true, "a", "b", "c");
        losePrimary(s);
        s.await("the promotion of b", () -> s.postgres("b").phase() == Phase.PROMOTING);
        s.happens(new Fault.PowerOff("c"));
        s.await("b to accept writes", () -> s.postgres("b").isWritable());
        s.happens(new Fault.StopAgent("b"));
        Branch lost = awaitCommitOnNewTimeline(s, "b", 2);
        s.awaitDecision("b", Rule.LEAVE);
        assertThat(s.dcs().timeline()).as("the timeline in the DCS").isLessThan(2);

        s.ends(new Fault.PowerOff("c"));
        Branch current = awaitCommitOnNewTimeline(s, "c", 2);
        assertThat(current).isNotSameAs(lost);
        assertThat(current.forkAt()).isEqualTo(lost.forkAt());

        assertThat(s.recovers()).isTrue();
        assertThat(s.decisions("b", Rule.CLONE_DIVERGED)).isNotEmpty();
        assertThat(s.data("b").branch()).isSameAs(current);
        assertThat(s.broken()).containsExactly("TimelineUnique");
    }

    @Test
    void without_the_comparison_a_diverged_member_would_stream_wal_of_the_other_branch() {
        Scenario s = cluster(Mutants.named("divergence-unseen"), true, "a", "b", "c");
        losePrimary(s);
        writeOneTimelineTwice(s);
        assertThat(s.broken()).containsExactly("TimelineUnique");
        s.passTtls(1);
        assertThat(s.broken()).contains("TimelineGrows");
    }

    @Test
    void a_member_that_ignored_the_comparison_would_stream_wal_of_the_other_branch() {
        Scenario s = cluster(Mutants.named("follows-another-branch"), false, "a", "b", "c");
        losePrimary(s);
        writeOneTimelineTwice(s);
        s.passTtls(1);
        assertThat(s.broken()).contains("TimelineGrows");
    }

    /// The leader's timeline is newer, which usually calls for `pg_rewind`. But the leader descends
    /// from the other timeline 2, and the options forbid removing the data directory.
    @Test
    void a_member_that_can_be_neither_rewound_nor_cloned_waits_for_a_reinitialize() {
        Scenario s = cluster(Variant.PRODUCTION, false, "a", "b", "c");
        losePrimary(s);
        Branch lost = promoteInIsolation(s);
        Branch second = awaitCommitOnNewTimeline(s, "c", 2);
        s.ends(new Fault.PowerOff("a"));
        s.await("a to follow c", () -> s.data("a").branch() == second);
        s.passTtls(1);
        s.happens(new Fault.Switchover("a"));
        Branch current = awaitCommitOnNewTimeline(s, "a", 3);
        assertThat(current.lineage()).contains(second).doesNotContain(lost);

        s.ends(new Fault.PowerOff("b"));
        DecisionLog.Entry refusal = s.awaitDecision("b", Rule.DIVERGED_FOR_GOOD);
        assertThat(LocalProblems.of(refusal.seen(), refusal.step().memory()))
                .asString()
                .contains("tamadactl reinit");
        s.passTtls(3);
        assertThat(s.postgres("b").phase()).isEqualTo(Phase.DOWN);
        assertThat(s.data("b").branch()).isSameAs(lost);

        assertThat(s.recovers()).as("after the operator's reinitialize").isTrue();
        assertThat(s.data("b").branch()).isSameAs(current);
        assertThat(s.decisions("b", Rule.REWIND)).isEmpty();
        assertThat(s.decisions("b", Rule.CLONE_DIVERGED)).isEmpty();
        assertThat(s.broken()).containsExactly("TimelineUnique");
    }

    /// `b` knows that it has diverged, and `d` is configured to replicate from it. The DCS becomes
    /// unreachable, and the primary `c` is lost before it is back.
    ///
    /// @return the branch that `c` wrote
    private static Branch loseDcsAndPrimaryBesideADivergedMember(Scenario s) {
        losePrimary(s);
        s.happens(new Fault.PowerOff("d"));
        Branch current = writeOneTimelineTwice(s);
        s.awaitDecision("b", Rule.DIVERGED_FOR_GOOD);
        s.ends(new Fault.PowerOff("d"));
        assertThat(s.awaitDecision("d", Rule.FOLLOWS).seen().postgres())
                .isInstanceOfSatisfying(
                        LocalPostgres.Standby.class,
                        d -> assertThat(d.upstream()).isEqualTo(upstream("b")));
        assertThat(s.data("d").branch()).isSameAs(current.parent());

        s.happens(new Fault.SilentStore());
        s.awaitDecision("c", Rule.STOP_BEFORE_EDGE);
        s.passTtls(1);
        s.happens(new Fault.PowerOff("c"));
        s.ends(new Fault.SilentStore());
        s.passTtls(3);
        return current;
    }

    private static Upstream upstream(String member) {
        return new Upstream.Member(
                MemberName.of(member), "postgres://" + member + ":5432/postgres");
    }

    @Test
    void a_diverged_member_stays_down_while_no_leader_is_known() {
        Scenario s = cluster(Variant.PRODUCTION, false, "a", "b", "c", "d");
        Branch current = loseDcsAndPrimaryBesideADivergedMember(s);
        assertThat(s.postgres("b").phase()).isEqualTo(Phase.DOWN);
        assertThat(s.data("d").branch()).isSameAs(current.parent());
        assertThat(s.leaseHolder()).isNull();
        // It decided to stay down both while the DCS was unreachable and while the key was free.
        assertThat(s.decisions("b", Rule.STORE_SILENT))
                .anyMatch(entry -> isDivergedAndWithoutLeader(entry.seen()));
        assertThat(s.decisions("b", Rule.DIVERGED_FOR_GOOD))
                .anyMatch(entry -> isDivergedAndWithoutLeader(entry.seen()));

        assertThat(s.recovers()).isTrue();
        assertThat(s.data(s.primary()).branch().lineage()).contains(current);
        assertThat(s.broken()).containsExactly("TimelineUnique");
    }

    @Test
    void a_diverged_member_that_started_would_make_its_branch_the_clusters_history() {
        Scenario s = cluster(STARTS_DIVERGED_SERVER, false, "a", "b", "c", "d");
        Branch current = loseDcsAndPrimaryBesideADivergedMember(s);
        assertThat(s.data(s.primary()).branch().lineage()).doesNotContain(current);
        assertThat(s.broken()).contains("TimelineGrows");
    }

    /// `b` is only partitioned, so it runs as a standby by the time it learns that it has diverged.
    @Test
    void a_cascading_standby_bypasses_a_diverged_member() {
        Scenario s = cluster(Variant.PRODUCTION, false, "a", "b", "c", "d");
        losePrimary(s);
        s.happens(new Fault.PowerOff("d"));
        s.await("the promotion of b", () -> s.postgres("b").phase() == Phase.PROMOTING);
        Fault partition = new Fault.Isolate("b", false);
        s.happens(partition);
        awaitCommitOnNewTimeline(s, "b", 2);
        Branch current = awaitCommitOnNewTimeline(s, "c", 2);
        s.ends(partition);
        s.awaitDecision("b", Rule.DIVERGED_FOR_GOOD);
        s.ends(new Fault.PowerOff("d"));
        s.pass(Duration.ofSeconds(15));
        s.happens(new Fault.PowerOff("c"));
        s.passTtls(4);
        assertThat(s.broken()).containsExactly("TimelineUnique");
        assertThat(s.data(s.primary()).branch().lineage()).contains(current);
    }
}
