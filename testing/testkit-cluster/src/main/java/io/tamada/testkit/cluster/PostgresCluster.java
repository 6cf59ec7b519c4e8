package io.tamada.testkit.cluster;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.InMemoryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A PostgreSQL cluster with automatic failover, for application tests. Real servers listen on the
/// loopback interface, and real agents manage them from the test JVM with an in-memory DCS.
///
/// ```java
/// @RegisterExtension
/// static final PostgresCluster CLUSTER = PostgresCluster.ofMembers(3);
///
/// @Test
/// void ordersSurviveTheLossOfTheDatabaseServer() {
///     // … orders through CLUSTER.applicationUrl() …
///     CLUSTER.primary().kill();
///     // … more orders …
/// }
/// ```
///
/// With a static field, all tests of a class and its nested classes share one cluster. The
/// PostgreSQL executables must be on the `PATH` or in Debian's location, and the tests must not run
/// as root.
public final class PostgresCluster implements BeforeAllCallback, AfterAllCallback, AutoCloseable {

    /// The name of the superuser.
    public static final String USER = "postgres";

    /// The password of the superuser.
    public static final String PASSWORD = "of-the-tests";

    /// The name of the application's user and of the database that it owns.
    static final String APPLICATION = "app";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final int size;
    private final String synchronousMode;
    private List<Member> members = List.of();
    private @Nullable Path directory;

    /// The ID of the test class for which JUnit started the cluster.
    private volatile @Nullable String owner;

    private PostgresCluster(int size, String synchronousMode) {
        this.size = size;
        this.synchronousMode = synchronousMode;
    }

    /// Returns a cluster with one synchronous standby, the default. A failover loses no
    /// acknowledged commit.
    ///
    /// @param size the number of members, from 1 to 9
    public static PostgresCluster ofMembers(int size) {
        if (size < 1 || size > 9) {
            throw new IllegalArgumentException("size is " + size + "; expected 1 to 9");
        }
        return new PostgresCluster(size, "on");
    }

    /// Returns a cluster of the same size with asynchronous replication. A failover can lose the
    /// last commits.
    public PostgresCluster asynchronous() {
        return new PostgresCluster(size, "off");
    }

    /// Returns a cluster of the same size with quorum commit, in which a commit waits for any one
    /// standby.
    public PostgresCluster synchronous() {
        return new PostgresCluster(size, "quorum");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        // JUnit also calls the extensions of a class for each of its nested classes.
        if (owner == null) {
            start();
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
    /// @throws AssertionError if that takes longer than 90 seconds
    /// @throws IllegalStateException if the tests run as root
    public void start() {
        if (!members.isEmpty()) {
            throw new IllegalStateException("the cluster is already started");
        }
        if ("root".equals(System.getProperty("user.name"))) {
            throw new IllegalStateException(
                    "PostgreSQL cannot run as root; run the tests as another user, who can write to the project's directory");
        }
        try {
            Path root = Files.createTempDirectory("tamada");
            directory = root;
            SystemTime time = new SystemTime();
            InMemoryStore store = new InMemoryStore(time);
            Path programs = PostgresPrograms.directory();
            members =
                    IntStream.rangeClosed(1, size)
                            .mapToObj(i ->
                                    new Member(
                                            MemberName.of("pg" + i),
                                            root.resolve("pg" + i),
                                            programs,
                                            store,
                                            time,
                                            dynamic()))
                            .toList();
            for (Member member : members) {
                member.start();
            }
            awaitWhole();
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /// Uses short timeouts, so that failures are detected quickly and tests stay short.
    private ConfigDocument dynamic() {
        return ConfigDocument.of(
                Map.of(
                        "ttl",
                        5,
                        "loop_wait",
                        1,
                        "retry_timeout",
                        1,
                        "synchronous_mode",
                        synchronousMode,
                        "postgresql",
                        Map.of(
                                "use_pg_rewind",
                                true,
                                "parameters",
                                Map.of("max_connections", 50, "shared_buffers", "16MB"))));
    }

    /// Returns all members, regardless of their state.
    public List<Member> members() {
        return members;
    }

    /// Returns the member that accepts writes, waiting until there is one.
    public Member primary() {
        return Eventually.value(
                "a member accepts writes", TIMEOUT, () -> currentPrimary().orElse(null));
    }

    private Optional<Member> currentPrimary() {
        return members.stream().filter(Member::isPrimary).findFirst();
    }

    /// Returns a multi-host JDBC URL that connects to the primary as `app`, an ordinary user who
    /// owns the database `app`. It includes the password, and stays valid after a failover or
    /// switchover.
    public String applicationUrl() {
        return url(APPLICATION);
    }

    /// Like [#applicationUrl()], for the superuser and the database `postgres`.
    public String jdbcUrl() {
        return url(USER);
    }

    private String url(String userAndDatabase) {
        return members.stream()
                .map(member -> "127.0.0.1:" + member.port())
                .collect(
                        Collectors.joining(
                                ",",
                                "jdbc:postgresql://",
                                "/"
                                        + userAndDatabase
                                        + "?user="
                                        + userAndDatabase
                                        + "&password="
                                        + PASSWORD
                                        + "&targetServerType=primary&hostRecheckSeconds=1&connectTimeout=10"));
    }

    /// Performs a switchover and waits until it has completed.
    ///
    /// @return the new primary
    public Member switchover() {
        Member before = primary();
        return Eventually.value(
                "a member other than " + before + " accepts writes",
                TIMEOUT,
                () -> {
                    before.handOver();
                    return currentPrimary().filter(now -> now != before).orElse(null);
                });
    }

    /// Waits until one member accepts writes and all others are streaming. With synchronous
    /// replication, also waits until there is a synchronous standby.
    public void awaitWhole() {
        Eventually.await(
                "one member accepts writes and all others stream",
                TIMEOUT,
                () ->
                        currentPrimary().filter(this::maySafelyBeLost).isPresent()
                                && members.stream()
                                        .allMatch(member ->
                                                member.isPrimary() || member.isStreaming()));
    }

    private boolean maySafelyBeLost(Member primary) {
        return synchronousMode.equals("off") || size == 1 || primary.hasSynchronousStandby();
    }

    /// Kills all agents and servers, and deletes their data.
    @Override
    public void close() {
        members.forEach(Member::kill);
        members = List.of();
        Path root = directory;
        directory = null;
        if (root == null) {
            return;
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
