package io.tamada.node.pooler;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GreetingTest {

    private static final SystemId SYSTEM = new SystemId("7000000001");

    private static MemberStatus leader(String role, String state, int timeline) {
        return MemberStatus.builder(new MemberName("leader"))
                .role(role)
                .state(state)
                .timeline(timeline == 0 ? null : Timeline.of(timeline))
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        // The role of pg1 on timeline 3; what leads now; outdated with and without an include file
        "primary, pg1, 7000000001, primary, running, 3, false, false",
        "primary, pg1, 7000000001, primary, restarting, 0, false, false",
        "primary, pg1, 7000000001, primary, running, 0, false, false",
        "standby_leader, pg1, 7000000001, standby_leader, running, 4, false, false",
        "primary, pg2, 7000000001, primary, running, 4, false, false",
        // A promotion, a demotion, and both while nobody was looking
        "standby_leader, pg1, 7000000001, primary, running, 4, true, true",
        "standby_leader, pg2, 7000000001, primary, running, 4, false, true",
        "primary, pg1, 7000000001, standby_leader, running, 3, true, true",
        "primary, pg1, 7000000001, primary, running, 4, true, true",
        // An upgrade or its rollback
        "primary, pg1, 7000000002, primary, stopped, 0, true, true",
        "primary, pg1, 7000000002, primary, running, 3, true, true",
        "primary, pg2, 7000000002, primary, running, 3, false, true",
        "primary, pg2, 7000000000, primary, running, 3, true, true"
    })
    void isOutdatedOnlyIfTheServerMayGreetDifferently(
            String formerRole,
            String host,
            String system,
            String role,
            String state,
            int timeline,
            boolean withFile,
            boolean withoutFile) {
        Incarnation before =
                requireNonNull(Incarnation.of(SYSTEM, leader(formerRole, "running", 3), null));
        Incarnation now =
                requireNonNull(
                        Incarnation.of(
                                new SystemId(system), leader(role, state, timeline), before));
        Greeting cached = new Greeting(new Target.Address("pg1", 5432), before);
        Greeting current = new Greeting(new Target.Address(host, 5432), now);

        assertThat(cached.isOutdatedBy(current, true)).isEqualTo(withFile);
        assertThat(cached.isOutdatedBy(current, false)).isEqualTo(withoutFile);
    }

    /// A change after the pause would abort the logins of the clients that have waited.
    @Test
    void anUpgradeIsOneChangeBeforeItsServerStarts() {
        SystemId upgraded = new SystemId("7000000002");
        Incarnation paused =
                Incarnation.of(
                        upgraded, leader("primary", "stopped", 0), new Incarnation(SYSTEM, 3));

        // The start reports its end before a probe has seen the server.
        assertThat(Incarnation.of(upgraded, leader("replica", "running", 0), paused))
                .isEqualTo(paused);
        assertThat(Incarnation.of(upgraded, leader("primary", "running", 1), paused))
                .isEqualTo(paused);
    }

    @Test
    void aMissingSystemIdentifierChangesNothing() {
        Incarnation before = new Incarnation(SYSTEM, 3);

        assertThat(Incarnation.of(null, leader("primary", "running", 3), before)).isEqualTo(before);
    }
}
