package demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Records a class cache from one member of a small cluster, to make later starts faster.
public final class Record {

    private Record() {}

    /// @param arguments an empty directory, the distribution, the PostgreSQL binary directory, the
    ///   output file
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        Cluster cluster = new ClusterBuilder(folder, Software.tamada(Path.of(arguments[1])), Path.of(arguments[2])).build();
        Member recorded = cluster.members().getFirst();
        try (cluster) {
            recorded.environment().put("TAMADA_JAVA_OPTS", "-XX:AOTCacheOutput=" + arguments[3]);
            cluster.start();
            cluster.awaitHealthy();
            recorded.environment().clear();
            cluster.ctl("list");
            recorded.stop();
        }
        System.exit(Files.exists(Path.of(arguments[3])) ? 0 : 1);
    }
}
