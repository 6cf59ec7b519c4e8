package io.tamada.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.jdbc.internal.StatusPollResult.Failure;
import io.tamada.jdbc.internal.StatusPollResult.Report;
import io.tamada.jdbc.internal.StatusPollResult.Role;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyTest {

    private static final long LIMIT = 1024;
    private static final Target STANDBY = new Target(Target.Kind.STANDBY, Target.ANY_LAG, true);
    private static final StatusPollResult.DataIdentity DATA =
            new StatusPollResult.DataIdentity("1", List.of());
    private static final ServerFacts FACTS = new ServerFacts(false, "shop", "1", 2, "notice");

    private final Topology topology = new Topology(Set.of(api("a"), api("b")), List.of(), "1");
    private long now;

    private static Endpoint api(String name) {
        return new Endpoint(new Address(name, 8008), false);
    }

    private static Member member(String name) {
        return new Member(name, api(name), new Address(name, 5432), false);
    }

    private void reports(String name, Role role, long timeline) {
        reports(name, role, timeline, Map.of());
    }

    private void reports(String name, Role role, long timeline, Map<Long, Boolean> reads) {
        topology.answered(
                api(name),
                new Report("shop", name, role, timeline, DATA, null, reads, ++now),
                ++now);
    }

    private void fails(String... names) {
        for (String name : names) {
            topology.answered(api(name), new Failure(new ConnectException()), ++now);
        }
    }

    private void lists(String author, String... names) {
        topology.listed(api(author), Stream.of(names).map(TopologyTest::member).toList(), ++now);
    }

    /// `a` leads on timeline 2, and `b` and `c` are standbys.
    private void healthy() {
        for (String name : List.of("a", "b", "c")) {
            reports(name, name.equals("a") ? Role.LEADER : Role.STANDBY, 2);
            lists(name, "a", "b", "c");
        }
    }

    private List<String> hosts(Target target, boolean patient) {
        return topology.candidates(target, 0, patient, now).stream()
                .map(candidate -> candidate.address().host())
                .toList();
    }

    private List<String> primaries() {
        return hosts(Target.PRIMARY, false);
    }

    private boolean isDeposed(String name) {
        return topology.isDeposed(login(name), now);
    }

    private static Login login(String name) {
        return new Login(
                new Candidate(new Address(name, 5432), false, new MemberId("shop", name), 0),
                FACTS,
                "noon");
    }

    @Test
    void a_confirmed_primary_is_the_only_candidate() {
        healthy();
        fails("b", "c");
        assertThat(primaries()).containsExactly("a");
    }

    @Test
    void a_standby_is_tried_as_the_primary_while_it_holds_the_leader_key() {
        healthy();
        reports("a", Role.STANDBY, 2);
        assertThat(primaries()).isEmpty();
        reports("b", Role.SUCCESSOR, 2);
        assertThat(primaries()).containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource({
        "true,  LEADER,            3, true",
        "true,  LEADER,            2, false",
        "true,  UNVERIFIED_LEADER, 3, false",
        "false, LEADER,            3, true",
        "false, LEADER,            1, true",
        "false, UNVERIFIED_LEADER, 3, true",
        "false, UNVERIFIED_LEADER, 1, false",
        "false, OTHER,             3, false",
        "false, SUCCESSOR,         2, false",
        "false, STANDBY,           2, false"
    })
    void sessions_are_aborted_only_when_a_new_primary_is_confirmed(
            boolean stillLeads, Role role, long timeline, boolean deposed) {
        healthy();
        if (!stillLeads) {
            fails("a");
        }
        reports("b", role, timeline);
        assertThat(isDeposed("a")).isEqualTo(deposed);
    }

    @Test
    void the_holder_of_the_key_wins_over_a_member_that_cannot_see_it() {
        reports("b", Role.UNVERIFIED_LEADER, 3);
        lists("b", "a", "b");
        reports("a", Role.LEADER, 2);
        assertThat(primaries()).containsExactly("a");
    }

    @Test
    void a_delayed_response_of_the_former_primary_changes_nothing() {
        healthy();
        Report delayed = new Report("shop", "a", Role.LEADER, 2, DATA, null, Map.of(), ++now);
        reports("b", Role.LEADER, 3);
        fails("b");
        topology.answered(api("a"), delayed, ++now);

        assertThat(isDeposed("b")).isFalse();
        assertThat(topology.candidates(Target.PRIMARY, 0, false, now))
                .allMatch(candidate -> candidate.minTimeline() == 3);
        assertThat(primaries()).startsWith("b");
    }

    @Test
    void without_any_answer_all_members_are_tried_and_none_is_deposed() {
        healthy();
        reports("c", Role.LEADER, 3);
        now += Topology.MAX_REPORT_AGE;
        assertThat(primaries()).containsExactly("c", "a", "b");
        assertThat(Stream.of("a", "b", "c")).noneMatch(this::isDeposed);
    }

    @Test
    void a_primary_without_agent_is_remembered_until_another_one_leads() {
        healthy();
        fails("a");
        lists("b", "b", "c");
        assertThat(primaries()).containsExactly("a");

        reports("c", Role.LEADER, 3);
        lists("c", "c");
        assertThat(isDeposed("a")).isTrue();
        fails("b", "c");
        assertThat(topology.candidates(Target.PRIMARY, 0, false, now))
                .filteredOn(Candidate::published)
                .extracting(Candidate::address)
                .containsExactly(new Address("c", 5432));
    }

    @Test
    void an_unlisted_seed_is_tried_on_the_port_of_the_other_servers() {
        fails("a");
        reports("b", Role.STANDBY, 2);
        lists("b", "b");
        assertThat(topology.candidates(Target.PRIMARY, 0, true, now))
                .containsExactly(new Candidate(new Address("a", 5432), false, null, 0));
    }

    @Test
    void an_alias_is_judged_by_its_timeline() {
        healthy();
        Candidate alias = new Candidate(new Address("alias", 5432), false, null, 0);
        assertThat(topology.isDeposed(new Login(alias, FACTS, null), now)).isFalse();
        reports("b", Role.LEADER, 3);
        assertThat(topology.isDeposed(new Login(alias, FACTS, null), now)).isTrue();
    }

    @Test
    void a_member_of_another_cluster_is_ignored() {
        healthy();
        fails("a");
        topology.answered(
                api("b"),
                new Report("other", "b", Role.LEADER, 9, DATA, null, Map.of(), ++now),
                now);
        lists("b", "b", "x");
        assertThat(isDeposed("a")).isFalse();
        assertThat(primaries()).doesNotContain("x");
        assertThat(topology.failures().get(api("b"))).hasMessageContaining("cluster other");
    }

    @Test
    void a_patroni_that_reports_no_name_is_known_by_its_address() {
        topology.answered(
                api("b"), new Report("shop", null, Role.LEADER, 1, DATA, null, Map.of(), now), now);
        lists("b", "a", "b");
        assertThat(hosts(Target.PRIMARY, true)).containsExactly("b");
    }

    @Test
    void a_dcs_watch_is_enough_and_yields_to_a_newer_leader() {
        List<Member> all = List.of(member("a"), member("b"), member("c"));
        topology.watched("shop", "1", all, "a", 1, now);
        now += 10 * Topology.MAX_REPORT_AGE;
        assertThat(primaries()).containsExactly("a");
        topology.watched("shop", "1", all, "b", 2, ++now);
        assertThat(isDeposed("a")).isTrue();
        reports("c", Role.LEADER, 3);
        assertThat(primaries()).containsExactly("c");
    }

    @Test
    void standbys_must_pass_their_check() {
        healthy();
        Target limited = new Target(Target.Kind.PREFER_STANDBY, LIMIT, true);
        assertThat(hosts(limited, true)).as("not checked yet").isEmpty();

        reports("a", Role.LEADER, 2, Map.of(LIMIT, false));
        reports("b", Role.STANDBY, 2, Map.of(LIMIT, false));
        reports("c", Role.STANDBY, 2, Map.of(LIMIT, true));
        assertThat(hosts(limited, true)).containsExactly("c", "a");
        assertThat(topology.refusesReads(login("b"), LIMIT, now)).isTrue();

        fails("c");
        assertThat(hosts(limited, true)).as("its lag is unknown").containsExactly("a");
        assertThat(topology.refusesReads(login("c"), LIMIT, now)).isFalse();
    }

    @Test
    void a_standby_without_api_keeps_its_last_known_tag() {
        healthy();
        Member tagged = new Member("c", api("c"), new Address("c", 5432), true);
        topology.listed(api("a"), List.of(member("a"), member("b"), tagged), now);
        fails("b", "c");
        assertThat(hosts(STANDBY, false)).containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource({
        "a, moved, noon, false",
        "a, moved, , false",
        "a, moved, night, true",
        "renamed, a, noon, false",
        "renamed, a, night, true"
    })
    void a_server_is_recognized_when_its_address_or_name_changes(
            String name, String host, String started, boolean deposed) {
        healthy();
        topology.answered(
                api("a"),
                new Report("shop", name, Role.LEADER, 2, DATA, started, Map.of(), ++now),
                now);
        topology.listed(
                api("a"), List.of(new Member(name, api("a"), new Address(host, 5432), false)), now);
        assertThat(primaries()).containsExactly(host);
        assertThat(isDeposed("a")).isEqualTo(deposed);
    }

    @Test
    void any_and_prefer_primary_also_use_standbys() {
        healthy();
        reports("a", Role.LEADER, 2, Map.of(LIMIT, false));
        reports("b", Role.STANDBY, 2, Map.of(LIMIT, true));
        reports("c", Role.STANDBY, 2, Map.of(LIMIT, false));
        Target preferring = new Target(Target.Kind.PREFER_PRIMARY, LIMIT, true);
        assertThat(hosts(new Target(Target.Kind.ANY, LIMIT, true), true)).containsExactly("a", "b");
        assertThat(hosts(preferring, true)).containsExactly("a");
        fails("a");
        assertThat(hosts(preferring, true)).containsExactly("a", "b");
    }

    @Test
    void only_an_authenticated_list_adds_a_name_to_verify() {
        healthy();
        assertThat(topology.trustedHosts(login("c").server())).containsExactlyInAnyOrder("a", "b");
        Endpoint secure = new Endpoint(new Address("a", 8008), true);
        for (Endpoint seed : List.of(secure, api("a"))) {
            TrustedHosts hosts = new TrustedHosts(Set.of(seed), List.of());
            hosts.listed(secure, List.of(member("c")));
            assertThat(hosts.of(new Address("c", 5432), List.of()).contains("c"))
                    .isEqualTo(seed.https());
        }
    }
}
