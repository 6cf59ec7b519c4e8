package io.tamada.dist.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests a standby's copy of a permanent logical slot when the slot changes, and when the members
/// that keep it change.
@Tag("integration")
@Tag("full")
// The cluster is started before each test.
@SuppressWarnings("NullAway.Init")
class SlotCopyChangesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String AT_RISK = "could lose the logical slots [feed]";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Path programs;
    private Cluster cluster;
    private Member primary;
    private Member standby;

    @BeforeEach
    void startWithACopy() throws Exception {
        programs =
                Programs.unpacked("postgresql-18", "usr/lib/postgresql/18/bin/initdb")
                        .resolveSibling("");
        cluster =
                clusters.pair(folder)
                        .postgres(programs)
                        .parameters("wal_level: logical", "hot_standby_feedback: true")
                        .start();
        primary = cluster.awaitPrimary();
        standby = cluster.membersExcept(primary).getFirst();
        cluster.configure(
                Map.of(
                        "slots",
                        Map.of("feed", Map.of("database", "postgres", "plugin", "test_decoding"))));
        Eventually.await("the copy", PATIENCE, () -> has(standby, "failover"));
        Eventually.await(
                "its verification",
                PATIENCE,
                () ->
                        standby.rest().json("/patroni").at("tamada", "unproven_slots").value()
                                == null);
    }

    @Test
    void the_verdict_names_the_slot_until_postgres_has_synchronized_it() throws Exception {
        // PostgreSQL cannot complete a copy while the consumer is behind the standby's horizon.
        primary.query("CREATE TABLE t (i int)");
        synchronize(true);
        Eventually.await("the temporary copy", PATIENCE, () -> has(standby, "temporary"));

        Eventually.await("the verdict", PATIENCE, () -> verdict().contains(AT_RISK));

        consumeUntil("synced AND NOT temporary");
        Eventually.await(
                "the promise",
                PATIENCE,
                () -> verdict().contains("would promote") && !verdict().contains(AT_RISK));
    }

    @Test
    void the_agents_take_over_a_copy_that_postgres_no_longer_synchronizes() throws Exception {
        synchronize(true);
        consumeUntil("synced AND NOT temporary");

        synchronize(false);
        Eventually.await(
                "the reload", () -> standby.query("SHOW sync_replication_slots").equals("off"));

        primary.query("CREATE TABLE t (i int)");
        consumeUntil(
                "NOT synced AND confirmed_flush_lsn >= '%s'"
                        .formatted(primary.query("SELECT pg_current_wal_flush_lsn()")));
    }

    @Test
    void a_copy_stays_until_one_with_the_new_failover_option_replaces_it() throws Exception {
        ProcessBuilder psql =
                new ProcessBuilder(
                                programs.resolve("psql").toString(),
                                "host=127.0.0.1 port=%d user=%s dbname=postgres replication=database"
                                        .formatted(
                                                primary.postgresPort(), Account.REPLICATION.user()),
                                "--command=ALTER_REPLICATION_SLOT feed (FAILOVER false)")
                        .redirectErrorStream(true);
        psql.environment().put("PGPASSWORD", Account.REPLICATION.password());
        assertThat(new String(psql.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualToIgnoringNewLines("ALTER_REPLICATION_SLOT");

        Eventually.await("the new copy", PATIENCE, () -> has(standby, "NOT failover"));

        assertThat(standby.log()).doesNotContain("its options have changed");
    }

    @Test
    void a_synchronized_slot_that_is_no_longer_declared_is_kept_and_reported() throws Exception {
        synchronize(true);
        consumeUntil("synced AND NOT temporary");

        cluster.configure(Map.of("slots", Collections.singletonMap("feed", null)));
        for (int segment = 0; segment < 10; segment++) {
            primary.query("SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal()");
        }
        Eventually.await(
                "the alarm",
                PATIENCE,
                () -> status().contains("feed has no consumer, retains WAL and is not in the"));

        synchronize(false);
        Eventually.await(
                "the next decision",
                PATIENCE,
                () -> status().contains("slot_not_permanent") || !has(primary, "true"));
        assertThat(has(primary, "failover")).isTrue();
    }

    private void synchronize(boolean on) throws IOException {
        cluster.configure(
                Map.of("postgresql", Map.of("parameters", Map.of("sync_replication_slots", on))));
    }

    /// @param condition what becomes true of the standby's copy
    private void consumeUntil(String condition) {
        Eventually.await(
                "a copy with " + condition,
                PATIENCE,
                () -> {
                    primary.query(
                            "SELECT pg_log_standby_snapshot(), pg_replication_slot_advance('feed', pg_current_wal_lsn())");
                    return has(standby, condition);
                });
    }

    private static boolean has(Member member, String condition) throws SQLException {
        return member.query(
                        "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'feed' AND "
                                + condition)
                .equals("1");
    }

    private String verdict() throws IOException {
        return primary.rest().get("/verdict").body();
    }

    private String status() throws IOException {
        return primary.rest().get("/patroni").body();
    }
}
