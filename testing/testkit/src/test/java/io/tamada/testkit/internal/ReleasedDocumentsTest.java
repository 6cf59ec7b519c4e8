package io.tamada.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.operations.journal.ObservationCodec;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.operations.protocol.UpgradeFacts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The samples were written by the classes of release 0.7.0. Later releases may only add fields.
class ReleasedDocumentsTest {

    private final ObservationCodec codec =
            ObservationCodec.reading(RecordedLease::of, LaterComponents.DEFAULTS);

    @Test
    void the_observations_of_a_journal_survive_a_round_trip() throws IOException {
        List<String> lines = sample("journal.jsonl").lines().toList();
        assertThat(lines).isNotEmpty();
        for (String line : lines) {
            assertKeeps(observation(line), codec.observation(codec.read(observation(line))));
        }
    }

    @Test
    void an_observation_is_written_without_the_secrets_of_the_configuration() throws IOException {
        String line = sample("journal.jsonl").lines().findFirst().orElseThrow();
        Object seen =
                observation(line.replace("\"settings\":{", "\"settings\":{\"token\":\"hunter\","));

        assertThat(Json.compact(codec.observation(codec.read(seen))))
                .contains("\"token\":\"***\"")
                .doesNotContain("hunter");
    }

    @Test
    void the_record_of_an_upgrade_survives_a_round_trip() throws IOException {
        ConfigDocument released = document("upgrade");
        ClusterView view =
                ClusterView.builder().upgrade(new Versioned<>(released, new Revision("1"))).build();
        UpgradeRecord record = Objects.requireNonNull(UpgradeCodec.decode(view));

        assertKeeps(
                released.root(),
                ((DcsEntry.Upgrade) UpgradeCodec.encode(record)).document().root());
    }

    @Test
    void the_reports_of_a_member_survive_a_round_trip() throws IOException {
        ConfigDocument check = document("member_check");
        assertKeeps(check.root(), MemberCheck.parse(check.root()).document());
        ConfigDocument offer = document("data_offer");
        DataOffer data = JsonBinding.readWithDefaults(offer.root(), UpgradeFacts.NONE).offer();
        assertKeeps(offer.root(), JsonBinding.write(UpgradeFacts.of(data, null, null, null)));
        ConfigDocument observed = document("observed");
        assertKeeps(
                observed.root(),
                JsonBinding.write(
                        JsonBinding.readWithDefaults(observed.root(), MemberObservations.NONE)));
    }

    private static void assertKeeps(Object released, Object written) {
        assertKeeps("$", Json.parse(Json.compact(released)), Json.parse(Json.compact(written)));
    }

    /// Ignores the order of lists, because some are sets.
    private static void assertKeeps(
            String path, @Nullable Object released, @Nullable Object written) {
        if (released instanceof Map<?, ?> fields && written instanceof Map<?, ?> now) {
            assertThat(List.<Object>copyOf(now.keySet())).as(path).containsAll(fields.keySet());
            fields.forEach((name, value) -> assertKeeps(path + "." + name, value, now.get(name)));
        } else if (released instanceof List<?> items && written instanceof List<?> now) {
            assertThat(now.toArray()).as(path).containsExactlyInAnyOrderElementsOf(items);
        } else {
            assertThat(written).as(path).isEqualTo(released);
        }
    }

    private static Object observation(String line) {
        return Objects.requireNonNull(Json.parseObject(line).get("observation"));
    }

    private ConfigDocument document(String name) throws IOException {
        return ConfigDocument.of(Json.parseObject(sample("documents.json"))).section(name);
    }

    private String sample(String file) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/release-0.7.0/" + file)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
