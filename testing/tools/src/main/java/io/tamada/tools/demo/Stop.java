package io.tamada.tools.demo;

import io.tamada.harness.Cluster;
import java.io.IOException;
import java.nio.file.Path;

/// Stops a cluster that the demo left running.
public final class Stop {

    private Stop() {}

    /// @param arguments the cluster's directory
    public static void main(String[] arguments) throws IOException {
        Cluster.stopAt(Path.of(arguments[0]));
    }
}
