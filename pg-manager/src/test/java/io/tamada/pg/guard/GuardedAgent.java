package io.tamada.pg.guard;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.pg.ClassPaths;
import io.tamada.pg.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A minimal agent for the lease guard tests. It is a separate process, so it can be killed and
/// frozen. It reads commands from its standard input, and answers each line.
public final class GuardedAgent implements AutoCloseable {

    private final Process process;
    private final BufferedReader answers;

    public GuardedAgent(Path dataDirectory) throws IOException {
        this(dataDirectory, "postgres");
    }

    /// @param serverProgram as configured
    GuardedAgent(Path dataDirectory, String serverProgram) throws IOException {
        process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:TieredStopAtLevel=1",
                                "-Dtamada.home=" + System.getProperty("tamada.home"),
                                "-cp",
                                ClassPaths.ofTests(),
                                GuardedAgent.class.getName(),
                                dataDirectory.toString(),
                                serverProgram)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        answers = process.inputReader();
    }

    /// Holds the lease for that long from now on.
    ///
    /// @return when it has certainly expired
    public Deadline lead(Duration lease) throws IOException {
        tell("lead " + lease.toMillis());
        return Deadline.after(TestServer.TIME, lease);
    }

    void standDown() throws IOException {
        tell("down 0");
    }

    private void tell(String order) throws IOException {
        process.outputWriter().write(order + "\n");
        process.outputWriter().flush();
        String answer = answers.readLine();
        if (!order.equals(answer)) {
            throw new IOException("asked for '" + order + "' and got '" + answer + "'");
        }
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /// The guards it has started and that still live.
    public List<ProcessHandle> guards() {
        return process.toHandle().children().toList();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        SystemTime time = new SystemTime();
        LeaseGuard guard =
                LeaseGuard.start(
                        LeaseGuard.Mode.REQUIRED, Path.of(arguments[0]), arguments[1], time);
        BufferedReader orders =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String order = orders.readLine();
        while (order != null) {
            Duration lease = Duration.ofMillis(Long.parseLong(order.split(" ", -1)[1]));
            if (lease.isZero()) {
                guard.disable();
            } else {
                guard.keepAlive(time.nanos() + lease.toNanos());
                if (!guard.activate(lease, lease)) {
                    throw new IllegalStateException("no guard is on duty");
                }
            }
            System.out.println(order);
            order = orders.readLine();
        }
    }
}
