package io.tamada.operations.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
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

    @OmitNulls
    record Sparse(
            @Nullable String note,
            @Nullable Boolean known,
            @OmitEmpty boolean flag,
            @OmitEmpty List<String> names,
            Inline rest) {
        static final Sparse NONE = new Sparse(null, null, false, List.of(), Inline.NONE);
    }

    @Test
    void a_document_is_read_as_it_was_written() {
        Object tree = Json.parse(Json.compact(JsonBinding.write(SAMPLE)));

        assertThat(JsonBinding.readOrNull(tree, Sample.class)).isEqualTo(SAMPLE);
    }

    @Test
    void only_the_marked_fields_are_left_out() {
        Sparse some = new Sparse("", false, true, List.of("a"), new Inline(Map.of("more", 0)));

        assertThat(JsonBinding.write(Sparse.NONE)).isEmpty();
        assertThat(Json.compact(JsonBinding.write(some)))
                .isEqualTo(
                        "{\"note\":\"\",\"known\":false,\"flag\":true,\"names\":[\"a\"],\"more\":0}");
    }

    @Test
    void an_invalid_field_has_its_default_and_the_others_are_kept() {
        Object tree =
                Json.parse(
                        "{\"note\":1,\"known\":true,\"flag\":\"yes\",\"names\":[\"a\",null],\"@\":\"Part\"}");

        Sparse read = JsonBinding.readWithDefaults(tree, Sparse.NONE);

        assertThat(read)
                .isEqualTo(
                        new Sparse(null, true, false, List.of(), new Inline(Map.of("@", "Part"))));
        assertThat(JsonBinding.readWithDefaults("text", Sparse.NONE)).isEqualTo(Sparse.NONE);
    }

    @Test
    void an_unknown_constant_is_read_as_missing() {
        Map<String, @Nullable Object> tree = JsonBinding.write(SAMPLE);
        tree.put("kind", "later");

        assertThat(JsonBinding.readWithDefaults(tree, SAMPLE)).isEqualTo(SAMPLE);
    }

    @Test
    void a_list_loses_only_the_documents_without_a_required_number() {
        Object tree =
                Json.parse(
                        "[{\"count\":1,\"later\":0},{},{\"count\":\"2\"},{\"count\":4294967296},null,3]");

        assertThat(JsonBinding.readAll(tree, Part.class)).containsExactly(new Part(1, false));
    }
}
