package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.MemberExtras;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleLabelsTest {

    private static final RoleLabels LABELS =
            new RoleLabels("role", "boss", "hand", "abroad", "old", Map.of("busy", "yes"));

    private static MemberStatus member(PostgresState state, MemberRole role) {
        return MemberStatus.builder(MemberName.of("a")).state(state).role(role).build();
    }

    @ParameterizedTest
    @CsvSource({
        // state, role, holds the lease, role label, second label
        "RUNNING, PRIMARY, true, boss, primary",
        "STARTING, PRIMARY, true, boss, primary",
        "RUNNING, STANDBY_LEADER, true, abroad, primary",
        "RUNNING, REPLICA, false, hand, replica",
        "RUNNING, REPLICA, true, hand, replica",
        "STARTING, REPLICA, false, ,",
        "STOPPED, REPLICA, false, ,",
        "RUNNING, PRIMARY, false, ,",
        "RUNNING, DEMOTED, false, demoted, demoted",
    })
    void the_labels_follow_state_role_and_lease(
            PostgresState state,
            MemberRole role,
            boolean leads,
            @Nullable String label,
            @Nullable String second) {
        Map<String, @Nullable String> labels = LABELS.of(member(state, role), leads);
        assertThat(labels.get("role")).isEqualTo(label);
        assertThat(labels.get("old")).isEqualTo(second);
        assertThat(labels).containsKeys("role", "old");
    }

    @Test
    void a_standby_that_is_withheld_from_reads_has_no_role() {
        MemberStatus.Builder tagged =
                member(PostgresState.RUNNING, MemberRole.REPLICA).toBuilder()
                        .extra(MemberExtras.builder().software("tamada").build())
                        .tags(new Tags(Map.of("noloadbalance", true)));
        assertThat(LABELS.of(tagged.build(), false)).containsEntry("role", null);
        assertThat(LABELS.of(tagged.replicationState("streaming").build(), false))
                .containsEntry("role", "hand");
    }

    @Test
    void the_pod_has_the_bootstrap_labels_while_its_data_is_created() {
        assertThat(LABELS.of(member(PostgresState.CREATING_REPLICA, MemberRole.REPLICA), false))
                .containsEntry("busy", "yes");
        assertThat(LABELS.of(member(PostgresState.RUNNING, MemberRole.REPLICA), false))
                .containsEntry("busy", null);
    }
}
