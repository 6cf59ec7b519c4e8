package io.tamada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Two test classes that inherit one cluster.
@Tag("integration")
class SharedClusterTest {

    private static final AtomicInteger CLASSES = new AtomicInteger();

    abstract static class WithDatabase {
        @RegisterExtension
        static final PostgresCluster CLUSTER = PostgresCluster.ofMembers(1).shared().asynchronous();

        @Test
        void the_rows_of_earlier_classes_are_still_there() throws SQLException {
            Sql.run(CLUSTER.tamadaUrl(), "CREATE TABLE IF NOT EXISTS visits (n int)");
            Sql.run(CLUSTER.tamadaUrl(), "INSERT INTO visits VALUES (1)");

            assertThat(Sql.run(CLUSTER.tamadaUrl(), "SELECT count(*) FROM visits"))
                    .isEqualTo(Integer.toString(CLASSES.incrementAndGet()));
        }
    }

    @Nested
    class One extends WithDatabase {}

    @Nested
    class Another extends WithDatabase {}
}
