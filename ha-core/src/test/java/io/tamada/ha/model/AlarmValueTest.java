package io.tamada.ha.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AlarmValueTest {

    private static final Alarm DIVERGED =
            AlarmCode.DATA_DIVERGED
                    .problem("any words", "do this")
                    .since(Instant.parse("2026-01-02T03:04:05Z"));

    @Test
    void theDocumentIsReadBack() {
        assertThat(Alarm.parse(List.of(DIVERGED.document()), "ignored")).containsExactly(DIVERGED);
    }

    @Test
    void theTextOfAnEarlierReleaseGetsACode() {
        assertThat(code("the data has diverged from the leader's")).isEqualTo("data_diverged");
        assertThat(code("the data could not be copied anew (refused)")).isEqualTo("reinit_failed");
        assertThat(code("a; the standby receives no WAL from b")).isEqualTo("standby_without_wal");
        assertThat(code("a; the shutdown checkpoint was not archived"))
                .isEqualTo("shutdown_checkpoint_not_archived");
        assertThat(code("anything else")).isEqualTo("other");
        assertThat(Alarm.parse(null, null)).isEmpty();
    }

    @Test
    void unknownAndMalformedEntriesDoNotHideAnAlarm() {
        Object written =
                List.of(7, Map.of("code", "new_kind", "severity", "fatal", "since", "then"));
        assertThat(Alarm.parse(written, null))
                .containsExactly(new Alarm("new_kind", Alarm.Severity.CRITICAL, null, "", ""));
    }

    private static String code(String text) {
        return Alarm.parse(null, text).getFirst().code();
    }
}
