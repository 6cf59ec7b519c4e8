package example;

import io.tamada.testkit.cluster.PostgresCluster;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One cluster for all test classes that extend this one.
abstract class WithDatabase {

    @RegisterExtension
    static final PostgresCluster DATABASE =
            PostgresCluster.ofMembers(3).withParameter("lock_timeout", "5s").withInitScript("schema.sql").shared();
}
