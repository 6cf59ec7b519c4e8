package io.tamada.testkit.cluster;

import io.tamada.client.ClusterClient;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A PostgreSQL cluster with automatic failover, for application tests. Real servers and real
/// agents run in processes of their own on the loopback interface, with an in-memory DCS.
///
/// ```java
/// @RegisterExtension
/// static final PostgresCluster CLUSTER = PostgresCluster.ofMembers(3).withInitScript("schema.sql");
///
/// @Test
/// void ordersSurviveTheLossOfTheDatabaseServer() {
///     // … orders through CLUSTER.tamadaUrl() …
///     CLUSTER.primary().kill();
///     // … more orders …
/// }
/// ```
///
/// With a static field, all tests of a class and its nested classes share one cluster; see also
/// [#shared()]. Each method that configures a cluster returns a new one. The cluster prints
/// nothing; see [Member#logs()]. If the tests run as root, the members run as `nobody`.
public final class PostgresCluster implements BeforeAllCallback, AfterAllCallback, AutoCloseable {

    /// The name of the superuser.
    public static final String USER = "postgres";

    /// The password of the superuser.
    public static final String PASSWORD = "of-the-tests";

    /// The name of the application's user and of the database that it owns.
    static final String APPLICATION = "app";

    private final ClusterOptions options;
    private final boolean shared;
    private volatile @Nullable RunningCluster running;

    /// The ID of the test class for which JUnit started the cluster.
    private volatile @Nullable String owner;

    private PostgresCluster(ClusterOptions options, boolean shared) {
        this.options = options;
        this.shared = shared;
    }

    private PostgresCluster with(ClusterOptions changed) {
        return new PostgresCluster(changed, shared);
    }

    /// Returns a cluster with one synchronous standby, the default. A failover loses no
    /// acknowledged commit.
    ///
    /// @param size the number of members, from 1 to 9
    public static PostgresCluster ofMembers(int size) {
        if (size < 1 || size > 9) {
            throw new IllegalArgumentException("size is " + size + "; expected 1 to 9");
        }
        return new PostgresCluster(ClusterOptions.of(size), false);
    }

    /// Returns a copy with asynchronous replication. A failover can lose the last commits.
    public PostgresCluster asynchronous() {
        return with(options.withMode("off"));
    }

    /// Returns a copy with quorum commit, in which a commit waits for any one standby.
    public PostgresCluster synchronous() {
        return with(options.withMode("quorum"));
    }

    /// Returns a copy with this PostgreSQL parameter on all members. The start fails if the
    /// parameter does not take effect.
    ///
    /// @param value as in `postgresql.conf`, without quotes
    public PostgresCluster withParameter(String name, Object value) {
        Object plain =
                ConfigDocument.of(Map.of("parameters", Map.of(name, value))).at("parameters", name);
        if (plain instanceof List || plain instanceof Map) {
            throw new IllegalArgumentException(
                    name + ": a parameter has one value; give it as in postgresql.conf");
        }
        return with(options.withParameter(name, String.valueOf(plain)));
    }

    /// Returns a copy that runs this script with `psql` when the cluster is created, after the
    /// scripts that were given earlier. The start fails at the first error.
    ///
    /// The script runs in the database `app` as the user `app`, who is a superuser while it runs.
    ///
    /// @param resource a file in UTF-8 on the class path, such as `db/schema.sql`
    public PostgresCluster withInitScript(String resource) {
        return with(options.withScript(new InitScript(resource, true)));
    }

    /// Like [#withInitScript(String)], for a file that is not on the class path.
    public PostgresCluster withInitScript(Path file) {
        return with(options.withScript(new InitScript(file.toString(), false)));
    }

    /// Returns a copy that uses the PostgreSQL executables in this directory. The default is the
    /// directory of `initdb` on the `PATH`, or else the newest version in Debian's location.
    ///
    /// @param directory such as `/usr/lib/postgresql/17/bin`
    public PostgresCluster withBinaries(Path directory) {
        return with(options.withBinaries(directory));
    }

    /// Returns a copy that runs from the first test class that registers it until all tests have
    /// ended. Spring needs this, because it reuses a context, with its URL, in later classes.
    public PostgresCluster shared() {
        return new PostgresCluster(options, true);
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        // The cluster is already running if this is a nested class, if it is shared, or if the test
        // has started it.
        if (running != null) {
            return;
        }
        start();
        if (shared) {
            // JUnit closes the values of this store at the end of the run.
            context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).put(this, this);
        } else {
            owner = context.getUniqueId();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (context.getUniqueId().equals(owner)) {
            owner = null;
            close();
        }
    }

    /// Creates the cluster, and waits until one member accepts writes and all others are streaming.
    /// JUnit calls this method for a registered extension.
    ///
    /// @throws AssertionError if a step takes longer than 90 seconds; the message has the logs
    /// @throws IllegalStateException if the binaries, a parameter or an init script are unusable
    public void start() {
        if (running != null) {
            throw new IllegalStateException("the cluster is already started");
        }
        boolean started = false;
        try {
            RunningCluster cluster = new RunningCluster(options);
            running = cluster;
            cluster.start();
            started = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (SQLException e) {
            throw new IllegalStateException("could not set up the cluster: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting the cluster", e);
        } finally {
            if (!started) {
                close();
            }
        }
    }

    private RunningCluster running() {
        RunningCluster cluster = running;
        if (cluster == null) {
            throw new IllegalStateException(
                    "the cluster is not started; call start(), or put it in a static field with @RegisterExtension");
        }
        return cluster;
    }

    /// Returns all members, regardless of their state.
    public List<Member> members() {
        RunningCluster cluster = running;
        return cluster == null ? List.of() : cluster.members();
    }

    /// Returns the member that accepts writes, waiting until there is one.
    public Member primary() {
        return running().primary();
    }

    /// Returns a `jdbc:tamada:` URL that connects to the primary as `app`, an ordinary user who
    /// owns the database `app`. It includes the password, and further parameters can follow an `&`.
    public String tamadaUrl() {
        return running().tamadaUrl(APPLICATION);
    }

    /// Like [#tamadaUrl()], as a multi-host URL for pgjdbc. It also stays valid after a failover or
    /// switchover.
    public String applicationUrl() {
        return running().url(APPLICATION);
    }

    /// Like [#applicationUrl()], for the superuser and the database `postgres`.
    public String jdbcUrl() {
        return running().url(USER);
    }

    /// Opens a new client of this cluster. The caller closes it.
    public ClusterClient openClient() {
        return ClusterClient.fromConfig(MemoryDcs.configuration())
                .providers(DcsProviders.of(running().dcs()))
                .open();
    }

    /// Performs a switchover and waits until it has completed.
    ///
    /// @return the new primary
    public Member switchover() {
        return running().switchover();
    }

    /// Waits until one member accepts writes and all others are streaming. With synchronous
    /// replication, also waits until there is a synchronous standby.
    public void awaitWhole() {
        running().awaitWhole();
    }

    /// Kills all agents and servers, and deletes their data.
    @Override
    public void close() {
        RunningCluster cluster = running;
        running = null;
        if (cluster != null) {
            cluster.close();
        }
    }
}
