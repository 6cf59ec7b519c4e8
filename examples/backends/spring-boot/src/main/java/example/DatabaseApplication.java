package example;

import io.tamada.node.NodeException;
import io.tamada.node.TamadaNode;
import java.nio.file.Path;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/// A member as a Spring bean: `java example.DatabaseApplication node.yml`.
@SpringBootApplication
public class DatabaseApplication {

    public static void main(String[] arguments) throws InterruptedException {
        SpringApplication.run(DatabaseApplication.class, arguments)
                .getBean(TamadaNode.class)
                .awaitTermination();
    }

    /// Spring closes it at shutdown, which stops PostgreSQL and releases the lease.
    @Bean
    TamadaNode node(ApplicationArguments arguments) throws NodeException, InterruptedException {
        return TamadaNode.fromConfig(Path.of(arguments.getSourceArgs()[0])).start();
    }
}
