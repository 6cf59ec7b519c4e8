package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.sender;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Tags;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyChoiceRulesTest {
    private final Given a = given().iLead().config("synchronous_mode", true).sync("a", "b", 0);

    private CycleResult aSecondLater(long primary, long synchronous, long spare) {
        a.now += Duration.ofSeconds(1).toNanos();
        return a.primary(
                        1,
                        primary,
                        "b",
                        sender("b", "sync", synchronous),
                        sender("c", "async", spare))
                .runCycle();
    }

    @Test
    void a_stalled_standby_stays_in_the_key_until_its_successor_has_confirmed() {
        a.commitsWait = true;
        aSecondLater(2000, 1000, 2000).never(Rule.SYNC_NAMES);
        aSecondLater(2000, 1000, 2000).never(Rule.SYNC_NAMES);
        CycleResult cycle = aSecondLater(2000, 1000, 2000);
        assertThat(cycle.never(Rule.SYNC_KEY).ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("2 (b,c)"));

        cycle =
                a.primary(1, 2000, "2 (b,c)", sender("b", "sync", 1000), sender("c", "sync", 2000))
                        .runCycle();
        assertThat(cycle.rules()).containsSubsequence(Rule.SYNC_KEY, Rule.SYNC_NAMES);
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("c"));
    }

    /// One query reads the primary's position first, and the standbys' an instant later.
    @Test
    void a_stall_that_begins_during_the_probe_is_detected_too() {
        a.commitsWait = true;
        aSecondLater(1000, 1000, 2000).never(Rule.SYNC_NAMES);
        aSecondLater(2000, 1000, 2000).never(Rule.SYNC_NAMES);
        aSecondLater(2000, 1000, 2000).never(Rule.SYNC_NAMES);
        assertThat(aSecondLater(2000, 1000, 2000).ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("2 (b,c)"));
    }

    @Test
    void a_replaced_standby_returns_at_once_if_its_successor_may_not_lead() {
        a.member("c", m -> m.tags(new Tags(Map.of("nofailover", true)))).commitsWait = true;
        for (int second = 0; second < 3; second++) {
            aSecondLater(2000, 1000, 2000);
        }
        CycleResult cycle =
                a.sync("a", "c", 0)
                        .primary(
                                1, 2000, "c", sender("b", "async", 2000), sender("c", "sync", 2000))
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("2 (b,c)"));
    }

    @Test
    void a_replacement_standby_that_stalls_is_replaced_in_turn() {
        a.member("c", m -> m.tags(new Tags(Map.of("sync_priority", 2))))
                .primary(1, 2000, "2 (b,c)", sender("b", "sync", 2000), sender("c", "sync", 1000));
        a.runCycle().never(Rule.SYNC_NAMES);
        assertThat(
                        a.later(Duration.ofSeconds(2))
                                .runCycle()
                                .never(Rule.SYNC_KEY)
                                .ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("b"));
    }

    @Test
    void a_standby_that_lags_in_a_bulk_load_stays() {
        a.commitsWait = true;
        for (int i = 1; i < 9; i++) {
            aSecondLater(i * 100_000L, 1000L + i, i * 100_000L).never(Rule.SYNC_NAMES);
        }
    }

    @Test
    void a_spare_that_is_slow_too_replaces_nobody() {
        a.commitsWait = true;
        for (int i = 1; i < 9; i++) {
            aSecondLater(9000, 1000, 1000L + i).never(Rule.SYNC_NAMES);
        }
    }

    /// A standby reports its replay position late unless a commit waits for it.
    @Test
    void an_outdated_position_report_replaces_no_standby() {
        for (int i = 1; i < 9; i++) {
            aSecondLater(2000, 1000, 2000).never(Rule.SYNC_NAMES);
        }
    }

    private Given inSites(String crossSite) {
        return a.site("a", "east")
                .site("b", "east")
                .site("c", "west")
                .config("synchronous_cross_site", crossSite);
    }

    @ParameterizedTest
    @CsvSource({"prefer_remote, c, b", "balanced, c, b", "prefer_local, b, c", "remote_only, c, c"})
    void a_standby_that_can_be_promoted_comes_before_the_preferred_site(
            String crossSite, String nofailover, String chosen) {
        CycleResult cycle =
                inSites(crossSite)
                        .member(nofailover, m -> m.tags(new Tags(Map.of("nofailover", true))))
                        .sync("a", "", 0)
                        .primary(
                                1, 2000, "", sender("b", "async", 2000), sender("c", "async", 2000))
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(chosen));
    }

    @Test
    void lag_is_measured_against_the_best_standby_of_all_sites() {
        CycleResult cycle =
                inSites("local_only")
                        .config("maximum_lag_on_syncnode", 100)
                        .sync("a", "", 0)
                        .primary(
                                1, 9000, "", sender("b", "async", 2000), sender("c", "async", 2000))
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("b"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "on | 0 | 2 (b,c) | c",
                "quorum | 0 | ANY 2 (b,c) | ANY 1 (c)",
                "quorum | 1 | ANY 1 (b,c) | ANY 1 (__patroni_strict_sync_replica_placeholder__)"
            })
    void strict_mode_keeps_an_absent_standby_of_an_allowed_site_if_it_has_every_commit(
            String mode, int quorum, String before, String after) {
        CycleResult cycle =
                inSites("remote_only")
                        .config("synchronous_mode", mode)
                        .config("synchronous_mode_strict", true)
                        .sync("a", "bc", quorum)
                        .primary(
                                1,
                                2000,
                                before,
                                sender("b", mode.equals("on") ? "sync" : "quorum", 2000))
                        .runCycle();
        assertThat(cycle.rules()).containsSubsequence(Rule.SYNC_KEY, Rule.SYNC_NAMES);
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(after));
    }

    @Test
    void the_timeout_can_be_turned_off() {
        a.config("synchronous_standby_timeout", 0).commitsWait = true;
        for (int i = 1; i < 9; i++) {
            aSecondLater(2000, 1000, 2000).never(Rule.SYNC_NAMES);
        }
    }

    @ParameterizedTest
    @CsvSource({"east, east, c", "east, west, b", "west, east, c", "west, west, c"})
    void a_copy_comes_from_the_same_site(String leader, String tagged, String source) {
        Decision decision =
                given().site("a", "east")
                        .site("b", leader)
                        .site("c", tagged)
                        .member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))))
                        .postgres(new LocalPostgres.NoData(null))
                        .runCycle()
                        .last()
                        .decision();
        assertThat(((Decision.Begin) decision).task())
                .isEqualTo(new PostgresTask.Clone(Given.upstreamOf(source), false));
    }
}
