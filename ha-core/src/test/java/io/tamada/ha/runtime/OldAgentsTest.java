package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.MemberExtras;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OldAgentsTest {

    private static final MemberName SELF = MemberName.of("a");
    private static final MemberName OTHER = MemberName.of("b");

    private static List<Finding> beside(MemberName name, Map<String, Object> fields) {
        MemberStatus member = MemberStatus.builder(name).extra(MemberExtras.parse(fields)).build();
        return OldAgents.problems(ClusterView.builder().member(member).build(), SELF);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tamada 0.1.0-SNAPSHOT", "tamada 0.5.0"})
    void a_member_of_an_unsupported_release_is_named(String software) {
        assertThat(beside(OTHER, Map.of("software", software)))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .contains("b runs " + software, "0.6.0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tamada 0.6.0",
                "tamada 0.10.0",
                "tamada 1.0.0",
                "tamada dev",
                "tamada 0.0.1-SNAPSHOT",
                "tamada 0.3.7",
                "shop 0.1.0"
            })
    void other_software_is_not_reported(String software) {
        assertThat(beside(OTHER, Map.of("software", software))).isEmpty();
    }

    @Test
    void patroni_is_not_reported() {
        assertThat(beside(OTHER, Map.of())).isEmpty();
    }

    @Test
    void the_key_that_the_previous_agent_left_is_not_reported() {
        assertThat(beside(SELF, Map.of("software", "tamada 0.5.0"))).isEmpty();
    }
}
