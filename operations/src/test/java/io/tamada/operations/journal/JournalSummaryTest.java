package io.tamada.operations.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournalSummaryTest {

    private static final Instant START = Instant.parse("2026-11-23T18:00:00Z");

    private final List<JournalRecord> records = new ArrayList<>();

    /// The decision texts are empty: the summary must not depend on them.
    private void add(int second, String member, Rule... rules) {
        for (Rule rule : rules) {
            records.add(
                    new JournalRecord(
                            START.plusSeconds(second),
                            member,
                            records.size(),
                            "",
                            rule.label(),
                            "",
                            List.of(),
                            "",
                            1,
                            Map.of()));
        }
    }

    private JournalSummary summary(@Nullable String leader) {
        records.sort(Comparator.comparing(JournalRecord::at));
        return JournalSummary.of(leader, records);
    }

    @BeforeEach
    void bootstrap() {
        add(0, "pg0", Rule.BOOTSTRAP_LEAD, Rule.LEADS);
        add(5, "pg1", Rule.FOLLOWS);
    }

    private void electPg1() {
        add(100, "pg1", Rule.WIN_RACE);
        add(101, "pg1", Rule.PROMOTE, Rule.LEADS);
    }

    @Test
    void an_agent_restart_does_not_hide_the_bootstrap() {
        add(50, "pg0", Rule.LEASE_REGAINED, Rule.LEADS);
        assertThat(summary("pg0").since()).isEqualTo(START);
        assertThat(summary("pg0").reason()).isEqualTo("bootstrapped the cluster");
    }

    @Test
    void a_failover_is_traced_to_the_first_step_down() {
        add(90, "pg0", Rule.HUNG, Rule.RELEASE_CRASHED);
        add(95, "pg2", Rule.LEAVE_STOPS);
        electPg1();
        assertThat(summary("pg1").since()).isEqualTo(START.plusSeconds(101));
        assertThat(summary("pg1").reason()).isEqualTo("PostgreSQL on pg0 was unresponsive");
        assertThat(summary("pg1").decisions())
                .extracting(JournalRecord::rule)
                .containsExactly("hung", "win_race", "promote");
    }

    @Test
    void the_clock_of_the_previous_leader_may_be_ahead() {
        add(102, "pg0", Rule.HAND_OVER);
        electPg1();
        assertThat(summary("pg1").reason()).isEqualTo("switchover from pg0");
    }

    @Test
    void a_cancelled_switchover_is_not_the_cause() {
        add(20, "pg0", Rule.HAND_OVER, Rule.GO_ON_LEADING, Rule.LEADS);
        electPg1();
        assertThat(summary("pg1").reason())
                .isEqualTo("failover after the leader lease of pg0 expired");
    }

    @Test
    void an_abandoned_switchover_is_shown_until_another_member_leads() {
        assertThat(JournalSummary.abandoned(records)).isNull();
        add(20, "pg0", Rule.HAND_OVER, Rule.CLEAR_REQUEST, Rule.GO_ON_LEADING, Rule.LEADS);
        assertThat(JournalSummary.abandoned(records))
                .isNotNull()
                .extracting(JournalRecord::rule)
                .isEqualTo("go_on_leading");
        electPg1();
        assertThat(JournalSummary.abandoned(records)).isNull();
    }

    @Test
    void a_leader_that_nobody_replaced_did_not_switch_over() {
        add(20, "pg0", Rule.HAND_OVER);
        add(50, "pg0", Rule.WIN_RACE, Rule.PROMOTE, Rule.LEADS);
        assertThat(summary("pg0").reason())
                .isEqualTo("resumed as the leader after an abandoned switchover");
    }

    @Test
    void a_switchover_to_a_member_that_is_gone_is_not_the_cause() {
        add(20, "pg0", Rule.HAND_OVER);
        add(25, "pg0", Rule.FOLLOWS);
        electPg1();
        assertThat(summary("pg1").reason()).contains("the previous leader is not available");
    }

    @Test
    void a_shutdown_is_known_without_the_journal_of_the_previous_leader() {
        records.removeIf(record -> record.member().equals("pg0"));
        List<String> because = List.of("pg0 was the leader and has shut down");
        records.add(
                new JournalRecord(
                        START.plusSeconds(100),
                        "pg1",
                        9,
                        "",
                        "win_race",
                        "",
                        because,
                        "",
                        1,
                        Map.of()));
        add(101, "pg1", Rule.PROMOTE, Rule.LEADS);
        assertThat(summary("pg1").reason()).isEqualTo("pg0 was shut down");
    }

    @Test
    void a_leader_may_be_promoted_again_after_a_crash() {
        electPg1();
        add(200, "pg1", Rule.START_TO_PROMOTE);
        add(201, "pg1", Rule.PROMOTE);
        assertThat(summary("pg1").reason()).isEqualTo("resumed as the leader after a restart");
    }

    @Test
    void a_standby_leader_is_elected_and_later_promoted() {
        add(99, "pg0", Rule.HAND_OVER);
        add(100, "pg1", Rule.WIN_RACE, Rule.LEADS_STANDBY_CLUSTER);
        assertThat(summary("pg1").reason()).isEqualTo("switchover from pg0");
        add(200, "pg1", Rule.PROMOTE);
        assertThat(summary("pg1").reason()).isEqualTo("promotion of the standby cluster");
    }

    @Test
    void without_a_leader_the_last_step_down_is_the_cause() {
        assertThat(summary(null).reason()).isEmpty();
        add(90, "pg0", Rule.STOP_BEFORE_EDGE);
        assertThat(summary(null).reason()).isEqualTo("pg0 could not reach the DCS");
    }

    @Test
    void an_earlier_term_says_nothing_about_the_current_one() {
        add(50, "pg0", Rule.FOLLOWS);
        add(90, "pg0", Rule.LEADS);
        assertThat(summary("pg0").since()).isNull();
        assertThat(summary("pg0").decisions()).isEmpty();
    }
}
