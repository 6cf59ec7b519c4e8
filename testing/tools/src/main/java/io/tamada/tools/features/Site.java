package io.tamada.tools.features;

import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.tools.Backend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// What the rows of one column run on: a DCS server, and a cluster for each program that they ask
/// for.
final class Site implements AutoCloseable {

    /// Thrown by a probe that needs a program which this run or this column does not have.
    static final class Absent extends Exception {
        private static final long serialVersionUID = 1;
    }

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final Path folder;
    private final Path postgres;
    private final Column column;
    private final Backend.Server server;
    private final Map<String, Stage> stages = new HashMap<>();
    private long startNanos;

    /// @param folder has the installations `tamada`, `patroni`, `jar` and perhaps `image`
    Site(Path folder, Path postgres, Column column) throws IOException, InterruptedException {
        this.folder = folder;
        this.postgres = postgres;
        this.column = column;
        Path servers = folder.resolve(column.isLarge() ? "large" : "small");
        server = column.backend().start(servers, folder.resolve("tamada"));
    }

    Column column() {
        return column;
    }

    /// Reads a clock that stands still while a cluster is set up.
    long nanos() {
        return System.nanoTime() - startNanos;
    }

    /// Returns the three-member cluster of an installation, and starts it at first use.
    Stage stage(String installation)
            throws IOException, InterruptedException, SQLException, Absent {
        Stage stage = stages.get(installation);
        if (stage == null) {
            stage = new Stage(builder(installation), postgres);
            stages.put(installation, stage);
            long began = System.nanoTime();
            stage.start(column);
            startNanos += System.nanoTime() - began;
        }
        return stage;
    }

    /// Configures another cluster on this site's DCS.
    ClusterBuilder builder(String installation) throws IOException, Absent {
        Software software = software(installation);
        String scope = installation + CLUSTERS.incrementAndGet();
        Path own = Files.createDirectories(folder.resolve("run-" + scope));
        return server.host(new ClusterBuilder(own, software, postgres), scope)
                .timings(Timings.DEFAULT)
                .dynamic("synchronous_mode: false")
                .onBuild(built -> Runtime.getRuntime().addShutdownHook(new Thread(built::close)));
    }

    private Software software(String installation) throws Absent {
        Path home = folder.resolve(installation);
        boolean isPatroni = installation.equals(Rows.PATRONI);
        if (!Files.isDirectory(home) || (isPatroni && !column.hasPatroni())) {
            throw new Absent();
        }
        return isPatroni ? Software.patroni(home.resolve("bin")) : Software.tamada(home);
    }

    @Override
    public void close() {
        stages.values().forEach(Stage::close);
        server.close();
    }
}
