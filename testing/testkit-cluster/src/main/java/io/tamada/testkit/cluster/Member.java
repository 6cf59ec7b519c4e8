package io.tamada.testkit.cluster;

import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.NodeException;
import io.tamada.node.TamadaNode;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.guard.LeaseGuard;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.InMemoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A member of a test cluster: a PostgreSQL server and the agent that manages it.
public final class Member {

    private static final String SCOPE = "test";
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TTL = Duration.ofSeconds(5);

    private final MemberName name;
    private final int port = FreePorts.next();
    private final PostgresSettings postgres;
    private final Map<String, Object> configuration;
    private final MemoryDcs dcs;
    private final TimeSource time;
    private @Nullable TamadaNode node;

    Member(
            MemberName name,
            Path directory,
            Path programs,
            InMemoryStore store,
            TimeSource time,
            ConfigDocument dynamic) {
        this.name = name;
        this.time = time;
        dcs = new MemoryDcs(store, time);
        Map<String, Object> settings = settings(directory, programs);
        postgres =
                PostgresSettings.of(SCOPE, name, ConfigDocument.of(settings), ConfigDocument.EMPTY);
        String rest = "127.0.0.1:" + FreePorts.next();
        configuration =
                Map.of(
                        "scope",
                        SCOPE,
                        "name",
                        name.value(),
                        MemoryDcs.SECTION,
                        Map.of("name", SCOPE),
                        "restapi",
                        Map.of("listen", rest, "connect_address", rest),
                        // Tests must also run on a host where the guard cannot.
                        "lease_guard",
                        LeaseGuard.isInstalled() ? "on" : "off",
                        "watchdog",
                        Map.of("mode", "off"),
                        "postgresql",
                        settings,
                        "bootstrap",
                        Map.of(
                                "dcs",
                                dynamic.root(),
                                "post_bootstrap",
                                createApplication(programs),
                                "initdb",
                                List.of(Map.of("encoding", "UTF8"), Map.of("locale", "C"))));
    }

    /// The agent appends the connection string to this command.
    private static String createApplication(Path programs) {
        return """
        "%1$s" -Xq -v ON_ERROR_STOP=1 -c "CREATE USER %2$s PASSWORD '%3$s'" \
        -c "CREATE DATABASE %2$s OWNER %2$s" -d\
        """
                .formatted(
                        programs.resolve("psql"),
                        PostgresCluster.APPLICATION,
                        PostgresCluster.PASSWORD);
    }

    private Map<String, Object> settings(Path directory, Path programs) {
        Map<String, Object> replication =
                Map.of("username", "replicator", "password", PostgresCluster.PASSWORD);
        return Map.of(
                "listen",
                "127.0.0.1:" + port,
                "connect_address",
                "127.0.0.1:" + port,
                "data_dir",
                directory.resolve("data").toString(),
                "bin_dir",
                programs.toString(),
                "pgpass",
                directory.resolve("pgpass").toString(),
                // Test data does not need to be durable.
                "parameters",
                Map.of("unix_socket_directories", directory.toString(), "fsync", "off"),
                "authentication",
                Map.of(
                        "superuser",
                        Map.of(
                                "username",
                                PostgresCluster.USER,
                                "password",
                                PostgresCluster.PASSWORD),
                        "replication",
                        replication));
    }

    /// Starts a new or killed member. Does not wait for PostgreSQL.
    public synchronized void start() {
        if (node != null) {
            throw new IllegalStateException(name + " is already running");
        }
        try {
            node = TamadaNode.fromConfig(configuration).providers(DcsProviders.of(dcs)).start();
        } catch (NodeException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting " + name, e);
        }
    }

    /// Kills the agent and the server immediately, as a power failure would. The data is kept.
    public synchronized void kill() {
        TamadaNode running = node;
        if (running == null) {
            return;
        }
        node = null;
        running.detach();
        try (PostgresManager killer = new PostgresManager(postgres, time)) {
            if (!killer.fence(Deadline.after(time, KILL_TIMEOUT))) {
                throw new IllegalStateException("failed to kill the PostgreSQL server of " + name);
            }
        }
    }

    /// Requests a switchover if this member is the leader and no request is pending. The caller
    /// must retry, because a request is dropped while there is no healthy candidate.
    synchronized void handOver() {
        if (!isPrimary()) {
            return;
        }
        Deadline by = Deadline.after(time, TTL);
        try (DistributedConfigStore store = dcs.connect(MemberName.of("operator"), TTL)) {
            boolean isAsked =
                    !(store.read(by) instanceof ReadResult.Seen(ClusterView view))
                            || view.failover() != null;
            if (!isAsked) {
                WriteResult _ =
                        store.write(
                                new DcsEntry.Failover(
                                        new FailoverRequest.Switchover(name, null, null)),
                                Precondition.whatever(),
                                by);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the member name.
    public String name() {
        return name.value();
    }

    /// Returns the PostgreSQL port on the loopback interface.
    public int port() {
        return port;
    }

    /// Whether this member accepts writes, according to its agent.
    public boolean isPrimary() {
        HaStatus status = status();
        return status != null
                && status.postgres() instanceof LocalPostgres.Primary
                && status.isLeaderAt(time.nanos());
    }

    /// Whether the DCS lists a synchronous standby.
    boolean hasSynchronousStandby() {
        HaStatus status = status();
        ClusterView cluster = status == null ? null : status.view();
        return cluster != null && !cluster.sync().value().standbys().isEmpty();
    }

    /// Whether this member is a streaming standby.
    public boolean isStreaming() {
        HaStatus status = status();
        return status != null
                && status.postgres() instanceof LocalPostgres.Standby standby
                && standby.isStreaming();
    }

    private synchronized @Nullable HaStatus status() {
        return node == null ? null : node.status().details();
    }

    @Override
    public String toString() {
        return name();
    }
}
