package io.tamada.pg.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PgVersion;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent needs no more access than Patroni does.
@Tag("integration")
class LeastAccessTest extends ServerFixture {

    private static final Map<String, ?> SOCKET_ONLY =
            Map.of(
                    "use_unix_socket",
                    true,
                    "pg_hba",
                    List.of("local all all md5", "host replication all 127.0.0.1/32 md5"));

    @Test
    void timelines_are_compared_over_the_replication_connection() throws InterruptedException {
        TestServer one = server("one", SOCKET_ONLY);
        TestServer two = server("two", SOCKET_ONLY);
        one.bootstrap();

        one.apply(
                new PostgresOrder.SyncSlots(
                        new SlotPlan(
                                Map.of(
                                        "two",
                                        new SlotPlan.Wanted(
                                                new SlotDefinition.Physical(null), null, true)),
                                List.of(),
                                true,
                                false)));
        two.succeed(new PostgresTask.Clone(one.upstream(), false));
        two.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));
        two.awaitStreaming();

        assertThat(two.manager.divergenceFrom(one.upstream(), two.soon()))
                .isEqualTo(new Divergence.None());
        assertThat(one.manager.divergenceFrom(two.upstream(), one.soon()).toString())
                .contains("is in recovery");
    }

    @Test
    void a_restored_cluster_gets_the_configured_passwords_and_keeps_no_trust_line() {
        TestServer old =
                server(
                        "old",
                        Map.of(
                                "authentication",
                                Map.of(
                                        "superuser",
                                        Map.of("username", "super", "password", "other"))));
        old.bootstrap();
        old.succeed(FAST);
        TestServer made = server("made");
        made.bootstrapSection.putAll(
                Map.of(
                        "method",
                        "restore",
                        "restore",
                        Map.of(
                                "command",
                                "cp -a " + old.data() + " " + made.data(),
                                "no_params",
                                true)));
        made.restartAgent();

        made.succeed(new PostgresTask.Initialize());
        made.await("the login", s -> s instanceof LocalPostgres.Primary);
        assertThat(made.data().resolve("pg_hba.conf")).content().doesNotContain("trust");
        made.succeed(new PostgresTask.FinishBootstrap());

        assertThat(made.sql("SELECT current_user")).isEqualTo("super");
        assertThat(made.data().resolve("pg_hba.conf")).content().doesNotContain("temporary");
        assertThat(made.data().resolve("pg_ident.conf")).content().doesNotContain("temporary");
        assertThat(made.data().resolve("pg_hba.conf")).content().doesNotContain("trust");
        assertThatThrownBy(() -> made.connect(old.serverSettings().superuser))
                .hasMessageContaining("password authentication failed");
    }

    @Test
    void recovery_settings_from_both_sources_are_merged_key_by_key() {
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "recovery_conf",
                                Map.of("recovery_min_apply_delay", "1h"),
                                "parameters",
                                parameters(Map.of("restore_command", "false"))));

        RecoverySettings merged =
                RecoverySettings.standby(
                        one.serverSettings(),
                        ClusterSettings.DEFAULT,
                        PgVersion.parse("15"),
                        Upstream.none(),
                        false);

        assertThat(merged.parameters())
                .containsEntry("recovery_min_apply_delay", "1h")
                .containsEntry("restore_command", "false");
    }
}
