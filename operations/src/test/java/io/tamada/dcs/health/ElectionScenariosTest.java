package io.tamada.dcs.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ElectionScenario.Keys;
import io.tamada.dcs.health.ElectionScenario.Survivor;
import io.tamada.dcs.health.ElectionScenario.Trait;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.questions.election.Ballot;
import io.tamada.ha.policy.questions.election.ElectionConditions;
import io.tamada.operations.health.HealthFacts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each survivor decides alone. Together they must not wait for each other, or for a member that
/// excludes itself.
class ElectionScenariosTest {

    private static final int WORLDS = Integer.getInteger("election.worlds", 4000);

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("slow")
    void an_election_has_a_winner_or_a_veto_and_the_outlook_agrees(int survivors) {
        ElectionScenarios.of(survivors, WORLDS).forEach(ElectionScenariosTest::check);
    }

    private static void check(ElectionScenario world) {
        Map<MemberName, Duration> requests = world.race();
        var reports = world.reports();
        FailoverOutlook verdict =
                ClusterHealth.of(
                                new HealthFacts(
                                        "demo", world.view(), world.settings(), true, reports))
                        .failover();

        assertThat(verdict.isPossible())
                .as("%s: %s", world, verdict)
                .isEqualTo(!requests.isEmpty());
        if (verdict.isPossible()) {
            assertThat(requests)
                    .as("%s", world)
                    .containsKey(MemberName.of(verdict.candidates().getFirst()));
        } else if (!isRestored(world)) {
            Ballot ballot =
                    Ballot.election(
                            Eligibility.of(world.view(), world.settings()),
                            reports.keySet(),
                            name ->
                                    reports.getOrDefault(name, MemberReport.unreachable("lost"))
                                            .answer(),
                            new ElectionConditions(true, ElectionScenario.LEADER, null));
            assertThat(ballot.result()).as("%s", world).isInstanceOf(Ballot.Blocked.class);
            assertThat(hasSoundSurvivor(world)).as("%s", world).isFalse();
        }
    }

    /// The last leader has published WAL on one branch and a survivor is on another, so an operator
    /// must choose.
    private static boolean isRestored(ElectionScenario world) {
        return world.keys() == Keys.NOTHING
                && world.survivors().stream().anyMatch(s -> s.timeline() == 2);
    }

    /// Whether a healthy survivor plainly has everything, and no votes are needed. No veto may hold
    /// then, whatever the others are like.
    private static boolean hasSoundSurvivor(ElectionScenario world) {
        int latest = world.keys() == Keys.NOTHING ? 1 : 2;
        List<Trait> healthy = List.of(Trait.NONE, Trait.PREFERRED);
        for (Survivor s : world.survivors()) {
            if (healthy.contains(s.trait())
                    && s.timeline() == latest
                    && s.position() == 1000
                    && (world.mode().equals("off")
                            || (world.mode().equals("on") && s.synchronous()))) {
                return true;
            }
        }
        return false;
    }
}
