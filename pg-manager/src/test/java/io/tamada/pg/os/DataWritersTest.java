package io.tamada.pg.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataWritersTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String WORKER =
            "/bin/sh -c 'echo $$ >new; mv new pid; while [ -e pid ]; do sleep 0.05; done' >/dev/null 2>&1 & ";
    private static final String STARTED = "until [ -e pid ]; do sleep 0.01; done; ";

    @TempDir private Path folder;
    private final CommandRunner runner = new CommandRunner();

    private DataWriters agent() {
        return new DataWriters(folder, runner);
    }

    private Command script(String text) {
        return Command.of("/bin/sh", "-c", text).in(folder);
    }

    private long worker() throws IOException {
        Eventually.await("the worker", TIMEOUT, () -> Files.exists(folder.resolve("pid")));
        return Long.parseLong(Files.readString(folder.resolve("pid")).strip());
    }

    @AfterEach
    void end() throws InterruptedException {
        assertThat(agent().kill()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"(%s)", "(env -i %s)", "(setsid %s)", "setsid env -i %s true"})
    void the_next_agent_finds_and_kills_every_descendant(String form) throws Exception {
        Thread first =
                Thread.startVirtualThread(
                        new FutureTask<>(() ->
                                agent().runToCompletion(
                                                script(form.formatted(WORKER) + "; sleep 200"))));
        long worker = worker();
        Eventually.await("the record", TIMEOUT, () -> !runner.running().isEmpty());
        first.interrupt();
        first.join();

        assertThat(agent().alive()).extracting(OsProcess::pid).contains(worker);
        assertThat(agent().run(script("touch second")).err()).contains("still writing");
        assertThat(folder.resolve("second")).doesNotExist();
        assertThat(new DataWriters(folder.resolve("other"), runner).alive()).isEmpty();
        assertThat(agent().kill()).isTrue();
        assertThat(OsProcess.of(worker)).isNull();
    }

    @Test
    void a_program_that_fails_leaves_nothing_running() throws Exception {
        assertThat(agent().run(script(WORKER + STARTED + "exit 3")).exitCode()).isEqualTo(3);
        assertThat(OsProcess.of(worker())).isNull();
    }

    @Test
    void the_helper_of_a_program_that_succeeded_goes_on_and_may_print() throws Exception {
        String helper = "(until [ -e go ]; do sleep 0.01; done; seq 100000 && touch printed) & ";
        assertThat(agent().run(script(helper).ofUser("method")).succeeded()).isTrue();
        assertThat(agent().alive()).isEmpty();

        Files.createFile(folder.resolve("go"));
        Eventually.await("the helper", TIMEOUT, () -> Files.exists(folder.resolve("printed")));
    }

    @Test
    void what_a_users_command_prints_is_logged_within_a_bound() throws Exception {
        List<Object> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(ScriptLog.class.getName());
        log.setFilter(line ->
                line.getParameters()[0].equals("noisy") && !lines.add(line.getParameters()[1]));
        try {
            runner.start(script("echo first >&2; seq 5000; printf last").ofUser("noisy"));
            Eventually.await("the end", TIMEOUT, () -> lines.contains("last"));
        } finally {
            log.setFilter(null);
        }
        assertThat(lines).startsWith("first", "1").contains("(4892 lines left out)").hasSize(111);
    }

    @Test
    void the_daemon_of_a_program_that_succeeded_is_left_alone() throws Exception {
        assertThat(agent().run(script("setsid " + WORKER + STARTED)).succeeded()).isTrue();
        assertThat(agent().kill()).isTrue();
        assertThat(OsProcess.of(worker())).isNotNull();
    }
}
