package io.tamada.pg.server;

import io.tamada.ha.model.HostFault;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records faults of the host that keep the agent from doing something. A fault is cleared when the
/// same operation succeeds.
public final class HostFaults {
    /// The helper through which Java starts programs, unless it is configured to fork. An update of
    /// Java replaces it with one that rejects the running JVM.
    private static final Path SPAWN_HELPER =
            Path.of(System.getProperty("java.home"), "lib", "jspawnhelper");

    /// What has failed, causes before their consequences.
    public enum Subject {
        ANY_PROGRAM,
        CONTROL_FILE,
        START
    }

    private final Map<Subject, String> problems = new EnumMap<>(Subject.class);
    private @Nullable Long sinceNanos;

    /// The modification time of the last helper that worked.
    private volatile long helperTime = SPAWN_HELPER.toFile().lastModified();

    /// Whether an error may go away without a change of the configuration or the permissions.
    public static boolean mayBeTransient(IOException e) {
        return !(e instanceof AccessDeniedException
                || e instanceof NoSuchFileException
                || e instanceof NotDirectoryException
                || e instanceof FileAlreadyExistsException);
    }

    /// Records or clears a fault.
    ///
    /// @param problem null if the operation has succeeded
    public synchronized void record(Subject subject, @Nullable String problem) {
        problems.compute(subject, (_, _) -> problem);
        if (problems.isEmpty()) {
            sinceNanos = null;
        }
    }

    /// Returns the fault; null if there is none. Its time is measured from the first call that
    /// returns it.
    public synchronized @Nullable HostFault current(long nowNanos) {
        if (problems.isEmpty()) {
            return null;
        }
        long since = Objects.requireNonNullElse(sinceNanos, nowNanos);
        sinceNanos = since;
        return new HostFault(
                problems.values().iterator().next(), Duration.ofNanos(nowNanos - since));
    }

    /// Detects that an update of Java prevents starting programs, before one is needed. Called
    /// periodically.
    public void checkPrograms(CommandRunner runner) throws InterruptedException {
        long time = SPAWN_HELPER.toFile().lastModified();
        String problem = null;
        if (time != helperTime) {
            CommandResult result =
                    runner.run(Command.of("/bin/sh", "-c", ":"), Binaries.SHORT_TIMEOUT);
            if (result.succeeded()) {
                helperTime = time;
            } else {
                problem =
                        "Java was updated, and this process cannot start programs any more ("
                                + result.problem("sh")
                                + ")";
            }
        }
        record(Subject.ANY_PROGRAM, problem);
    }
}
