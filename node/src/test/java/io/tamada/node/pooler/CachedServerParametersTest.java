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

class CachedServerParametersTest {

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
    void cached_parameters_are_outdated_only_if_the_server_may_report_others(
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
        CachedServerParameters cached =
                new CachedServerParameters(new PoolerTarget.Address("pg1", 5432), before);
        CachedServerParameters current =
                new CachedServerParameters(new PoolerTarget.Address(host, 5432), now);

        assertThat(cached.isOutdatedBy(current, true)).isEqualTo(withFile);
        assertThat(cached.isOutdatedBy(current, false)).isEqualTo(withoutFile);
    }

    /// A change after the pause would abort the logins of the clients that have waited.
    @Test
    void an_upgrade_is_one_change_before_its_server_starts() {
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
    void a_missing_system_identifier_changes_nothing() {
        Incarnation before = new Incarnation(SYSTEM, 3);

        assertThat(Incarnation.of(null, leader("primary", "running", 3), before)).isEqualTo(before);
    }
}
