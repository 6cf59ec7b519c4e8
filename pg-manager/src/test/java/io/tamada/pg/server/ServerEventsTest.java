package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// When the user's callbacks and scripts run, and with which arguments.
@Tag("integration")
class ServerEventsTest extends ServerFixture {

    /// Every callback appends its arguments to a file.
    private Map<String, ?> callbacksInto(Path log) {
        String name = log.getFileName().toString();
        String script = Scripts.write(folder, name, "echo \"$@\" >>'" + log + "'").toString();
        return Map.of(
                "callbacks",
                Stream.of("on_start", "on_stop", "on_restart", "on_reload", "on_role_change")
                        .collect(Collectors.toMap(event -> event, _ -> script)));
    }

    @Test
    void callbacks_are_called_with_event_role_and_scope() {
        Path log = folder.resolve("callbacks");
        TestServer one = server("one", callbacksInto(log));
        one.bootstrap();
        TestServer.awaitTrue("on_start", () -> lines(log).contains("on_start primary test"));
        one.manager.readFilesAgain();
        one.configure(Map.of());
        TestServer.awaitTrue("on_reload", () -> lines(log).contains("on_reload primary test"));
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        TestServer.awaitTrue("on_restart", () -> lines(log).contains("on_restart primary test"));
        assertThat(lines(log)).noneMatch(line -> line.startsWith("on_stop"));
        one.succeed(FAST);
        TestServer.awaitTrue("on_stop", () -> lines(log).contains("on_stop primary test"));
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        TestServer.awaitTrue(
                "on_role_change", () -> lines(log).contains("on_role_change replica test"));
    }

    /// The rows of "Callback events" in docs/reference/callbacks.md that the test above lacks. A
    /// standby leader is in `SameAsPatroniTest`.
    @Test
    void every_change_of_a_standby_calls_its_callback_once() {
        Path log = folder.resolve("callbacks");
        TestServer one = server("one");
        TestServer two = server("two", callbacksInto(log));
        List<String> expected = new ArrayList<>();
        Consumer<String> calls =
                line -> {
                    expected.add(line + " test");
                    TestServer.awaitTrue(
                            expected.toString(),
                            () ->
                                    lines(log).stream()
                                            .filter(l -> !l.startsWith("on_reload"))
                                            .toList()
                                            .equals(expected));
                };
        PostgresTask follow =
                new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE);

        one.bootstrap(two);
        calls.accept("on_start replica");
        two.succeed(new PostgresTask.Restart(one.upstream(), TestServer.PATIENCE));
        calls.accept("on_restart replica");
        two.succeed(FAST);
        calls.accept("on_stop replica");
        two.succeed(follow);
        calls.accept("on_start replica");
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        calls.accept("on_role_change primary");
        two.succeed(new PostgresTask.Stop(Mode.FAST, false, null, Reason.DEMOTION));
        calls.accept("on_stop primary");
        two.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        calls.accept("on_role_change replica");
    }

    @Test
    void a_crashed_primary_that_cannot_start_is_demoted() throws IOException {
        Path log = folder.resolve("callbacks");
        TestServer one = server("one", callbacksInto(log));
        one.bootstrap();
        TestServer.awaitTrue("on_start", () -> lines(log).contains("on_start primary test"));
        ProcessHandle.of(Long.parseLong(lines(one.data().resolve("postmaster.pid")).getFirst()))
                .orElseThrow()
                .destroyForcibly();
        one.await("the crash", s -> s instanceof LocalPostgres.Stopped);
        Files.writeString(
                one.data().resolve("postgresql.auto.conf"), "shared_preload_libraries = missing");

        assertThat(one.run(new PostgresTask.StartPrimary(TestServer.PATIENCE)))
                .isInstanceOf(TaskResult.Failed.class);
        one.manager.announceRole(false);

        TestServer.awaitTrue(
                "on_role_change", () -> lines(log).contains("on_role_change demoted test"));
    }

    @Test
    void a_stop_is_announced_after_the_checkpoint_while_the_server_still_runs() {
        TestServer one = server("one", Map.of());
        one.bootstrap();
        List<String> told = new ArrayList<>();
        TaskProgress progress =
                new TaskProgress() {
                    @Override
                    public void state(PostgresState state) {}

                    @Override
                    public void detail(String text) {
                        told.add(text);
                    }

                    @Override
                    public void beforeStop() {
                        told.add(one.sql("SELECT 'serves'"));
                    }
                };
        one.manager.run(new PostgresTask.Restart(null, TestServer.PATIENCE), progress);
        assertThat(told).containsExactly("checkpoint", "stopping", "serves");
    }

    @Test
    void callbacks_run_for_a_server_that_an_earlier_agent_has_started() throws IOException {
        Path log = folder.resolve("callbacks");
        TestServer one = server("one", callbacksInto(log));
        TestServer two = server("two", callbacksInto(folder.resolve("callbacks-two")));
        one.bootstrap(two);
        TestServer.awaitTrue("on_start", () -> lines(log).contains("on_start primary test"));

        Files.delete(log);
        one.restartAgent();
        one.configure(Map.of());
        TestServer.awaitTrue("on_start", () -> lines(log).contains("on_start primary test"));

        one.restartAgent();
        one.succeed(FAST);
        TestServer.awaitTrue("on_stop", () -> lines(log).contains("on_stop primary test"));
        two.restartAgent();
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        TestServer.awaitTrue(
                "on_role_change",
                () ->
                        lines(folder.resolve("callbacks-two"))
                                .contains("on_role_change primary test"));
        // It goes on to write what belongs to a primary.
        TestServer.awaitTrue(
                "its configuration",
                () ->
                        lines(two.data().resolve("postgresql.conf")).stream()
                                .noneMatch(line -> line.startsWith("primary_conninfo")));
    }

    @Test
    void commands_run_before_a_promotion_and_before_a_stop() throws IOException {
        Path allowed = folder.resolve("allowed");
        Path stops = folder.resolve("stops");
        Path pidFile = folder.resolve("one/postmaster.pid");
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "pre_promote",
                                Scripts.write(
                                                folder,
                                                "promote",
                                                "echo hush >&2; test -e " + allowed)
                                        .toString(),
                                "before_stop",
                                Scripts.write(folder, "stop", "cat " + pidFile + " >" + stops)
                                        .toString()));
        one.bootstrap();
        one.succeed(FAST);
        assertThat(lines(stops)).isNotEmpty();
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        PostgresTask promote = new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE);

        assertThat(one.run(promote))
                .isInstanceOfSatisfying(
                        TaskResult.Failed.class,
                        failed ->
                                assertThat(failed.problem())
                                        .contains("pre_promote")
                                        .doesNotContain("hush"));
        assertThat(one.look()).isInstanceOf(LocalPostgres.Standby.class);

        Files.createFile(allowed);
        one.succeed(promote);
        assertThat(one.look()).isInstanceOf(LocalPostgres.Primary.class);
        one.succeed(new PostgresTask.Stop(Mode.IMMEDIATE, false, null, Reason.DEMOTION));
        assertThat(Objects.requireNonNull(one.stopped().control()).state())
                .isEqualTo(ControlData.State.IN_PRODUCTION);
    }

    @Test
    void callbacks_run_for_a_fenced_server() {
        Path log = folder.resolve("callbacks");
        TestServer one = server("one", callbacksInto(log));
        one.bootstrap();
        assertThat(one.manager.fence(one.soon())).isTrue();
        TestServer.awaitTrue("on_stop", () -> lines(log).contains("on_stop primary test"));
    }

    @Test
    void callbacks_run_for_a_start_that_outlasts_its_task() throws IOException {
        Path log = folder.resolve("callbacks");
        Path hold = folder.resolve("hold");
        Path programs = UnpackedServer.ofThisMachine();
        // Delays the server while the file exists, but not the queries for a version or a
        // parameter.
        Path postgres =
                Scripts.write(
                        folder,
                        "held-postgres",
                        """
                        case " $* " in
                            *" -C "* | *" --version "*) ;;
                            *) while [ -e '%s' ]; do sleep 0.05; done ;;
                        esac
                        exec '%s/postgres' "$@"
                        """
                                .formatted(hold, programs));
        Map<String, Object> settings = new HashMap<>(callbacksInto(log));
        settings.put("bin_dir", programs.toString());
        settings.put("bin_name", Map.of("postgres", postgres.toString()));
        TestServer one = server("one", settings);
        one.bootstrap();
        one.succeed(FAST);
        TestServer.awaitTrue("on_stop", () -> lines(log).contains("on_stop primary test"));
        Files.delete(log);
        Files.createFile(hold);

        assertThat(one.run(new PostgresTask.StartPrimary(Duration.ZERO)))
                .isEqualTo(new TaskResult.StillStarting());

        assertThat(lines(log)).isEmpty();
        Files.delete(hold);
        one.await("the end of the start", s -> s instanceof LocalPostgres.Primary);
        TestServer.awaitTrue("on_start", () -> lines(log).contains("on_start primary test"));
    }

    /// Recent minor releases let this receiver wait for a minute, and earlier ones let it fail.
    @Test
    void a_receiver_that_is_ahead_of_its_upstream_does_not_delay_a_stop() {
        TestServer one = server("one", Map.of());
        TestServer ahead = server("ahead", Map.of());
        TestServer behind = server("behind", Map.of());
        one.bootstrap(ahead, behind);
        behind.apply(new PostgresOrder.Follow(Upstream.none(), false));
        behind.await("no stream", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        one.sql("CREATE TABLE public.t ()");
        one.sql("SELECT pg_switch_wal()");
        one.sql("CREATE TABLE public.u ()");
        Lsn written = one.primary().position();
        ahead.await(
                "the WAL",
                s -> s instanceof LocalPostgres.Standby b && !b.position().isBefore(written));
        behind.sql("SELECT pg_create_physical_replication_slot('ahead', true)");
        ahead.apply(new PostgresOrder.Follow(behind.upstream(), false));
        TestServer.awaitTrue(
                "the complaint",
                () ->
                        lines(Path.of(ahead.data() + ".log")).stream()
                                .anyMatch(line -> line.contains("ahead of")));

        // Less than a shutdown may stall.
        assertTimeout(
                Duration.ofSeconds(25),
                () ->
                        ahead.succeed(
                                new PostgresTask.Stop(
                                        PostgresTask.Stop.Mode.FAST,
                                        false,
                                        null,
                                        PostgresTask.Stop.Reason.SHUTDOWN)));
        ahead.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));
    }

    @Test
    void a_primary_that_was_restarted_by_hand_is_announced_again() throws Exception {
        Path log = folder.resolve("callbacks");
        TestServer one = server("one", callbacksInto(log));
        one.bootstrap();
        TestServer.awaitTrue("on_start", () -> lines(log).contains("on_start primary test"));
        byHand(one, "stop");
        one.await("the stop", s -> s instanceof LocalPostgres.Stopped);
        one.manager.announceRole(false);
        TestServer.awaitTrue("the loss", () -> lines(log).contains("on_role_change demoted test"));

        byHand(one, "start");
        one.await("the start", s -> s instanceof LocalPostgres.Primary);
        one.manager.announceRole(true);

        TestServer.awaitTrue("the gain", () -> lines(log).contains("on_role_change primary test"));
    }

    private void byHand(TestServer server, String action) throws Exception {
        ServerParts instance = server.site();
        Command command =
                Command.of(
                        instance.binaries.path("pg_ctl"),
                        "-D",
                        server.data().toString(),
                        "-l",
                        folder.resolve("by-hand.log").toString(),
                        action);
        assertThat(instance.runner.run(command, TestServer.PATIENCE).succeeded()).isTrue();
    }
}
