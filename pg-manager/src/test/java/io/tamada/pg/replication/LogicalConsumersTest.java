package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.pg.sql.RequiredStandbys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogicalConsumersTest {

    private static final List<String> LISTED = List.of("b", "c");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # mode | the slot is           | standby names | standby slots | ahead
                    true   | declared option       | b             | b             | false
                    true   | declared              | b             | b             | true
                    true   | declared option       | b             | ''            | true
                    true   | declared option       | b             | c             | true
                    true   | declared option       | ''            | ''            | true
                    true   | declared option       | 2 (b,c)       | b             | true
                    quorum | declared option       | ANY 1 (b,c)   | far, "c"      | false
                    false  | declared option       | b             | b             | true
                    true   | synchronized option   | b             | ''            | true
                    true   | foreign               | b             | ''            | false
                    true   | declared lost         | b             | ''            | false
                    """)
    void a_consumer_is_ahead_if_its_slot_outlives_a_failover_and_waits_for_too_few_standbys(
            String mode, String is, String names, String standbySlots, boolean ahead) {
        Map<String, ?> feed = Map.of("feed", Map.of("database", "app", "plugin", "pgoutput"));
        Map<String, Object> dynamic =
                Map.of(
                        "synchronous_mode",
                        mode,
                        "slots",
                        is.contains("declared") ? feed : Map.of());
        SlotFacts slot =
                new SlotFacts(
                        true,
                        true,
                        Lsn.of(5),
                        "app",
                        "pgoutput",
                        false,
                        is.contains("synchronized"),
                        false,
                        is.contains("lost"),
                        false);

        LogicalConsumers consumers =
                LogicalConsumers.of(
                        ClusterSettings.of(ConfigDocument.of(dynamic)),
                        Map.of("feed", slot),
                        is.contains("option") ? Set.of("feed") : Set.of(),
                        RequiredStandbys.parse(names),
                        standbySlots);

        assertThat(consumers.ahead()).isEqualTo(ahead ? List.of("feed") : List.of());
    }

    private static QuorumLag at(int second, QuorumLag before, long b, long c) {
        return before.next(
                LISTED,
                1,
                Map.of("b", Lsn.of(b), "c", Lsn.of(c)),
                Duration.ofSeconds(second).toNanos());
    }

    @Test
    void a_standby_that_follows_within_one_sample_is_not_behind() {
        assertThat(at(1, at(0, QuorumLag.START, 20, 10), 30, 20).behind()).isEmpty();
    }

    @Test
    void a_disconnected_standby_is_behind_at_once() {
        assertThat(QuorumLag.START.next(LISTED, 1, Map.of("c", Lsn.of(5)), 0).behind())
                .containsExactly("b");
    }

    @Test
    void a_stalled_standby_is_behind_until_it_has_kept_up_for_a_while() {
        QuorumLag stalled = at(1, at(0, QuorumLag.START, 20, 10), 20, 10);

        assertThat(stalled.behind()).containsExactly("c");
        assertThat(at(30, stalled, 20, 20).behind()).containsExactly("c");
        assertThat(at(31, stalled, 20, 20).behind()).isEmpty();
    }

    @Test
    void the_standby_that_stalls_now_comes_before_one_that_has_recovered() {
        QuorumLag recovered = at(2, at(1, at(0, QuorumLag.START, 10, 20), 10, 20), 30, 20);

        assertThat(at(3, recovered, 30, 20).behind()).containsExactly("c", "b");
    }
}
