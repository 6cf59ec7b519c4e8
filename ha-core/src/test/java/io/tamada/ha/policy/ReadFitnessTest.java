package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.streaming;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.policy.questions.standby.ReadFitness;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.Supply;
import io.tamada.ha.port.Divergence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A standby is offered for reads only if it can follow the leader.
class ReadFitnessTest {

    private static boolean serves(Given member) {
        member.runCycle();
        Observation seen = member.observation();
        return !ReadFitness.isUnfit(seen, seen.memory());
    }

    /// The standby has just started, and the cluster has left its timeline at 1000.
    private static Given returned(long position) {
        return given().history(1000)
                .member("b", b -> b.timeline(Timeline.of(2)))
                .rewind(new RewindState.Unsuspected())
                .postgres(standby(1, position, Upstream.none(), null));
    }

    private static Given withoutLeader(long position) {
        return returned(position)
                .tag("nofailover", true)
                .nobodyLeads()
                .postgres(standby(1, position, Upstream.none(), null));
    }

    private static Given disconnected(Given member) {
        return member.postgres(standby(1, 1000, upstreamOf("b"), null));
    }

    @Test
    void a_diverged_standby_serves_no_reads_with_or_without_a_leader() {
        Given a = returned(1500).compared(new Divergence.Diverged("forked", true));
        assertThat(serves(a)).isFalse();
        assertThat(serves(a.storeSilent())).isFalse();
        assertThat(serves(a.storeReturns().nobodyLeads())).isFalse();
    }

    @Test
    void the_history_in_the_dcs_decides_until_a_comparison_does() {
        Divergence undecided = new Divergence.Undecided("no response");
        assertThat(serves(returned(1500).compared(undecided))).isFalse();
        assertThat(serves(withoutLeader(1500))).isFalse();
        assertThat(serves(returned(1000).compared(undecided))).isTrue();
        assertThat(serves(withoutLeader(1000))).isTrue();
    }

    @Test
    void a_standby_of_another_cluster_serves_no_reads() {
        assertThat(serves(given().paused().store(v -> v.initialized(Given.FOREIGN)))).isFalse();
    }

    @Test
    void a_standby_whose_wal_was_removed_serves_no_reads_until_it_streams() {
        Given a = given().optime(5000);
        assertThat(serves(a)).isTrue();
        disconnected(a).missingWal(new MissingWal("removed", false, Duration.ZERO));
        assertThat(serves(a)).isFalse();

        // Without a source, nothing shows any more that the WAL is missing.
        Supply found = a.observation().memory().standby().supply();
        Given later = disconnected(given().optime(5000)).remember(m -> m.supply = found);
        assertThat(serves(later.storeSilent())).isFalse();
        assertThat(serves(later.storeReturns().postgres(streaming(1, 2000, upstreamOf("b")))))
                .isTrue();
    }

    @Test
    void a_standby_that_starts_behind_the_leader_serves_reads_once_it_receives_wal() {
        Given a = disconnected(given().optime(5000));
        assertThat(serves(a)).isFalse();
        assertThat(serves(a.postgres(streaming(1, 1000, upstreamOf("b"))))).isTrue();
        assertThat(serves(disconnected(given().optime(5000).tag("nostream", true)))).isTrue();
    }

    @Test
    void a_standby_that_loses_its_stream_serves_reads_until_the_alarm() {
        Given a = given().optime(5000);
        assertThat(serves(a)).isTrue();
        assertThat(serves(disconnected(a))).isTrue();
        assertThat(serves(a.later(Duration.ofMinutes(10)))).isFalse();
    }

    /// Restarts the primary as a standby, from which these applications stream.
    private static Given demoted(Given primary, String... followers) {
        primary.storeSilent().runCycle();
        List<WalSender> senders =
                Stream.of(followers).map(name -> Given.sender(name, "async", 1000)).toList();
        Lsn end = Lsn.of(1000);
        return primary.idle()
                .noLease()
                .postgres(
                        new LocalPostgres.Standby(
                                Given.server(1, senders, Map.of()),
                                Lsn.ZERO,
                                end,
                                null,
                                false,
                                null,
                                Upstream.none(),
                                null));
    }

    private static Given leading() {
        Given a = given().iLead().primary();
        a.runCycle();
        return a;
    }

    @Test
    void a_former_primary_without_the_dcs_serves_reads_only_if_no_failover_can_have_happened() {
        assertThat(serves(demoted(leading()))).isFalse();
        assertThat(serves(demoted(leading(), "pg_receivewal"))).isFalse();
        assertThat(serves(demoted(leading(), "c"))).isTrue();

        Given alone = leading().without("b").without("c");
        alone.runCycle();
        assertThat(serves(demoted(alone))).isTrue();

        Given rebooted =
                given().down(ControlData.State.IN_PRODUCTION).remember(m -> m.lastHealthy = null);
        assertThat(serves(demoted(rebooted))).isFalse();
        assertThat(serves(rebooted.tag("nofailover", true).storeReturns())).isTrue();
    }

    @Test
    void the_only_member_serves_reads_when_it_restarts_without_the_dcs() {
        Given only = given().without("b").without("c").leader("a");
        only.down(ControlData.State.IN_PRODUCTION).started(ClusterRecord.of(only.view));

        assertThat(serves(demoted(only))).isTrue();
    }

    @Test
    void a_standby_serves_reads_however_long_the_leader_or_the_dcs_is_gone() {
        Given leaderless = given().optime(5000).tag("nofailover", true).nobodyLeads();
        for (Given a : new Given[] {leaderless, given().optime(5000).storeSilent()}) {
            assertThat(serves(disconnected(a))).isTrue();
            assertThat(serves(a.later(Duration.ofMinutes(10)))).isTrue();
            assertThat(serves(a.later(Duration.ofMinutes(10)))).isTrue();
        }
    }
}
