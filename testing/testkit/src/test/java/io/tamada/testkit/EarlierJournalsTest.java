package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.HaPolicy;
import io.tamada.testkit.internal.JournalReplay;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The dumps were recorded by the simulator of each earlier release. Their decisions depend on the
/// policy's memory.
class EarlierJournalsTest {

    @ParameterizedTest
    @ValueSource(strings = {"format-1", "format-2"})
    void a_journal_of_an_earlier_format_decides_as_it_did(String format) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(
                        getClass().getResourceAsStream("/journals/" + format + ".jsonl"))) {
            String dump = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(new JournalReplay(new HaPolicy()::decide).replay(dump))
                    .hasSizeGreaterThan(5)
                    .allMatch(JournalReplay.Replayed::isSame);
        }
    }
}
