package io.tamada.tools.chaos;

import io.tamada.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Delays the packets of network links. It uses `wirefilter`, because not every kernel has netem.
@NullMarked
public final class Delay implements AutoCloseable {

    private static final Duration START_MAX = Duration.ofSeconds(10);

    private final Path folder;
    private final List<Process> processes = new ArrayList<>();

    /// @param folder for the sockets and the log
    public Delay(Path folder) {
        this.folder = folder;
    }

    /// Connects a link to a bridge through a wire that delays both directions.
    void insert(String link, String bridge, double millis)
            throws IOException, InterruptedException {
        String near = link + "a";
        String far = link + "b";
        String own = link + "c";
        List<String> ip = List.of("ip");
        Shell.PLAIN.run(ip, "tuntap", "add", near, "mode", "tap");
        Shell.PLAIN.run(ip, "tuntap", "add", far, "mode", "tap");
        Shell.PLAIN.run(ip, "link", "add", own, "up", "type", "bridge");
        Shell.PLAIN.run(ip, "link", "set", near, "up", "master", own);
        Shell.PLAIN.run(ip, "link", "set", far, "up", "master", bridge);
        Shell.PLAIN.run(ip, "link", "set", link, "master", own);
        Path hub = folder.resolve(link + ".hub");
        start("vde_switch", "--hub", "--tap", near, "--sock", hub.toString());
        if (!Wait.until(START_MAX, () -> Files.exists(hub.resolve("ctl")))) {
            throw new IOException("vde_switch has not started; see " + log());
        }
        start("wirefilter", "-v", hub + ":tap://" + far, "-d", Double.toString(millis));
    }

    /// Both programs exit at the end of their input, and so with this one.
    private void start(String... command) throws IOException {
        processes.add(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                        .start());
    }

    private Path log() {
        return folder.resolve("delay.log");
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
