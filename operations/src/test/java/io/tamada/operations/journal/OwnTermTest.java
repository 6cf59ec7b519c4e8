package io.tamada.operations.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Rule;
import io.tamada.operations.protocol.JsonBinding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OwnTermTest {

    private static Map<String, @Nullable Object> term(Rule... rules) {
        List<JournalRecord> records = new ArrayList<>();
        for (Rule rule : rules) {
            int n = records.size();
            Map<String, String> facts =
                    rule == Rule.WIN_RACE
                            ? Map.of("former_leader", "a", "former_leader_seen", "earlier")
                            : Map.of();
            records.add(
                    new JournalRecord(
                            Instant.ofEpochSecond(n),
                            "b",
                            n,
                            "",
                            rule.label(),
                            "",
                            List.of(),
                            "",
                            1,
                            facts));
        }
        return JsonBinding.write(OwnTerm.of(MemberName.of("b"), records));
    }

    @Test
    void a_leader_reports_how_it_took_over() {
        assertThat(term(Rule.FOLLOWS, Rule.WIN_RACE, Rule.PROMOTE, Rule.LEADS))
                .isEqualTo(
                        Map.of(
                                "kind", "failover",
                                "since", "1970-01-01T00:00:02Z",
                                "former_leader", "a",
                                "former_leader_seen", "earlier"));
    }

    @Test
    void a_former_leader_has_rejoined_only_if_it_still_had_its_data() {
        assertThat(term(Rule.LEADS, Rule.REWIND, Rule.FOLLOWS)).containsOnlyKeys("rejoined");
        assertThat(term(Rule.LEADS, Rule.CLONE, Rule.FOLLOWS)).isEmpty();
        assertThat(term(Rule.CLONE, Rule.FOLLOWS)).isEmpty();
    }
}
