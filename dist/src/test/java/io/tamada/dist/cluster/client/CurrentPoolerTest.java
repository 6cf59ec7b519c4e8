package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Repeats the tests of PgBouncer with a current version, which has `SHOW STATE` and reports a
/// failed `RELOAD`.
@Tag("full")
class CurrentPoolerTest extends PoolerTest {

    @Override
    Path program() {
        return Programs.unpacked("pgbouncer-current", "bin/pgbouncer");
    }

    /// PgBouncer 1.18 cannot look up a user of its admin console. `trust` does not avoid the
    /// lookup.
    @ParameterizedTest
    @ValueSource(strings = {"scram-sha-256", "trust"})
    void an_admin_login_that_needs_the_database_is_an_alarm(String method) throws Exception {
        Cluster cluster = startOneMember();
        Member member = cluster.awaitPrimary();
        PgBouncer pooler = beside(member);
        List<String> users = Files.readAllLines(pooler.usersFile());
        pooler.close();
        Files.write(
                pooler.usersFile(),
                users.stream().filter(line -> !line.contains(Account.OPERATOR.user())).toList());
        Files.writeString(
                pooler.configuration(),
                """
                auth_type = %s
                auth_user = %s
                auth_dbname = postgres
                auth_query = SELECT $1::text, '%s'
                """
                        .formatted(method, Account.APPLICATION.user(), Account.OPERATOR.password()),
                StandardOpenOption.APPEND);
        launch(pooler);

        awaitAlarms(member, "pooler_login_needs_database");
        assertThat(pooler.log())
                .as("the lookup, as there is no other client")
                .containsPattern("(?s)process up.*process up.*new connection to server");
        Eventually.await(
                "doctor names the remedy",
                Cluster.TIMEOUT,
                () -> cluster.control("", "doctor").out().contains("auth_file"));

        Files.write(pooler.usersFile(), users);
        admin(pooler, "RELOAD");
        awaitAlarms(member);
        // A lookup would make the second login wait.
        admin(pooler, "PAUSE");
        admin(pooler, "RESUME");
    }
}
