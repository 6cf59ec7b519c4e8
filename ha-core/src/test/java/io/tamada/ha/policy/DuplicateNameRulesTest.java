package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.internal.MemberExtras;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DuplicateNameRulesTest {

    /// The leader key has this member's name, and its member key names these locations.
    private static Given keyOf(String location) {
        return given().leader("a")
                .member("a", m -> m.extra(MemberExtras.parse(Map.of("location", location))))
                .data(new DataFacts(Set.of("here", "parent"), null, DataFacts.Interrupted.NOTHING));
    }

    @Test
    void a_restarted_agent_takes_its_own_key_back() {
        keyOf("deleted parent").primary().runCycle().passes(Rule.LEASE_REGAINED).ends(Rule.LEADS);
    }

    @Test
    void a_copy_waits_and_exits_when_the_key_does_not_expire() {
        Given copy = keyOf("elsewhere").down(ControlData.State.IN_PRODUCTION);

        copy.runCycle().goes(Rule.WAIT_FOR_OWN_KEY);
        copy.later(Duration.ofSeconds(69)).runCycle().goes(Rule.WAIT_FOR_OWN_KEY);
        copy.later(Duration.ofSeconds(1)).runCycle().exits(Rule.DUPLICATE_NAME, 1);
    }

    @Test
    void a_copy_that_accepts_writes_is_fenced() {
        keyOf("elsewhere").primary().runCycle().fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_rebooted_machine_joins_when_its_old_key_has_expired() {
        Given rebooted = keyOf("before").standbyDown().leader("b");

        rebooted.runCycle().goes(Rule.WAIT_FOR_OWN_KEY);
        rebooted.without("a").runCycle().ends(Rule.START_STANDBY);
    }
}
