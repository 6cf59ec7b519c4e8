package io.tamada.testkit.cluster;

import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/// Runs the DCS of a test cluster. It is a separate process, so that a breakpoint in the test does
/// not make the primary lose its lease. It also removes the cluster if the test JVM exits without
/// closing it.
final class DcsMain {

    private DcsMain() {}

    /// The arguments are the port and the cluster's directory. The process exits when its standard
    /// input is closed.
    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[1]);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ClusterDirectory.remove(root)));
        PlatformThreads.start("owner", DcsMain::exitWithOwner);
        try {
            new DcsServer().serve(Integer.parseInt(arguments[0]));
        } catch (IOException e) {
            // The test JVM reads the log, and then removes the directory.
            System.getLogger(DcsMain.class.getName()).log(System.Logger.Level.ERROR, "No DCS", e);
            Runtime.getRuntime().halt(1);
        }
    }

    private static void exitWithOwner() {
        try {
            long _ = System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A broken pipe is treated like the end of the input.
        }
        Runtime.getRuntime().exit(0);
    }
}
