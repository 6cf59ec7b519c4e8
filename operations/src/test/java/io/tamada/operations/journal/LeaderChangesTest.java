package io.tamada.operations.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.policy.Rule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderChangesTest {

    private static final Instant START = Instant.parse("2026-11-23T18:00:00Z");

    private final List<JournalRecord> records = new ArrayList<>();
    private final List<TimelineHistory.Switch> switches = new ArrayList<>();

    private void add(int second, String member, Map<String, String> facts, Rule... rules) {
        for (Rule rule : rules) {
            Instant at = START.plusSeconds(second).plusMillis(records.size());
            records.add(
                    new JournalRecord(
                            at,
                            member,
                            records.size(),
                            "",
                            rule.label(),
                            "",
                            List.of(),
                            "",
                            1,
                            facts));
        }
    }

    private void add(int second, String member, Rule... rules) {
        add(second, member, Map.of(), rules);
    }

    private void published(int second, @Nullable String leader) {
        String time = leader == null ? null : START.plusSeconds(second).toString();
        switches.add(
                new TimelineHistory.Switch(
                        Timeline.of(switches.size() + 1), Lsn.of(second), "", time, leader));
    }

    /// @param down the members whose journal is not available
    private List<String> changes(String... down) {
        List<JournalRecord> available =
                records.stream()
                        .filter(r -> !List.of(down).contains(r.member()))
                        .sorted(JournalRecord.ORDER)
                        .toList();
        return LeaderChanges.of(new TimelineHistory(switches), available).stream()
                .map(c ->
                        "%s %s>%s"
                                .formatted(
                                        c.summary().kind().code(),
                                        c.summary().former(),
                                        c.leader()))
                .toList();
    }

    @BeforeEach
    void bootstrap() {
        add(0, "pg1", Rule.BOOTSTRAP_LEAD, Rule.LEADS);
        add(5, "pg2", Rule.FOLLOWS);
        add(5, "pg3", Rule.FOLLOWS);
    }

    private void switchToPg2() {
        add(99, "pg1", Rule.HAND_OVER);
        add(100, "pg2", Map.of("former_leader", "pg1", "cause", "switchover"), Rule.WIN_RACE);
        add(100, "pg2", Rule.PROMOTE, Rule.PROMOTE);
    }

    @Test
    void a_bootstrap_is_no_change() {
        assertThat(changes()).isEmpty();
    }

    @Test
    void either_journal_explains_a_switchover() {
        switchToPg2();
        published(101, "pg2");
        assertThat(changes()).containsExactly("switchover pg1>pg2");
        assertThat(changes("pg1")).containsExactly("switchover pg1>pg2");
        assertThat(changes("pg2")).containsExactly("switchover pg1>pg2");
        assertThat(changes("pg1", "pg2")).containsExactly("unknown null>pg2");
    }

    @Test
    void a_term_that_the_history_lacks_is_shown() {
        switchToPg2();
        add(101, "pg2", Rule.LEAVE_STOPS);
        add(102, "pg3", Map.of("former_leader", "pg2", "cause", "shutdown"), Rule.WIN_RACE);
        add(102, "pg3", Rule.PROMOTE, Rule.CLEAR_WON_REQUEST, Rule.LEADS);
        published(103, "pg3");
        assertThat(changes()).containsExactly("switchover pg1>pg2", "handover pg2>pg3");
        assertThat(changes("pg2")).isEqualTo(changes());
    }

    @Test
    void a_leader_that_did_not_publish_its_name_is_named_by_its_successor() {
        switchToPg2();
        add(130, "pg3", Map.of("former_leader", "pg2"), Rule.WIN_RACE);
        add(130, "pg3", Rule.PROMOTE, Rule.CLEAR_WON_REQUEST, Rule.LEADS);
        published(101, null);
        published(131, "pg3");
        assertThat(changes()).containsExactly("switchover pg1>pg2", "failover pg2>pg3");
        assertThat(changes("pg2")).isEqualTo(changes());
        assertThat(changes("pg1", "pg2", "pg3"))
                .containsExactly("unknown null>null", "unknown null>pg3");
    }

    @Test
    void a_leader_without_a_journal_does_not_inherit_the_cause_of_its_predecessor() {
        add(99, "pg1", Rule.HAND_OVER);
        published(101, "patroni");
        add(130, "pg3", Rule.WIN_RACE, Rule.PROMOTE, Rule.LEADS);
        published(131, "pg3");
        assertThat(changes()).containsExactly("switchover pg1>patroni", "unknown patroni>pg3");
    }

    @Test
    void a_leader_that_returns_quickly_does_not_alter_the_earlier_change() {
        switchToPg2();
        published(100, "pg2");
        add(101, "pg1", Rule.FOLLOWS);
        add(102, "pg2", Rule.LEAVE_STOPS);
        add(103, "pg1", Map.of("former_leader", "pg2"), Rule.WIN_RACE);
        add(103, "pg1", Rule.PROMOTE, Rule.LEADS);
        published(103, "pg1");
        assertThat(changes()).containsExactly("switchover pg1>pg2", "handover pg2>pg1");
    }

    @Test
    void a_standby_leader_changes_without_a_timeline() {
        add(99, "pg1", Rule.HAND_OVER);
        add(100, "pg3", Rule.WIN_RACE, Rule.FOLLOWS_STANDBY_LEADER);
        add(100, "pg2", Rule.WIN_RACE, Rule.LEADS_STANDBY_CLUSTER);
        assertThat(changes()).containsExactly("switchover pg1>pg2");
    }
}
