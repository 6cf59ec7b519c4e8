package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.ConsulServer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Tag("full")
class ConsulVersionTest {
    @Test
    void the_agent_reports_its_version(@TempDir Path folder) throws Exception {
        try (var server = ConsulServer.single(folder).start().serving();
                ConsulAgent agent =
                        new ConsulAgent(ConsulSettings.of(Stores.section(server.port())))) {
            assertThat(agent.versions(Deadline.after(Stores.TIME, Duration.ofSeconds(30))))
                    .singleElement()
                    .asString()
                    .matches("\\d+\\.\\d+.*");
        }
    }
}
