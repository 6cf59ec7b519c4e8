package io.tamada.tools.demo;

import io.tamada.harness.ClassCache;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Software;
import io.tamada.tools.EtcdStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Records a class cache, to make later starts faster.
public final class Record {

    private Record() {}

    /// @param arguments an empty directory, the distribution, the PostgreSQL binary directory, the
    ///   output file, and etcd unless the cache is for the embedded DCS
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        Path output = Path.of(arguments[3]);
        ClusterBuilder cluster =
                new ClusterBuilder(
                                folder,
                                Software.tamada(Path.of(arguments[1])),
                                Path.of(arguments[2]))
                        .members(2);
        if (arguments.length > 4) {
            cluster.dcs(new EtcdStore(folder, arguments[4], Host.LOOPBACK));
        }
        ClassCache.record(cluster, output);
        System.exit(Files.exists(output) ? 0 : 1);
    }
}
