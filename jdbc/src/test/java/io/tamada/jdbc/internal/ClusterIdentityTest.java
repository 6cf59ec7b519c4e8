package io.tamada.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.jdbc.internal.StatusPollResult.Report;
import io.tamada.jdbc.internal.StatusPollResult.Role;
import java.net.ConnectException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which responses the [Topology] accepts. Each host has one member, which lists only itself.
class ClusterIdentityTest {

    private static final Target ANY = new Target(Target.Kind.ANY, Target.ANY_LAG, true);

    private Topology topology = url(null, "a", "b");
    private long now;

    private static Topology url(@Nullable String systemId, String... hosts) {
        return new Topology(
                Set.copyOf(Stream.of(hosts).map(ClusterIdentityTest::api).toList()),
                List.of(),
                systemId);
    }

    private static Endpoint api(String host) {
        return new Endpoint(new Address(host, 8008), false);
    }

    private void reports(
            String host, String scope, Role role, @Nullable String id, String... upgrade) {
        topology.answered(
                api(host),
                new Report(
                        scope,
                        host,
                        role,
                        1,
                        new StatusPollResult.DataIdentity(id, List.of(upgrade)),
                        null,
                        Map.of(Target.ANY_LAG, role == Role.STANDBY),
                        ++now),
                now);
        topology.listed(
                api(host),
                List.of(new Member(host, api(host), new Address(host, 5432), false)),
                now);
    }

    private void fails(String host) {
        topology.answered(api(host), new StatusPollResult.Failure(new ConnectException()), ++now);
    }

    private List<String> hosts(Target target) {
        return topology.candidates(target, 0, true, now).stream()
                .map(each -> each.address().host())
                .toList();
    }

    private Login logIn(String clusterName, @Nullable String id) throws SQLException {
        return topology.identify(
                topology.candidates(Target.PRIMARY, 0, true, now).get(0),
                new ServerFacts(false, clusterName, id, 1, "notice"),
                now);
    }

    private Login healthy() throws SQLException {
        reports("a", "shop", Role.LEADER, "1");
        reports("b", "shop", Role.STANDBY, "1");
        return logIn("shop", "1");
    }

    @ParameterizedTest
    @CsvSource({"other, 2", "shop, 2", "copy, 1"})
    void another_cluster_is_not_tried_and_aborts_no_session(String scope, String id)
            throws SQLException {
        Login session = healthy();
        fails("a");
        for (Role role : Role.values()) {
            reports("b", scope, role, id);
            assertThat(hosts(ANY)).containsOnly("a");
            assertThat(topology.isDeposed(session, now)).isFalse();
        }
        assertThatThrownBy(() -> logIn(scope, id)).hasMessageContaining("not accepted");
    }

    @Test
    void a_server_that_hides_its_identifier_needs_its_rest_api() throws SQLException {
        healthy();
        logIn("adopted", null);
        fails("a");
        logIn("adopted", "1");
        assertThatThrownBy(() -> logIn("shop", null)).hasMessageContaining("grant EXECUTE");
    }

    @Test
    void the_fastest_response_does_not_choose_the_cluster() {
        topology = url(null, "a", "b", "c");
        reports("c", "shop", Role.LEADER, "2");
        assertThat(hosts(ANY)).isEmpty();
        reports("a", "shop", Role.LEADER, "1");
        topology.decideIdentity(false, now);
        assertThat(hosts(ANY)).isEmpty();
        assertThat(topology.dispute(now)).contains("set systemIdentifier");
        reports("b", "shop", Role.STANDBY, "1");
        assertThat(hosts(ANY)).containsExactly("a", "b");
    }

    @Test
    void an_unreachable_seed_is_not_awaited_forever() {
        reports("a", "shop", Role.LEADER, "1");
        topology.decideIdentity(false, now);
        assertThat(hosts(Target.PRIMARY)).containsExactly("a");
    }

    @Test
    void a_seed_without_data_leads_to_the_others() {
        topology = url(null, "b");
        reports("b", "shop", Role.OTHER, null);
        reports("a", "shop", Role.LEADER, "1");
        assertThat(hosts(Target.PRIMARY)).containsExactly("a");
    }

    @Test
    void an_upgrade_and_its_rollback_are_followed() throws SQLException {
        Login before = healthy();
        reports("a", "shop", Role.LEADER, "2", "1", "2");
        Login upgraded = logIn("shop", "2");
        assertThat(topology.isDeposed(before, now)).isTrue();
        reports("b", "shop", Role.STANDBY, "1", "1");
        assertThat(hosts(ANY)).as("a member with an outdated view").containsExactly("a");

        reports("b", "shop", Role.LEADER, "1", "1", "2");
        reports("a", "shop", Role.UNVERIFIED_LEADER, "2", "1", "2");
        assertThat(hosts(ANY)).containsExactly("b");
        assertThat(topology.isDeposed(upgraded, now)).isTrue();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"1", "2"})
    void an_application_starts_while_a_standby_has_the_old_version(@Nullable String configured) {
        topology = url(configured, "a", "b");
        reports("b", "shop", Role.OTHER, "1");
        reports("a", "shop", Role.LEADER, "2", "1", "2");
        assertThat(hosts(Target.PRIMARY)).containsExactly("a");
    }

    @Test
    void the_other_site_takes_over_only_from_a_primary_that_is_gone() throws SQLException {
        reports("b", "west", Role.STANDBY_LEADER, "1");
        reports("a", "east", Role.LEADER, "1");
        Login session = logIn("east", "1");
        reports("b", "west", Role.LEADER, "1");
        assertThat(topology.isDeposed(session, now)).isFalse();
        fails("a");
        assertThat(topology.isDeposed(session, now)).isTrue();

        fails("b");
        reports("a", "east", Role.LEADER, "1");
        assertThat(hosts(ANY)).as("the lost site returns as it was").containsOnly("b");
        reports("a", "east", Role.STANDBY_LEADER, "1");
        reports("a", "east", Role.LEADER, "1");
        assertThat(hosts(Target.PRIMARY)).containsExactly("a");
    }

    @Test
    void an_application_does_not_choose_between_two_primary_sites() {
        reports("a", "east", Role.LEADER, "1");
        reports("b", "west", Role.LEADER, "1");
        assertThat(hosts(ANY)).isEmpty();
        assertThat(topology.dispute(now)).contains("[east, west]");
        fails("a");
        reports("b", "west", Role.LEADER, "1");
        assertThat(hosts(Target.PRIMARY)).containsExactly("b");
    }
}
