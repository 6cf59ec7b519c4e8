package io.tamada.harness;

import io.tamada.testkit.internal.EtcdServer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/// Records the agent's class cache from one member of a small cluster. With it, a start takes half
/// the CPU time.
public final class ClassCache {

    private static final String CORE = "tamada-ha-core-";

    private ClassCache() {}

    private interface Recording {
        /// @param folder an empty directory
        void run(Path folder, Path output) throws IOException, InterruptedException;
    }

    /// Records the cache for this cluster's backend.
    public static void record(ClusterBuilder builder, Path output)
            throws IOException, InterruptedException {
        Cluster cluster = builder.build();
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

    /// Puts the cache for the embedded DCS into a writable distribution that has none, as `./demo
    /// --build` does. Other processes that want it wait.
    ///
    /// @param postgres the directory of PostgreSQL's programs
    public static void recordOnce(Software software, Path postgres) throws IOException {
        once(
                software,
                ".aot",
                (folder, output) -> record(new ClusterBuilder(folder, software, postgres), output));
    }

    /// Like [#recordOnce], for etcd. The other cache lacks the classes of gRPC and Netty.
    public static void recordOnceOnEtcd(Software software, Path postgres) throws IOException {
        once(
                software,
                "-etcd.aot",
                (folder, output) -> {
                    try (EtcdServer etcd = EtcdServer.single(folder)) {
                        Dcs dcs = Dcs.etcd(etcd.start().serving().port());
                        record(
                                new ClusterBuilder(folder, software, postgres).members(2).dcs(dcs),
                                output);
                    }
                });
    }

    /// @param ending what follows the release in the name of the cache
    private static synchronized void once(Software software, String ending, Recording recording)
            throws IOException {
        Path lib = software.agent().resolveSibling("../lib").normalize();
        Path cache = cacheIn(lib, ending);
        if (Files.exists(cache) || !Files.isWritable(lib)) {
            return;
        }
        Path folder = Files.createTempDirectory("tamada-cache");
        try (FileChannel channel =
                        FileChannel.open(
                                lib.resolveSibling("../class-cache.lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            if (!Files.exists(cache)) {
                Path partial = lib.resolveSibling("../class-cache.partial").normalize();
                recording.run(folder, partial);
                Files.move(partial, cache, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while recording the class cache", e);
        } finally {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static Path cacheIn(Path lib, String ending) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, CORE + "*.jar")) {
            String jar = lib.relativize(jars.iterator().next()).toString();
            return lib.resolve(jar.replace(CORE, "tamada-").replace(".jar", ending));
        }
    }
}
