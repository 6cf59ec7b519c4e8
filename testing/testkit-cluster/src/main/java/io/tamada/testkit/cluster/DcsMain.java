package io.tamada.testkit.cluster;

import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/// The process that runs the DCS of a test cluster, so that a breakpoint in the test stops no
/// primary. It also removes the cluster if the test JVM exits without closing it.
final class DcsMain {

    private DcsMain() {}

    /// Takes the port and the cluster's directory. Ends with its standard input.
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
            // The pipe has ended too.
        }
        Runtime.getRuntime().exit(0);
    }
}
