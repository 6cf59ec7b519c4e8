package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Scripts;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A `pg_rewind` that is still running after its agent has exited.
@Tag("integration")
class OrphanedProcessesTest {

    @TempDir Path folder;
    private TestServer one;
    private TestServer two;

    @BeforeEach
    void begin() throws IOException {
        one = new TestServer("one", folder);
        two = new TestServer("two", folder);
        one.bootstrap(two);
        Path rewind =
                Scripts.write(
                        folder,
                        "pg_rewind",
                        "touch '%1$s/begun'; while test ! -e '%1$s/enough'; do sleep 0.05; done"
                                .formatted(folder));
        two.section.put("bin_dir", UnpackedServer.ofThisMachine().toString());
        two.section.put("bin_name", Map.of("pg_rewind", rewind.toString()));
        two.restartAgent();
    }

    @AfterEach
    void end() throws IOException {
        Files.writeString(folder.resolve("enough"), "");
        two.close();
        one.close();
    }

    /// The agent is told to end while its rewind is under way.
    private void leaveDuringRewind() throws InterruptedException {
        List<TaskResult> results = new CopyOnWriteArrayList<>();
        Thread task =
                Thread.ofVirtual()
                        .start(() -> results.add(two.run(new PostgresTask.Rewind(one.upstream()))));
        TestServer.awaitTrue("the rewind", () -> Files.exists(folder.resolve("begun")));
        task.interrupt();
        assertThat(task.join(Duration.ofSeconds(30))).isTrue();
        assertThat(results).containsExactly(new TaskResult.Cancelled());
        two.restartAgent();
    }

    private List<OsProcess> rewinds() {
        return OsProcess.withArgument("pg_rewind.sh", List.of(two.data().toString()));
    }

    @Test
    void the_next_agent_waits_for_an_orphaned_rewind() throws Exception {
        leaveDuringRewind();
        assertThat(rewinds()).hasSize(1);
        PostgresTask start =
                new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE);

        assertThat(two.manager.divergenceFrom(one.upstream(), two.soon()))
                .isInstanceOf(Divergence.Undecided.class);
        assertThat(two.run(start))
                .isInstanceOfSatisfying(
                        TaskResult.Failed.class, failed -> assertThat(failed.retry()).isTrue());
        assertThat(two.postmasterPid()).isZero();

        Files.writeString(folder.resolve("enough"), "");
        TestServer.awaitTrue("the end of the rewind", () -> rewinds().isEmpty());
        two.succeed(start);
        two.awaitStreaming();
    }

    @Test
    void an_orphaned_rewind_is_killed_when_the_data_is_replaced() throws Exception {
        leaveDuringRewind();

        two.succeed(new PostgresTask.Reinitialize(one.upstream(), true));

        assertThat(rewinds()).isEmpty();
    }

    @Test
    void a_refused_reinit_leaves_an_orphaned_rewind_running() throws Exception {
        leaveDuringRewind();
        assertThat(two.run(new PostgresTask.Reinitialize(Upstream.none(), true)))
                .isInstanceOf(TaskResult.Failed.class);
        assertThat(rewinds()).isNotEmpty();
    }
}
