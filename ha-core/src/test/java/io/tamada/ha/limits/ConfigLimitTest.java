package io.tamada.ha.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConfigLimitTest {
    private static ConfigDocument withRules(int count) {
        String rule = "host tenant_00001 app_00001 10.100.100.0/24 scram-sha-256";
        return ConfigDocument.of(
                Map.of("postgresql", Map.of("pg_hba", Collections.nCopies(count, rule))));
    }

    @Test
    void five_thousand_access_rules_fit() {
        assertThat(ConfigLimit.objection(ConfigDocument.EMPTY, withRules(5_000))).isNull();
    }

    @Test
    void text_counts_with_the_escapes_that_the_dcs_stores() {
        assertThat(objectionTo("e".repeat(490_000))).isNull();
        assertThat(objectionTo("\"".repeat(260_000))).contains("exceed");
        assertThat(objectionTo("€".repeat(80_000))).isNull();
        assertThat(objectionTo("€".repeat(90_000))).contains("exceed");
    }

    @Test
    void the_configuration_has_the_same_depth_limit_as_a_file() {
        String deepest = "a" + ".a".repeat(Input.DEPTH_MAX - 1);
        ConfigDocument empty = ConfigDocument.EMPTY;

        assertThat(ConfigLimit.objection(empty, empty.with(deepest, 1))).isNull();
        assertThat(ConfigLimit.objection(empty, empty.with(deepest, List.of())))
                .contains("50 levels");
    }

    private static @Nullable String objectionTo(String text) {
        return ConfigLimit.objection(ConfigDocument.EMPTY, ConfigDocument.of(Map.of("x", text)));
    }

    @Test
    void an_oversized_configuration_can_be_paused_and_shrunk_but_cannot_grow() {
        ConfigDocument large = withRules(12_000);

        assertThat(
                        ConfigLimit.objection(
                                large, large.patched(ConfigDocument.of(Map.of("pause", true)))))
                .isNull();
        assertThat(ConfigLimit.objection(large, withRules(11_000))).isNull();
        assertThat(ConfigLimit.objection(large, withRules(12_001))).contains("exceed");
    }

    @Test
    void no_change_makes_a_large_configuration_unreadable() {
        ConfigDocument empty = ConfigDocument.EMPTY;
        ConfigDocument largest = empty.with("a", Collections.nCopies(59_996, 1));

        assertThat(ConfigLimit.isReadable(largest.with("pause", true).root())).isTrue();
        assertThat(ConfigLimit.objection(largest, largest.with("pause", true))).isNull();
        assertThat(
                        ConfigLimit.objection(
                                largest, empty.with("a", Collections.nCopies(40_000, List.of()))))
                .contains("exceed");
    }

    @Test
    void an_unreadable_configuration_can_begin_a_pause_but_not_end_it() {
        ConfigDocument running = ConfigDocument.of(Map.of("ttl", 20));
        ConfigDocument paused = running.with("pause", true);
        ConfigDocument empty = ConfigDocument.EMPTY;

        assertThat(UnreadConfig.applyTo(running, empty.with("pause", true))).isEqualTo(paused);
        assertThat(UnreadConfig.applyTo(paused, empty.with("pause", false))).isEqualTo(paused);
        assertThat(UnreadConfig.applyTo(paused, empty)).isEqualTo(paused);
        assertThat(UnreadConfig.applyTo(running, empty.with("synchronous_mode", "quorum")))
                .isEqualTo(running.with("synchronous_mode", "quorum"));
    }
}
