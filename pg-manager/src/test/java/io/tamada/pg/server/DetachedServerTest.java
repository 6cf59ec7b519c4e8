package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Detachment;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.GuardedAgent;
import io.tamada.pg.guard.LeaseGuard;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.os.Signal;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The path, the PID file or the executable stops leading to a running server.
@Tag("integration")
class DetachedServerTest extends ServerFixture {

    private static final Duration SHORT = Duration.ofMillis(700);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final PostgresTask START = new PostgresTask.StartPrimary(TestServer.PATIENCE);

    /// What becomes of the agent, and therefore who must stop the server.
    enum Agent {
        RUNS,
        RESTARTS,
        RESTARTS_WITHOUT_ITS_FILES,
        IS_FROZEN,
        IS_KILLED,
        /// Its successor starts a new guard, and is killed too.
        IS_KILLED_TWICE,
        IS_KILLED_AND_ITS_FILES_ARE_LOST
    }

    private final List<OsProcess> processes = new ArrayList<>();
    private final List<GuardedAgent> agents = new ArrayList<>();
    private Path data;
    private TestServer server;

    @BeforeEach
    void prepare() throws Exception {
        Detachment.run(folder, Detachment.PREPARE);
        data = folder.resolve("link/data");
        server = server("one", Map.of("data_dir", data.toString()));
    }

    @AfterEach
    void cleanUp() throws Exception {
        for (GuardedAgent agent : agents) {
            agent.guards().forEach(ProcessHandle::destroyForcibly);
            agent.close();
        }
        processes.forEach(process -> process.signal(Signal.KILL));
        stopAll();
        loseFiles();
        Detachment.run(folder, "chmod -f u+rwx volume volume/data || true");
    }

    private void bootstrap() {
        server.bootstrap();
        OsProcess postmaster = Objects.requireNonNull(OsProcess.of(server.postmasterPid()));
        var _ = server.primary();
        // The WAL writer would panic if it had to open its segment after the directory is gone.
        server.sql("SET synchronous_commit = off; CREATE TABLE public.t ()");
        String written = server.sql("SELECT pg_current_wal_insert_lsn()");
        TestServer.awaitTrue(
                "the WAL writer",
                () ->
                        server.sql("SELECT pg_current_wal_flush_lsn() >= '" + written + "'")
                                .equals("t"));
        processes.add(postmaster);
        processes.addAll(postmaster.children());
    }

    private void loseFiles() throws IOException {
        Files.deleteIfExists(RuntimeFiles.lease(data));
        Files.deleteIfExists(RuntimeFiles.server(data));
    }

    static Stream<Arguments> all() {
        return Arrays.stream(Detachment.values())
                .flatMap(way ->
                        Arrays.stream(Agent.values())
                                .filter(agent -> isVisible(way, agent))
                                .map(agent -> Arguments.of(way, agent)));
    }

    /// Only the record shows that the files in the same directory were replaced.
    private static boolean isVisible(Detachment way, Agent agent) {
        return way != Detachment.CONTENT_REPLACED_BY_A_COPY
                || agent != Agent.RESTARTS_WITHOUT_ITS_FILES;
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("all")
    void the_server_is_stopped_and_the_path_is_left_alone(Detachment way, Agent agent)
            throws Exception {
        bootstrap();
        stop(agent, () -> way.happenIn(folder));

        // Without the record, only a running server shows that the path has changed.
        if (way.lasts && agent != Agent.IS_KILLED_AND_ITS_FILES_ARE_LOST) {
            assertPathIsLeftAlone();
            server.restartAgent();
            assertPathIsLeftAlone();
        } else if (!way.lasts) {
            assertThat(server.look()).isInstanceOf(LocalPostgres.Stopped.class);
            assertThat(server.manager.facts().storageFault()).isNull();
            Detachment.run(folder, "chmod 700 volume/data");
            server.succeed(START);
        }
    }

    @Test
    void a_copy_is_not_mistaken_for_the_server_by_the_next_agent() throws Exception {
        the_server_is_stopped_and_the_path_is_left_alone(
                Detachment.REPLACED_BY_A_STANDBY_COPY, Agent.RESTARTS_WITHOUT_ITS_FILES);
    }

    @Test
    void the_guard_of_a_frozen_agent_stops_a_renamed_server() throws Exception {
        the_server_is_stopped_and_the_path_is_left_alone(
                Detachment.REPLACED_BY_A_COPY, Agent.IS_FROZEN);
    }

    @Test
    void a_server_with_an_unreadable_pid_file_is_stopped_and_starts_again() throws Exception {
        the_server_is_stopped_and_the_path_is_left_alone(
                Detachment.INACCESSIBLE, Agent.RESTARTS_WITHOUT_ITS_FILES);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource
    void another_cluster_at_the_path_keeps_running(Agent agent) throws Exception {
        Path theirs = Files.createDirectory(folder.resolve("theirs")).resolve("data");
        TestServer other = server("other", Map.of("data_dir", theirs.toString()));
        other.bootstrap();
        long postmaster = other.postmasterPid();
        bootstrap();

        stop(agent, () -> Detachment.run(folder, "ln -sfn theirs link"));

        if (agent != Agent.IS_KILLED_AND_ITS_FILES_ARE_LOST) {
            assertThat(server.look()).isInstanceOf(LocalPostgres.NoData.class);
            assertThat(server.manager.fence(server.soon())).isTrue();
            assertThat(server.run(new PostgresTask.Reinitialize(other.upstream(), false)))
                    .isInstanceOf(TaskResult.Failed.class);
        }
        assertThat(other.postmasterPid()).isEqualTo(postmaster);
        assertThat(other.look()).isInstanceOf(LocalPostgres.Primary.class);
    }

    /// A suspended backend does not notice that its postmaster is gone.
    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"RUNS", "RESTARTS", "IS_FROZEN", "IS_KILLED", "IS_KILLED_TWICE"})
    void orphans_are_killed(Agent agent) throws Exception {
        bootstrap();
        Event orphaned =
                () -> {
                    Detachment.PARENT_RENAMED.happenIn(folder);
                    processes.forEach(process -> process.signal(Signal.STOP));
                    processes.getFirst().signal(Signal.KILL);
                    assertThat(processes.getFirst().awaitExit(LONG)).isTrue();
                };
        if (agent == Agent.RUNS || agent == Agent.RESTARTS) {
            orphaned.happen();
            restart(agent);
            server.succeed(FAST);
            assertThat(processes).noneMatch(OsProcess::isAlive);
        } else {
            stop(agent, orphaned);
        }
        assertPathIsLeftAlone();
    }

    @Test
    void a_probe_reports_orphans_and_maintenance_kills_them() throws Exception {
        bootstrap();
        processes.forEach(process -> process.signal(Signal.STOP));
        processes.getFirst().signal(Signal.KILL);
        assertThat(processes.getFirst().awaitExit(LONG)).isTrue();

        LocalPostgres seen = server.manager.look(server.soon());
        assertThat(seen).isInstanceOf(LocalPostgres.Unresponsive.class);
        assertThat(processes).anyMatch(OsProcess::isAlive);

        assertThat(server.manager.maintain(seen)).isTrue();
        assertThat(processes).noneMatch(OsProcess::isAlive);
        assertThat(server.look())
                .isInstanceOfSatisfying(
                        LocalPostgres.Stopped.class,
                        stopped -> assertThat(stopped.crashed()).isTrue());
    }

    @Test
    void a_stop_ends_the_orphans_of_a_renamed_server() throws Exception {
        orphans_are_killed(Agent.RESTARTS);
    }

    /// A package upgrade deletes the executable, and may install another.
    @Tag("full")
    @ParameterizedTest
    @EnumSource
    void a_server_without_its_executable_is_stopped(Agent agent) throws Exception {
        Path installed = UnpackedServer.ofThisMachine();
        Detachment.run(
                folder,
                "mkdir programs; ln -s '%1$s'/* programs; rm programs/postgres; cp '%1$s/postgres' programs"
                        .formatted(installed));
        server.section.put("bin_dir", folder.resolve("programs").toString());
        server.restartAgent();
        bootstrap();

        stop(
                agent,
                () -> {
                    Detachment.run(folder, "rm programs/postgres");
                    assertThat(server.look()).isInstanceOf(LocalPostgres.Primary.class);
                    assertThat(server.manager.problem()).as("an agent may start").isNull();
                    Detachment.run(folder, "cp /bin/false programs/postgres; mv volume old");
                });
    }

    @Test
    void the_fault_ends_when_the_directory_is_back() throws Exception {
        bootstrap();
        Detachment.PARENT_RENAMED.happenIn(folder);
        assertUnseen();
        Detachment.run(folder, "mv old volume");
        assertThat(server.primary()).isNotNull();
        assertThat(server.manager.facts().storageFault()).isNull();

        Detachment.PARENT_RENAMED.happenIn(folder);
        assertThat(server.manager.fence(server.soon())).isTrue();
        assertThat(processes).noneMatch(OsProcess::isAlive);
        assertPathIsLeftAlone();
        Detachment.run(folder, "mv old volume");
        server.succeed(START);
        assertThat(server.manager.facts().storageFault()).isNull();
    }

    @Test
    void a_detached_standby_is_replaced_only_on_request() throws Exception {
        TestServer primary = server("primary");
        primary.bootstrap(server);
        Detachment.REPLACED_BY_A_COPY.happenIn(folder);
        server.restartAgent();
        assertThat(server.look()).matches(seen -> seen.isUp() && !seen.mayAcceptWrites());

        // This request may have been made before the fault was known.
        PostgresTask reinitialize = new PostgresTask.Reinitialize(primary.upstream(), false);
        assertThat(server.run(reinitialize)).isInstanceOf(TaskResult.Failed.class);
        assertPathIsLeftAlone();

        server.succeed(reinitialize);
        server.succeed(
                new PostgresTask.StartStandby(primary.upstream(), false, TestServer.PATIENCE));
        server.awaitStreaming();
        assertThat(server.manager.facts().storageFault()).isNull();
    }

    @Test
    void a_directory_that_is_replaced_after_the_server_has_ended_is_no_fault() throws Exception {
        bootstrap();
        processes.forEach(process -> process.signal(Signal.KILL));
        Eventually.await("its end", () -> processes.stream().noneMatch(OsProcess::isAlive));
        Detachment.REPLACED_BY_A_COPY.happenIn(folder);
        server.restartAgent();

        server.succeed(START);
    }

    private interface Event {
        void happen() throws Exception;
    }

    /// Returns when the agent or its guard has ended all processes of the server.
    private void stop(Agent agent, Event event) throws Exception {
        switch (agent) {
            case RUNS, RESTARTS, RESTARTS_WITHOUT_ITS_FILES -> {
                event.happen();
                restart(agent);
                assertUnseen();
                server.succeed(FAST);
                assertThat(processes).noneMatch(OsProcess::isAlive);
            }
            case IS_FROZEN, IS_KILLED, IS_KILLED_TWICE, IS_KILLED_AND_ITS_FILES_ARE_LOST ->
                    stopByGuard(agent, event);
        }
    }

    private void restart(Agent agent) throws IOException {
        if (agent == Agent.RESTARTS_WITHOUT_ITS_FILES) {
            loseFiles();
        }
        if (agent != Agent.RUNS) {
            server.restartAgent();
        }
    }

    private void stopByGuard(Agent fate, Event event) throws Exception {
        assumeTrue(LeaseGuard.isInstalled(), "it was built without the guard: no C compiler");
        GuardedAgent agent = guardedAgent();
        agent.lead(LONG);
        event.happen();
        if (fate == Agent.IS_KILLED_TWICE) {
            agent.kill();
            agent = guardedAgent();
            agent.lead(LONG);
        } else if (fate == Agent.IS_KILLED_AND_ITS_FILES_ARE_LOST) {
            loseFiles();
        }
        ProcessHandle guard = agent.guards().getFirst();
        agent.lead(SHORT);
        if (fate == Agent.IS_FROZEN) {
            Freezer.freeze(agent.handle());
        } else {
            agent.kill();
        }
        Eventually.await(
                "the guard has stopped the server",
                () -> processes.stream().noneMatch(OsProcess::isAlive));
        agent.kill();
        Eventually.await("the guard has ended", () -> OsProcess.of(guard.pid()) == null);
        if (fate != Agent.IS_FROZEN) {
            server.restartAgent();
        }
    }

    private GuardedAgent guardedAgent() throws IOException {
        GuardedAgent agent = new GuardedAgent(data);
        agents.add(agent);
        return agent;
    }

    private void assertUnseen() throws InterruptedException {
        assertThat(server.manager.problem()).as("an agent may start").isNull();
        assertThat(server.look())
                .isInstanceOf(LocalPostgres.Unresponsive.class)
                .matches(seen -> seen.mayAcceptWrites() && seen.control() == null);
        assertThat(server.manager.facts().storageFault())
                .isNotNull()
                .matches(StorageFault::detached);
    }

    private void assertPathIsLeftAlone() throws Exception {
        String list = "find -L link -printf '%p %T@ %s\\n' 2>&1 | sort";
        Detachment.run(folder, list + " >before");
        assertThat(server.look())
                .isInstanceOfSatisfying(
                        LocalPostgres.NoData.class,
                        seen -> assertThat(seen.problem()).contains("tamadactl reinit"));
        assertThat(server.manager.facts().storageFault())
                .isNotNull()
                .matches(StorageFault::detached);
        Upstream source = server.upstream();
        for (PostgresTask task :
                List.of(
                        START,
                        new PostgresTask.StartStandby(source, false, TestServer.PATIENCE),
                        new PostgresTask.Initialize(),
                        new PostgresTask.Clone(source, false),
                        new PostgresTask.Rewind(source),
                        new PostgresTask.CrashRecovery())) {
            assertThat(server.run(task)).as(task.title()).isInstanceOf(TaskResult.Failed.class);
        }
        assertThat(server.apply(new PostgresOrder.Follow(source, false)))
                .isInstanceOf(OrderResult.Failed.class);
        server.configure(Map.of("postgresql", Map.of("parameters", Map.of("work_mem", "5MB"))));
        Detachment.run(folder, list + " | diff before -");
    }
}
