package io.tamada.operations.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Members of different releases read each other's evidence.
class MemberObservationsTest {

    @Test
    void every_field_keeps_its_name_and_form() {
        String text =
                """
                {"access_version":"7","archives":true,"asynchronous_commit":[],\
                "checked":["synchronous_commit"],"configured_at":"now","dcs_voter":false,\
                "lasting_replay_seconds":0,"offers_tls":false,"recovery_min_apply_delay":"1h",\
                "rehearsals":{"b":{"rewind":{"error":"no","result":"refused"},\
                "status":{"configured_at":"then","result":"ok"}}},"replay_seconds":90,\
                "stalled_standbys":["c"],"synchronous_commit":"on",\
                "transitional_settings":"raft.password","upgrade_check":"initdb"}\
                """;
        MemberObservations read = read(Json.parseObject(text));
        assertThat(read.backlog()).isEqualTo(new MemberObservations.Backlog(90, 0));
        assertThat(read.toBuilder().build()).isEqualTo(read);
        assertThat(Json.compact(JsonBinding.write(read))).isEqualTo(text);
    }

    @Test
    void an_invalid_or_unknown_field_is_no_evidence() {
        assertThat(
                        read(
                                Map.of(
                                        "archives",
                                        "yes",
                                        "checked",
                                        1,
                                        "rehearsals",
                                        "all",
                                        "later",
                                        true)))
                .isEqualTo(MemberObservations.NONE);
        assertThat(JsonBinding.write(MemberObservations.NONE)).isEmpty();
    }

    @Test
    void a_route_or_a_result_of_a_later_release_is_no_failure() {
        String text =
                """
                {"rehearsals":{"b":{"later":{"result":"refused"},"status":{"result":"later"}}}}\
                """;
        var routes =
                Objects.requireNonNull(read(Json.parse(text)).rehearsals())
                        .getOrDefault("b", Map.of());

        assertThat(routes).containsOnlyKeys(Rehearsal.Route.STATUS);
        assertThat(routes.values())
                .extracting(MemberObservations.Rehearsed::outcome)
                .containsExactly(Rehearsal.PENDING);
    }

    private static MemberObservations read(@Nullable Object tree) {
        return JsonBinding.readWithDefaults(tree, MemberObservations.NONE);
    }
}
