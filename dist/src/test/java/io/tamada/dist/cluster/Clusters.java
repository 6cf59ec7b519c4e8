package io.tamada.dist.cluster;

import io.tamada.dist.Programs;
import io.tamada.harness.ClassCache;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Software;
import io.tamada.testkit.internal.EtcdServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Makes clusters of the built distribution for a test, prints their logs when it fails, and stops
/// everything afterwards. Register it with `@RegisterExtension`; in a static field its clusters
/// serve all tests of the class.
final class Clusters implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

    /// Newest first, so that a cluster is closed before its DCS.
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    private boolean servesClass;

    Clusters() {
        // Agents run in their own sessions and would survive an interrupted test run.
        Runtime.getRuntime().addShutdownHook(new Thread(this::closeAll));
    }

    /// A cluster whose files are below this directory.
    ClusterBuilder in(Path folder) {
        return in(folder, Programs.tamada());
    }

    /// The same with other software.
    ClusterBuilder in(Path folder, Software software) {
        try {
            // Recording costs more than the cache saves the one cluster of the quick tier.
            if (!"quick".equals(System.getenv("TAMADA_TIER"))) {
                ClassCache.recordOnce(Programs.tamada(), Programs.postgres());
            }
            return new ClusterBuilder(folder, software, Programs.postgres())
                    .parameters("wal_retrieve_retry_interval: 500ms")
                    .onBuild(opened::push);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A running etcd server.
    EtcdServer etcd(Path folder) throws IOException {
        return closing(EtcdServer.single(folder)).start().serving();
    }

    /// Closes it with the clusters.
    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        servesClass = true;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        printLogsOnFailure(context);
        if (!servesClass) {
            closeAll();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        printLogsOnFailure(context);
        closeAll();
    }

    private void printLogsOnFailure(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            for (AutoCloseable resource : opened) {
                if (resource instanceof Cluster cluster) {
                    System.err.println("== " + context.getUniqueId() + "\n" + cluster.logs());
                }
            }
        }
    }

    private void closeAll() {
        AutoCloseable resource = opened.poll();
        if (resource != null) {
            try {
                resource.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot close " + resource, e);
            } finally {
                closeAll();
            }
        }
    }
}
