package io.tamada.tools;

import io.tamada.harness.Shell;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Sends signals for which Java has no method.
@NullMarked
public final class Signals {

    private Signals() {}

    /// Ignores the processes that have exited.
    public static void send(String name, List<ProcessHandle> processes)
            throws IOException, InterruptedException {
        Shell.PLAIN.run(
                "sh",
                "-c",
                "kill -$0 \"$@\" || true",
                name,
                processes.stream().filter(ProcessHandle::isAlive).map(ProcessHandle::pid).toList());
    }
}
