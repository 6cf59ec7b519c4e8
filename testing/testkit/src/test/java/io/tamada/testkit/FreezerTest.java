package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FreezerTest {

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void killProcesses() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void a_process_that_has_exited_is_skipped() throws Exception {
        ProcessHandle exited = start("exit");
        Eventually.await("it exits", () -> !exited.isAlive());
        ProcessHandle running = start("exec sleep 600");

        Freezer.freezeAll(() -> List.of(exited, running));

        assertThat(state(running)).isEqualTo('T');
    }

    /// A suspended postmaster does not reap a backend that has just exited.
    @Test
    void a_child_that_is_not_reaped_is_skipped() throws Exception {
        ProcessHandle parent = start("sleep 600 & wait");
        ProcessHandle child =
                Eventually.value(
                        "it has a child",
                        Eventually.LIMIT,
                        () -> parent.children().findAny().orElse(null));
        Freezer.freeze(parent);
        child.destroyForcibly();
        Eventually.await("the child exits", () -> state(child) == 'Z');
        ProcessHandle running = start("exec sleep 600");

        Freezer.freezeAll(() -> List.of(parent, child, running));

        assertThat(state(running)).isEqualTo('T');
    }

    @Test
    void a_process_that_the_first_list_missed_is_suspended() throws Exception {
        ProcessHandle first = start("exec sleep 600");
        ProcessHandle late = start("exec sleep 600");
        List<List<ProcessHandle>> lists = new ArrayList<>(List.of(List.of(first)));

        Freezer.freezeAll(() -> lists.isEmpty() ? List.of(first, late) : lists.removeFirst());

        assertThat(state(first)).isEqualTo('T');
        assertThat(state(late)).isEqualTo('T');
    }

    private ProcessHandle start(String script) throws IOException {
        Process process = new ProcessBuilder("sh", "-c", script).start();
        started.add(process);
        return process.toHandle();
    }

    private static char state(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        return stat.charAt(stat.lastIndexOf(')') + 2);
    }
}
