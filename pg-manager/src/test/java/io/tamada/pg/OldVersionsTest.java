package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Before PostgreSQL 12 a standby has its settings in `recovery.conf`, which it reads only at
/// startup. Before PostgreSQL 10 many functions and directories had other names.
@Tag("integration")
@Tag("full")
class OldVersionsTest extends ServerFixture {

    private TestServer server(String name, String version) {
        return server(name, UnpackedServer.settingsWithSyncedBackup(version));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9.6", "11"})
    void a_standby_follows_through_recovery_conf(String version) throws Exception {
        TestServer one = server("one", version);
        TestServer two = server("two", version);
        one.bootstrap(two);
        assertThat(recoveryConf(two)).contains("standby_mode = 'on'", "application_name=two");
        assertThat(two.data().resolve("standby.signal")).doesNotExist();

        anotherAgentTakesOverWithoutARestart(two, one);
        slotsArePlanned(one);

        one.succeed(FAST);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(two.primary().server().timeline()).isEqualTo(Timeline.of(2));
        assertThat(one.manager.divergenceFrom(two.upstream(), one.soon()))
                .isEqualTo(new Divergence.None());
        two.sql("SELECT pg_create_physical_replication_slot('one', true)");
        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        one.awaitStreaming(Timeline.of(2));
        assertThat(one.manager.divergenceFrom(two.upstream(), one.soon()))
                .isEqualTo(new Divergence.None());
    }

    /// The agent of a clone starts before the name of the WAL directory is known.
    @ParameterizedTest
    @ValueSource(strings = {"9.6", "10"})
    void a_promoted_clone_does_not_archive_the_last_segment_of_its_backup(String version)
            throws Exception {
        TestServer one = server("one", version);
        TestServer two = server("two", version);
        one.bootstrap(two);
        for (int i = 0; i < 2; i++) {
            one.sql("SELECT txid_current()");
            one.sql("SELECT pg_switch_wal()");
        }
        one.succeed(FAST);
        DataDirectory data = new DataDirectory(two.data());
        Path first = data.segments().sorted().findFirst().orElseThrow();
        Path done = first.resolveSibling("archive_status/" + first.getFileName() + ".done");
        // pg_basebackup writes it only if it happens to receive all the padding.
        Files.deleteIfExists(done);

        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        assertThat(done).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"11", "13"})
    void a_changed_restore_command_takes_effect_after_a_restart(String version) {
        TestServer one = server("one", version);
        TestServer two = server("two", version);
        one.bootstrap(two);
        two.section.put("recovery_conf", Map.of("restore_command", "false # %f %p"));
        two.manager.settings(two.settings());

        two.configure(Map.of());
        two.apply(new PostgresOrder.Follow(one.upstream(), false));
        two.configure(Map.of("ttl", 20));

        assertThat(two.standby().server().pendingRestart().reasons())
                .containsOnlyKeys("restore_command");
        two.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        two.configure(Map.of());
        assertThat(two.standby().server().pendingRestart().isPending()).isFalse();
    }

    private static void anotherAgentTakesOverWithoutARestart(TestServer two, TestServer one) {
        long server = two.postmasterPid();
        two.restartAgent();
        assertThat(two.standby().isStreaming()).isTrue();
        assertThat(two.apply(new PostgresOrder.Follow(one.upstream(), false)))
                .isEqualTo(OrderResult.DONE);
        two.configure(Map.of("ttl", 20));
        assertThat(two.postmasterPid()).isEqualTo(server);

        assertThat(two.apply(new PostgresOrder.Follow(Upstream.none(), false)))
                .isInstanceOf(OrderResult.NeedsRestart.class);
        two.succeed(new PostgresTask.Restart(Upstream.none(), TestServer.PATIENCE));
        assertThat(two.standby().upstream()).isEqualTo(Upstream.none());
        two.succeed(new PostgresTask.Restart(one.upstream(), TestServer.PATIENCE));
        two.awaitStreaming();
    }

    private static void slotsArePlanned(TestServer one) {
        SlotPlan.Wanted wanted =
                new SlotPlan.Wanted(new SlotDefinition.Physical(null), null, false);
        assertThat(
                        one.apply(
                                new PostgresOrder.SyncSlots(
                                        new SlotPlan(
                                                Map.of("two", wanted, "more", wanted),
                                                List.of(),
                                                false,
                                                true))))
                .isEqualTo(OrderResult.DONE);
        assertThat(((LocalPostgres.Primary) one.look()).server().slots())
                .containsOnlyKeys("two", "more");
    }

    private static String recoveryConf(TestServer server) throws IOException {
        return Files.readString(server.data().resolve("recovery.conf"));
    }
}
