package io.tamada.rest.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.operations.config.TrialAnswer;
import io.tamada.operations.journal.EntryCodec;
import io.tamada.operations.protocol.HistoryEntry;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.LiveDocument;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.operations.protocol.OperationStatus;
import io.tamada.operations.protocol.RecordDocument;
import io.tamada.operations.protocol.TamadaSection;
import io.tamada.operations.protocol.UpgradeFacts;
import io.tamada.operations.protocol.VerdictDocument;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The samples were saved from a running cluster of release 0.7.0. Each is read and written again,
/// and must come back with the same values, nulls and absent fields, apart from named new fields.
class ReleasedResponsesTest {

    private final Map<String, @Nullable Object> samples;

    ReleasedResponsesTest() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/release-0.7.0/documents.json")) {
            samples =
                    Json.parseObject(
                            new String(
                                    Objects.requireNonNull(in).readAllBytes(),
                                    StandardCharsets.UTF_8));
        }
    }

    @Test
    void the_state_of_a_member_survives_a_round_trip() {
        assertRoundTrip("live", LiveDocument.class);
        assertRoundTrip("upgrade", UpgradeFacts.class);
        assertRoundTrip("operation", OperationStatus.class);
        assertRoundTrip("operation-id", OperationStatus.Id.class);
        assertSame(sample("upgrade-check"), MemberCheck.parse(sample("upgrade-check")).document());
    }

    @Test
    void what_members_exchange_is_written_byte_for_byte() {
        for (Object section : List.of(sample("status-of-leader"), sample("status-of-standby"))) {
            assertSameText(
                    section,
                    JsonBinding.write(JsonBinding.readWithDefaults(section, TamadaSection.NONE)));
        }
        assertSameText(sample("record"), RecordDocument.of(RecordDocument.parse(sample("record"))));
        for (Object line : (List<?>) sample("journal-file")) {
            assertSameText(line, EntryCodec.write(Objects.requireNonNull(EntryCodec.read(line))));
        }
    }

    @Test
    void the_reviews_of_a_configuration_survive_a_round_trip() {
        assertRoundTrip("dry-run", ConfigEndpoint.DryRun.class);
        assertRoundTrip("config-check", TrialAnswer.class, "overridden");
        assertRoundTrip(
                "config-edit", ConfigEditEndpoint.Review.class, "needs_confirmation", "basis");
        List<HistoryEntry> history =
                JsonBinding.readAll(sample("config-history"), HistoryEntry.class);
        assertSameText(sample("config-history"), history.stream().map(JsonBinding::write).toList());
    }

    @Test
    void the_reports_on_a_cluster_survive_a_round_trip() {
        assertRoundTrip("leader-changes", LeaderChangesEndpoint.Document.class);
        assertRoundTrip(
                "plan",
                PlanEndpoint.Document.class,
                "steps",
                "basis",
                "needs_confirmation",
                "candidate",
                "best_candidate",
                "lag_bytes",
                "loses_more",
                "summary");

        HealthSurvey.Document whole = read(sample("verdict"), HealthSurvey.Document.class);
        Inline verdict =
                new Inline(JsonBinding.write(read(sample("verdict"), VerdictDocument.class)));
        assertSame(
                sample("verdict"),
                JsonBinding.write(
                        new HealthSurvey.Document(
                                verdict, whole.failoverSeconds(), whole.evidence())),
                "activity",
                "message");
    }

    private void assertRoundTrip(String name, Class<? extends Record> type, String... added) {
        assertSame(sample(name), JsonBinding.write(read(sample(name), type)), added);
    }

    private static <T extends Record> T read(Object tree, Class<T> type) {
        return Objects.requireNonNull(JsonBinding.readOrNull(tree, type));
    }

    private static void assertSameText(Object released, Object written) {
        assertThat(Json.compact(written)).isEqualTo(Json.compact(released));
    }

    private static void assertSame(Object released, Object written, String... added) {
        Object tree = Json.parse(Json.compact(written));

        assertThat(removeNewFields(released, tree)).containsExactlyInAnyOrder(added);
        assertThat(tree).isEqualTo(released);
    }

    /// Removes the fields that the sample lacks, and returns their names.
    private static List<String> removeNewFields(
            @Nullable Object released, @Nullable Object written) {
        List<String> names = new ArrayList<>();
        if (released instanceof Map<?, ?> old && written instanceof Map<?, ?> fields) {
            fields.forEach((name, value) ->
                    names.addAll(
                            old.containsKey(name)
                                    ? removeNewFields(old.get(name), value)
                                    : List.of(name.toString())));
            fields.keySet().removeIf(name -> !old.containsKey(name));
        } else if (released instanceof List<?> old && written instanceof List<?> items) {
            for (int i = 0; i < Math.min(old.size(), items.size()); i++) {
                names.addAll(removeNewFields(old.get(i), items.get(i)));
            }
        }
        return names;
    }

    private Object sample(String name) {
        return Objects.requireNonNull(samples.get(name));
    }
}
