package io.tamada.dist.cluster.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/migration.md` to turn an unmanaged primary and its standby into a cluster, which a
/// new member then joins.
@Tag("integration")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class ExistingServerTest {

    private static final String PAGE = "migration.md";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private EtcdServer store;
    private Cluster cluster;
    private Member primary;
    private Member standby;
    private Member newcomer;

    @BeforeEach
    void startServers() throws Exception {
        store = clusters.closing(EtcdServer.single(folder));
        // The documented takeover logs in as the superuser over TCP.
        cluster = clusters.in(folder).dcs(Dcs.etcd(store.port())).superuserOverTcp().build();
        primary = cluster.members().get(0);
        standby = cluster.members().get(1);
        newcomer = cluster.members().get(2);
        for (Member member : List.of(primary, standby)) {
            // What the server is set to counts.
            member.edit("bootstrap: {initdb: null, dcs: {postgresql: null}}");
        }
        postgres(primary, "initdb", "--auth=trust", "--username=postgres", "--data-checksums");
        serve(primary);
        postgres(
                standby,
                "pg_basebackup",
                "--dbname=host=127.0.0.1 user=postgres port=" + primary.postgresPort(),
                "--write-recovery-conf",
                "--create-slot",
                "--slot=by_hand",
                "--checkpoint=fast");
        serve(standby);
    }

    /// As a service of its own does.
    private static void serve(Member member) throws Exception {
        postgres(
                member,
                "pg_ctl",
                "start",
                "--wait",
                "--options=-p %d -k %s -c work_mem=5MB"
                        .formatted(member.postgresPort(), member.folder()),
                "--log=" + member.folder().resolve("server.log"));
    }

    private static void postgres(Member member, String program, String... arguments)
            throws Exception {
        List<Object> command = new ArrayList<>();
        command.add(Programs.postgres().resolve(program));
        command.addAll(List.of(arguments));
        command.add("--pgdata=" + member.data());
        new Shell(member.folder(), Map.of()).run(command.toArray());
    }

    @Test
    void servers_become_members_without_a_restart() throws Exception {
        List<String> started = List.of(primary.startTime(), standby.startTime());
        createRoles();
        generateConfiguration(primary);
        generateConfiguration(standby);

        Procedure takeOver = new Procedure(PAGE, "4. Start the agent");
        takeOver.runNext("--validate-config", primary, standby);
        takeOver.run("systemctl enable --now tamada", primary);
        isLeftAloneUntilTheStoreAnswers();
        store.start().serving();
        Eventually.await("it leads a cluster", PATIENCE, () -> primary.isPrimary());
        standby.start();
        newcomer.start();
        cluster.awaitHealthy();
        assertThat(takeOver.runNext("list", primary)).contains("| Leader ");
        takeOver.ends();
        assertThat(List.of(primary.startTime(), standby.startTime())).isEqualTo(started);
        assertThat(newcomer.query("SHOW work_mem")).isEqualTo("5MB");
        Eventually.await(
                "the slot that was made by hand is kept and named",
                PATIENCE,
                () -> {
                    assertThat(
                                    primary.query(
                                            "SELECT string_agg(slot_name, ' ' ORDER BY slot_name)"
                                                    + " FROM pg_replication_slots"))
                            .isEqualTo("by_hand pg2 pg3");
                    return primary.rest().get("/patroni").body().contains("slots [by_hand]");
                });

        cluster.awaitSynchronousStandby();
        cluster.switchOver(primary, cluster.synchronousStandbys().getFirst());
        cluster.awaitHealthy();
    }

    @Test
    @Tag("full")
    void a_file_without_a_mode_leaves_the_server_its_synchronous_standby() throws Exception {
        createRoles();
        String names = "SHOW synchronous_standby_names";
        try (Connection connection = primary.connect("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute("ALTER SYSTEM SET synchronous_standby_names = walreceiver");
            statement.execute("SELECT pg_reload_conf()");
        }
        primary.edit("bootstrap: {dcs: {maximum_lag_on_failover: null}}");
        store.start().serving();

        primary.start();

        Eventually.await(
                "the configuration is stored",
                PATIENCE,
                () -> primary.isPrimary() && cluster.ctl("show-config").contains("ttl"));
        assertThat(cluster.ctl("show-config")).doesNotContain("synchronous_mode");
        assertThat(primary.query(names)).isEqualTo("walreceiver");
    }

    private void createRoles() throws Exception {
        Procedure roles = new Procedure(PAGE, "2. Create the roles");
        for (Account account : Account.values()) {
            String role = account.user() + (account == Account.REPLICATION ? " REPLICATION" : "");
            roles.where(
                    role + " PASSWORD '#FIXME'", role + " PASSWORD '" + account.password() + "'");
        }
        roles.statements(primary);
    }

    private static void generateConfiguration(Member member) throws Exception {
        ConfigDocument wanted = member.settings();
        // Only root can give a file away.
        Procedure generation =
                new Procedure(PAGE, "3. Generate the configuration")
                        .where("install -o root -g postgres ", "install ");
        generation.runNext("--generate-config", member);
        generation.runNext("install -o root -g postgres ", member);
        generation.runNext("rm ", member);
        generation.ends();
        assertThat(Files.getPosixFilePermissions(member.configuration()))
                .as("the group postgres can read the file")
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        member.edit("etcd3: {username: null, password: null}");
        member.edit(wanted);
    }

    private void isLeftAloneUntilTheStoreAnswers() throws IOException {
        Eventually.await(
                "the agent waits for the store",
                () -> primary.log().contains("Waiting for the DCS"));
        Eventually.holdsFor(
                "the server accepts writes",
                Duration.ofSeconds(5),
                () -> primary.query("SELECT pg_is_in_recovery()").equals("f"));
        assertThat(Files.exists(primary.data().resolve("patroni.dynamic.json"))).isFalse();
    }
}
