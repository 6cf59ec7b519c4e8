package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Servers and session defaults that were set up outside the agent.
@Tag("integration")
class ExternalSetupTest extends ServerFixture {

    @Test
    void data_is_not_replaced_by_that_of_another_cluster() {
        TestServer own = server("own");
        // The fixture's own initdb copies one template, with one system identifier.
        TestServer stranger = server("stranger", Map.of("bin_name", Map.of()));
        own.bootstrap();
        stranger.bootstrap();
        own.sql("CREATE TABLE public.kept AS SELECT 7 AS n");
        own.manager.expectSystemId(own.primary().systemId());

        assertThat(own.run(new PostgresTask.Reinitialize(stranger.upstream(), true)))
                .asString()
                .contains("belongs to another cluster");
        assertThat(own.sql("SELECT n FROM public.kept")).isEqualTo("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROLE super", "DATABASE postgres"})
    void the_defaults_of_sessions_do_not_affect_the_agent(String level) {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap();
        one.sql("CREATE ROLE unprivileged");
        for (String setting :
                List.of(
                        "default_transaction_isolation = serializable",
                        "default_transaction_read_only = on",
                        "role = unprivileged",
                        "bytea_output = escape",
                        "lock_timeout = 1")) {
            one.sql("ALTER " + level + " SET " + setting);
        }
        two.cloneAndStart(one);
        one.restartAgent();
        assertThat(one.primary().server().senders())
                .singleElement()
                .satisfies(sender -> assertThat(sender.state()).isNotEmpty());
        assertThat(two.standby().isStreaming()).isTrue();
        assertThat(two.sql("SELECT current_user")).isEqualTo("super");
    }
}
