package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.questions.SiteHandover;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.Divergence;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A running cluster is demoted, and the other site may lack its last WAL.
class SiteHandoverRulesTest {

    private static final Upstream REMOTE =
            new Upstream.Remote(new StandbyCluster("far", 5432, null, List.of(), null, null, null));

    private static Given demoted(String from) {
        return given().config(
                        "standby_cluster",
                        Map.of("host", "far", "port", 5432, "handover_from", from))
                .iLead()
                .postgres(standby(1, 1000, REMOTE, null));
    }

    private static String handoverFrom(DcsEntry written) {
        return String.valueOf(StandbyCluster.handoverFrom(((DcsEntry.Config) written).document()));
    }

    @Test
    void the_primary_stops_only_after_it_has_recorded_the_handover() {
        CycleResult cycle =
                given().standbyCluster()
                        .iLead()
                        .primary()
                        .refuses(Rule.BEGIN_SITE_HANDOVER)
                        .runCycle();

        cycle.never(Rule.DEMOTE_CLUSTER);
        assertThat(handoverFrom(cycle.wrote(Rule.BEGIN_SITE_HANDOVER))).isEqualTo("a");
    }

    @Test
    void nothing_is_recorded_for_a_site_that_is_known_only_by_its_archive() {
        given().config("standby_cluster", Map.of("restore_command", "fetch"))
                .iLead()
                .primary()
                .runCycle()
                .goes(Rule.DEMOTE_CLUSTER);
    }

    @Test
    void the_handover_ends_when_the_other_site_has_the_wal() {
        CycleResult cycle = demoted("a").compared(new Divergence.None()).runCycle();

        assertThat(handoverFrom(cycle.wrote(Rule.END_SITE_HANDOVER))).isEqualTo("null");
    }

    @Test
    void the_handover_stays_open_with_an_alarm_while_the_other_site_may_lack_wal() {
        Given unknown = demoted("a").compared(new Divergence.Undecided("unreachable"));

        unknown.runCycle().never(Rule.END_SITE_HANDOVER);
        assertThat(SiteHandover.problem(unknown.observation())).isNotNull();
    }

    @Test
    void only_the_former_primary_can_end_the_handover() {
        demoted("b").compared(new Divergence.None()).runCycle().never(Rule.END_SITE_HANDOVER);
    }

    @Test
    void no_member_is_rewound_until_an_operator_ends_the_handover() {
        CycleResult kept =
                demoted("b")
                        .rewind(new RewindState.Check())
                        .compared(new Divergence.Diverged("ahead"))
                        .runCycle()
                        .never(Rule.REWIND);

        kept.after().standbyCluster().runCycle().ends(Rule.REWIND);
    }

    /// A follower on timeline 2 whose data has diverged from the other site's.
    private static Given follower(MemberRole leader, int leadersTimeline) {
        return given().standbyCluster()
                .member("b", m -> m.role(leader).timeline(Timeline.of(leadersTimeline)))
                .postgres(standby(2, 1000, Given.upstreamOf("b"), null))
                .rewind(new RewindState.Check())
                .compared(new Divergence.Diverged("ahead"));
    }

    @Test
    void a_follower_that_sees_the_demotion_before_the_primary_does_is_not_rewound() {
        follower(MemberRole.PRIMARY, 2).runCycle().never(Rule.REWIND);
        follower(MemberRole.PRIMARY, 3).runCycle().never(Rule.REWIND);
    }

    @Test
    void a_follower_is_rewound_only_after_its_leader() {
        follower(MemberRole.STANDBY_LEADER, 2).runCycle().never(Rule.REWIND);
        follower(MemberRole.STANDBY_LEADER, 2)
                .member("b", m -> m.state(PostgresState.STOPPED).timeline(null))
                .runCycle()
                .never(Rule.REWIND);
        follower(MemberRole.STANDBY_LEADER, 1).runCycle().ends(Rule.REWIND);
        follower(MemberRole.STANDBY_LEADER, 3).runCycle().ends(Rule.REWIND);
    }
}
