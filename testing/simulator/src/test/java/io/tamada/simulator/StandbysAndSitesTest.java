package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.Sites;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Stalled synchronous standbys and lost sites. `a` leads, and every two members share a site.
@Tag("slow")
class StandbysAndSitesTest {
    private static Scenario cluster(
            Variant variant,
            String members,
            Object mode,
            String crossSite,
            Map<String, Tags> tags) {
        return Scenario.of(
                variant,
                Scenario.setup(
                        List.of(members.split("", 0)),
                        Map.of("synchronous_mode", mode, "synchronous_cross_site", crossSite),
                        tags,
                        true));
    }

    private static Scenario cluster(String members, Object mode, String crossSite) {
        return cluster(Variant.PRODUCTION, members, mode, crossSite, Map.of());
    }

    private static String voters(Scenario cluster) {
        return cluster.dcs().sync().value().standbys().stream()
                .map(MemberName::value)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "quorum"})
    void a_stalled_standby_is_replaced_and_comes_back_after_it_has_kept_up(String mode) {
        Scenario cluster = cluster("abc", mode, "prefer_remote");
        assertThat(voters(cluster)).isEqualTo("c");
        cluster.happens(new Fault.StallWal("c"));
        cluster.pass(Duration.ofSeconds(8));
        assertThat(voters(cluster)).isEqualTo("b");
        assertThat(cluster.isWrittenTo()).isTrue();
        cluster.passTtls(3);
        cluster.heal();
        cluster.pass(Duration.ofSeconds(15));
        assertThat(voters(cluster)).isEqualTo("b");
        cluster.passTtls(2);
        assertThat(voters(cluster)).isEqualTo("c");
        assertThat(cluster.broken()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ab, any, b", "abc, any, bc", "abc, remote_only, c"})
    void without_a_better_standby_commits_keep_waiting(
            String members, String crossSite, String stalled) {
        Scenario cluster = cluster(members, true, crossSite);
        String before = voters(cluster);
        cluster.awaitSamePosition(members.split("", 0));
        stalled.chars()
                .forEach(member -> cluster.happens(new Fault.StallWal(Character.toString(member))));
        cluster.passTtls(2);
        assertThat(voters(cluster)).isEqualTo(before);
        assertThat(cluster.isWrittenTo()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_replaced_standby_is_not_promoted(boolean mutant) {
        Scenario cluster =
                cluster(
                        mutant ? Mutants.named("swaps-without-key") : Variant.PRODUCTION,
                        "abc",
                        true,
                        "any",
                        Map.of());
        cluster.happens(new Fault.StallWal(voters(cluster)));
        cluster.pass(Duration.ofSeconds(8));
        cluster.happens(new Fault.PowerOff("a"));
        cluster.passTtls(3);
        assertThat(cluster.broken())
                .isEqualTo(mutant ? List.of("NoConfirmedCommitLost") : List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "on, prefer_remote",
        "on, balanced",
        "quorum, prefer_remote",
        "quorum, remote_only"
    })
    void the_other_site_takes_over_with_all_commits(String mode, String crossSite) {
        Scenario cluster = cluster("abc", mode, crossSite);
        cluster.happens(new Fault.PowerOff("a"), new Fault.PowerOff("b"));
        cluster.passTtls(3);
        assertThat(cluster.primary()).isEqualTo("c");
        assertThat(cluster.isWrittenToSoon()).isTrue();
        assertThat(cluster.recovers()).isTrue();
        assertThat(cluster.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "quorum"})
    void strict_mode_does_not_fall_back_to_an_excluded_site(String mode) {
        Scenario cluster = cluster("ab", mode, "any");
        cluster.happens(
                new Fault.Configure("synchronous_mode_strict", true),
                new Fault.Configure("synchronous_cross_site", "remote_only"));
        cluster.passTtls(1);
        assertThat(voters(cluster)).isEmpty();
        assertThat(cluster.isWrittenTo()).isFalse();
    }

    @Test
    void balanced_takes_each_site_in_turn() {
        Scenario cluster = cluster("abcde", true, "balanced");
        cluster.happens(new Fault.Configure("synchronous_node_count", 3));
        cluster.passTtls(1);
        assertThat(voters(cluster)).matches("b[cd]e");
    }

    @Test
    void the_leaders_site_comes_before_a_priority() {
        Scenario cluster =
                cluster(
                        Variant.PRODUCTION,
                        "abc",
                        false,
                        "any",
                        Map.of("c", new Tags(Map.of("failover_priority", 5))));
        cluster.stopClients();
        cluster.passTtls(1);
        cluster.happens(new Fault.PowerOff("a"));
        assertThat(cluster.successorOf("a")).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "quorum"})
    void a_switchover_goes_to_the_requested_site_or_nowhere(String mode) {
        Scenario cluster = cluster("abcde", mode, "any");
        cluster.switchOverToSite("s9");
        cluster.passTtls(1);
        assertThat(cluster.primary()).isEqualTo("a");
        cluster.switchOverToSite("s1");
        cluster.passTtls(1);
        assertThat(cluster.primary()).isIn("c", "d");
        assertThat(Sites.current(cluster.dcs().status())).isEqualTo("s1");
        assertThat(cluster.broken()).isEmpty();
    }
}
