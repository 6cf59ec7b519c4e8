package example;

import io.tamada.ha.HaEvent;
import io.tamada.ha.model.PostgresState;
import io.tamada.node.NodeException;
import io.tamada.node.TamadaNode;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

/// A member as a Spring bean: `java example.DatabaseApplication node.yml`.
@SpringBootApplication
@EnableScheduling
public class DatabaseApplication {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseApplication.class);

    public static void main(String[] arguments) throws InterruptedException {
        SpringApplication.run(DatabaseApplication.class, arguments)
                .getBean(TamadaNode.class)
                .awaitTermination();
    }

    /// Spring closes it at shutdown, which stops PostgreSQL and releases the lease.
    @Bean
    TamadaNode node(ApplicationArguments arguments) throws NodeException, InterruptedException {
        TamadaNode node = TamadaNode.fromConfig(Path.of(arguments.getSourceArgs()[0]))
                .listener(DatabaseApplication::log)
                .start();
        try {
            // The beans that depend on this one can then connect. A new standby is cloned first.
            node.awaitRunning(Duration.ofHours(1));
            return node;
        } catch (NodeException | InterruptedException e) {
            node.close();
            throw e;
        }
    }

    private static void log(HaEvent event) {
        switch (event) {
            case HaEvent.LeaseAcquired _ -> LOG.info("This member leads");
            case HaEvent.LeaseLost(_, String why) -> LOG.warn("This member no longer leads: {}", why);
            default -> LOG.debug("{}", event);
        }
    }

    /// Down while PostgreSQL does not run. An alarm is a detail: a restart would not cure it.
    @Bean
    HealthIndicator memberHealth(TamadaNode node) {
        return () ->
                (node.status().state() == PostgresState.RUNNING ? Health.up() : Health.down())
                        .withDetail("member", node.statusDocument())
                        .build();
    }
}
