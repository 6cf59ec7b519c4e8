package io.tamada.dcs.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
            List<String> notes,
            Optional<MemberName> leader) {}

    private static final String TEXT =
            """
            {"kind":"dry_run","at":"2026-01-02T03:04:05+00:00","last_lsn":9007199254740993,\
            "parts":{"a":{"count":2,"done":true}},"notes":["x"],"leader":null}\
            """;

    @Test
    void a_document_survives_a_round_trip() {
        Sample sample = JsonBinding.parse(TEXT, Sample.class);

        assertThat(sample.parts()).containsEntry(MemberName.of("a"), new Part(2, true));
        assertThat(Json.compact(JsonBinding.write(sample))).isEqualTo(TEXT);
        assertThat(JsonBinding.writeWithoutNulls(sample)).doesNotContainKey("leader");
    }

    @Test
    void an_optional_field_may_be_missing_and_an_unknown_one_is_ignored() {
        assertThat(JsonBinding.parse(TEXT.replace("leader", "other"), Sample.class).leader())
                .isEmpty();
        assertThat(JsonBinding.parse(TEXT.replace("null", "\"b\""), Sample.class).leader())
                .contains(MemberName.of("b"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    notes    | null                                       | a list was expected at $.notes
                    notes    | [null]                                     | a string was expected at $.notes[]
                    notes    | [1]                                        | a string was expected at $.notes[]
                    leader   | 1                                          | a string was expected at $.leader
                    last_lsn | "1"                                        | an integer was expected at $.last_lsn
                    last_lsn | 1.5                                        | an integer was expected at $.last_lsn
                    parts    | {"a": {"done": true}}                      | an integer was expected at $.parts.*.count
                    parts    | {"a": {"count": 4294967297, "done": true}} | an integer was expected at $.parts.*.count
                    parts    | {"a": {"count": 1, "done": "true"}}        | a boolean was expected at $.parts.*.done
                    parts    | {" ": {"count": 1, "done": true}}          | a value of Sample is not valid
                    last_lsn | -1                                         | a value of Sample is not valid
                    kind     | "later"                                    | a value of Sample is not valid
                    at       | "noon"                                     | a value of Sample is not valid
                    """)
    void a_missing_or_invalid_value_is_refused(String field, String value, String message) {
        Map<String, @Nullable Object> tree = Json.parseObject(TEXT);
        tree.put(field, Json.parse(value));

        assertThatThrownBy(() -> JsonBinding.read(tree, Sample.class))
                .isInstanceOf(JsonException.class)
                .hasMessage("JSON: " + message);
    }
}
