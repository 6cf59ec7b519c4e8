package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What a member remembers of the dynamic configuration.
class ConfigHistoryTest {

    private static ConfigDocument ttl(int seconds) {
        return ConfigDocument.of(Map.of("ttl", seconds));
    }

    private static ConfigDocument paused(int seconds) {
        return ConfigDocument.of(Map.of("ttl", seconds, "pause", true));
    }

    @Test
    void itKeepsTenChangesAcrossARestart() {
        ConfigHistory history = ConfigHistory.EMPTY;
        for (int i = 1; i <= 30; i++) {
            history = history.with(ttl(i), Instant.ofEpochSecond(i));
        }

        ConfigHistory read = ConfigHistory.parse(history.text());

        assertThat(read).isEqualTo(history);
        assertThat(read.previous(ttl(30), 10)).contains(ttl(20));
        assertThat(read.previous(ttl(30), 11)).isEmpty();
        assertThat(read.changes().getFirst().changes()).containsExactly("ttl: 29 -> 30");
    }

    @Test
    void aPauseIsNeitherAChangeNorUndone() {
        ConfigHistory history =
                ConfigHistory.EMPTY
                        .with(paused(1), Instant.EPOCH)
                        .with(ttl(2), Instant.EPOCH)
                        .with(paused(2), Instant.EPOCH);

        assertThat(history.previous(paused(2), 1)).contains(paused(1));
        assertThat(history.previous(ttl(2), 1)).contains(ttl(1));
    }

    @Test
    void aChangeThatTheMemberHasNotSeenYetIsTheOneToUndo() {
        ConfigHistory history =
                ConfigHistory.EMPTY.with(ttl(1), Instant.EPOCH).with(ttl(2), Instant.EPOCH);

        assertThat(history.previous(ttl(3), 1)).contains(ttl(2));
    }
}
