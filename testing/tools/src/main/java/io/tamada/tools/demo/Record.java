package io.tamada.tools.demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.tools.EtcdStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Records the agent's class cache from one member of a small cluster. With it, a start takes half
/// the CPU time.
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
        record(cluster.build(), output);
        System.exit(Files.exists(output) ? 0 : 1);
    }

    private static void record(Cluster cluster, Path output)
            throws IOException, InterruptedException {
        Member recorded = cluster.members().getFirst();
        try {
            recorded.environment().put("TAMADA_JAVA_OPTS", "-XX:AOTCacheOutput=" + output);
            cluster.start();
            cluster.awaitHealthy();
            recorded.environment().clear();
            cluster.ctl("list");
            recorded.stop();
        } finally {
            cluster.discard();
        }
    }
}
