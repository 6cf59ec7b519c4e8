package demo;

import io.tamada.harness.Cluster;
import java.io.IOException;
import java.nio.file.Path;

/// Ends a cluster that the demo left running.
public final class Stop {

    private Stop() {}

    /// @param arguments the cluster's folder
    public static void main(String[] arguments) throws IOException {
        Cluster.stopAt(Path.of(arguments[0]));
    }
}
