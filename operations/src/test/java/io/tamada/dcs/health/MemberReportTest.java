package io.tamada.dcs.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.PeerAnswer;
import org.junit.jupiter.api.Test;

class MemberReportTest {

    private static boolean responded(MemberReport report) {
        return ((PeerAnswer.Silent) report.answer()).responded();
    }

    @Test
    void an_agent_has_responded_although_its_postgresql_cannot_start() {
        String status =
                """
                {"state": "start failed", "role": "replica", "patroni": {"scope": "demo", "name": "b"}}
                """;

        assertThat(responded(MemberReport.parse(status))).isTrue();
    }

    @Test
    void a_timeout_or_another_service_is_no_response() {
        assertThat(responded(MemberReport.unreachable("request timed out"))).isFalse();
        assertThat(responded(MemberReport.parse("{\"error\": \"bad gateway\"}"))).isFalse();
    }
}
