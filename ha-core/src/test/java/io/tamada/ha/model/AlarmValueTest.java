package io.tamada.ha.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AlarmValueTest {

    private static final Alarm DIVERGED =
            AlarmCode.DATA_DIVERGED
                    .finding("any words", "do this")
                    .since(Instant.parse("2026-01-02T03:04:05Z"));

    @Test
    void the_document_is_read_back() {
        assertThat(Alarm.parse(List.of(DIVERGED.document()))).containsExactly(DIVERGED);
    }

    @Test
    void unknown_and_malformed_entries_do_not_hide_an_alarm() {
        Object written =
                List.of(7, Map.of("code", "new_kind", "severity", "fatal", "since", "then"));
        assertThat(Alarm.parse(written))
                .containsExactly(new Alarm("new_kind", Alarm.Severity.CRITICAL, null, "", ""));
    }
}
