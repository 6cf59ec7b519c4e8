package io.tamada.operations.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonBindingTest {

    enum Kind {
        DRY_RUN
    }

    record Part(int count, boolean done) {}

    record Sample(
            Kind kind,
            Instant at,
            Lsn lastLsn,
            Map<MemberName, Part> parts,
            List<MemberName> members,
            @Nullable MemberName leader) {}

    private static final Sample SAMPLE =
            new Sample(
                    Kind.DRY_RUN,
                    Instant.parse("2026-01-02T03:04:05Z"),
                    Lsn.of(9007199254740993L),
                    Map.of(MemberName.of("a"), new Part(2, true)),
                    List.of(MemberName.of("a")),
                    null);

    @Test
    void a_document_has_lower_case_names_plain_values_and_nulls() {
        assertThat(Json.compact(JsonBinding.write(SAMPLE)))
                .isEqualTo(
                        """
                        {"kind":"dry_run","at":"2026-01-02T03:04:05+00:00","last_lsn":9007199254740993,\
                        "parts":{"a":{"count":2,"done":true}},"members":["a"],"leader":null}\
                        """);
    }

    @Test
    void the_journal_has_the_names_of_java_and_no_nulls() {
        assertThat(Json.compact(JsonBinding.forJournal(Map.of()).write(SAMPLE, Sample.class)))
                .isEqualTo(
                        """
                        {"kind":"DRY_RUN","at":"2026-01-02T03:04:05Z","lastLsn":{"value":9007199254740993},\
                        "parts":{"a":{"count":2,"done":true}},"members":[{"value":"a"}]}\
                        """);
    }
}
