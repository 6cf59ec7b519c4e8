package io.tamada.node;

import io.tamada.ha.HaListener;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Metric;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.time.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A complete cluster member: PostgreSQL, the HA loop, the REST API and fencing. It does everything
/// that the `tamada` command does.
///
/// ```java
/// try (TamadaNode node = TamadaNode.fromConfig(Path.of("node.yml")).start()) {
///     node.awaitTermination();
/// }
/// ```
///
/// A node never exits the JVM, installs no signal handler or shutdown hook, and logs through
/// [System.Logger]. It runs on its own platform threads, and keeps the JVM alive until it has
/// terminated. Several nodes can run in one JVM. If the JVM exits or freezes without [#close()],
/// the lease guard stops a primary before its lease expires.
public final class TamadaNode implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(50);

    private final RunningNode running;
    private final ListenerDispatcher listeners;
    private final ApiThreads threads;
    private final AtomicReference<ProgrammaticSettings> settings;
    private final boolean fromMap;

    /// Wraps a started node.
    ///
    /// @param settings read on each reload
    /// @param fromMap false if the node is configured from a file or the environment
    TamadaNode(
            RunningNode running,
            ListenerDispatcher listeners,
            ApiThreads threads,
            AtomicReference<ProgrammaticSettings> settings,
            boolean fromMap) {
        this.fromMap = fromMap;
        this.running = running;
        this.listeners = listeners;
        this.threads = threads;
        this.settings = settings;
    }

    /// Returns a builder that reads a YAML file in Patroni's format, or a directory of such files.
    public static NodeBuilder fromConfig(Path file) {
        return new NodeBuilder(file, Map.of());
    }

    /// Returns a builder that reads nested maps with the same keys as the YAML file.
    ///
    /// @throws IllegalArgumentException if a value's type is not [converted][ConfigDocument#of]
    public static NodeBuilder fromConfig(Map<String, ?> settings) {
        return new NodeBuilder(null, settings);
    }

    /// Returns an empty builder. Configure it with [NodeBuilder#set], or only with the variables of
    /// [NodeBuilder#environment].
    public static NodeBuilder builder() {
        return new NodeBuilder(null, Map.of());
    }

    /// Returns the current state without blocking.
    public NodeStatus status() {
        return NodeStatus.of(running.agent());
    }

    /// Waits until PostgreSQL runs and accepts connections, as the primary or as a standby. A new
    /// standby is cloned first.
    ///
    /// @throws NodeException if the node terminates, or the limit is reached. A timeout does not
    ///   stop the node
    public NodeStatus awaitRunning(Duration limit) throws NodeException, InterruptedException {
        Deadline by = Deadline.after(running.agent().time(), limit);
        while (true) {
            NodeStatus now = status();
            if (running.ended().isDone()) {
                throw new NodeException("the node has terminated; its last status was " + now);
            }
            if (isServing(now)) {
                return now;
            }
            if (by.hasPassed()) {
                throw new NodeException(
                        "PostgreSQL does not accept connections after %d s; the status is %s"
                                .formatted(limit.toSeconds(), now));
            }
            try {
                int _ =
                        running.ended()
                                .get(by.within(POLL).remaining().toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException _) {
                // The next iteration checks the status again.
            }
        }
    }

    /// Whether PostgreSQL is ready for clients. A running server is not ready while a task such as
    /// the bootstrap is in progress, or while a new leader is still being promoted.
    private boolean isServing(NodeStatus now) {
        HaStatus details = now.details();
        boolean promoting =
                details.isLeaderAt(running.agent().time().nanos())
                        && now.role() != MemberRole.STANDBY_LEADER
                        && !now.primary();
        return now.state() == PostgresState.RUNNING
                && details.postgres().running() != null
                && details.task() == null
                && (!promoting || details.settings().paused());
    }

    /// Returns the document of `GET /patroni` as maps, lists, strings, numbers and booleans, which
    /// any JSON library can write.
    public Map<String, @Nullable Object> statusDocument() {
        return threads.callUninterruptibly(RuntimeException.class, running.rest()::statusDocument);
    }

    /// Returns the samples of `GET /metrics`. It asks the other members for the cluster's health,
    /// and waits for at most a quarter of a second. Samples with a label such as `code` come and
    /// go.
    public List<Metric> metrics() throws InterruptedException {
        return threads.call(RuntimeException.class, running.rest()::metrics);
    }

    /// Adds a listener until the subscription is closed; see [NodeBuilder#listener].
    public Subscription listen(HaListener listener) {
        return listeners.add(listener);
    }

    /// Reads the configuration again and applies it, as SIGHUP does for `tamada`.
    ///
    /// @throws NodeException if it is rejected; the previous configuration stays in effect
    public void reload() throws NodeException {
        boolean _ =
                threads.callUninterruptibly(
                        NodeException.class,
                        () -> {
                            var _ = running.reloadNow();
                            return true;
                        });
    }

    /// Replaces and applies the settings of a node that is not configured from a file.
    ///
    /// @throws NodeException if they are rejected; the previous settings stay in effect
    /// @throws IllegalStateException if the node is configured from a file or the environment
    public synchronized void reload(Map<String, ?> changed) throws NodeException {
        if (!fromMap) {
            throw new IllegalStateException(
                    "this node is configured from a file or the environment; change the settings there and call reload()");
        }
        reloadWith(new ProgrammaticSettings(ConfigDocument.of(changed), ConfigDocument.EMPTY));
    }

    /// Changes one value and applies the configuration, for example to rotate a password. The value
    /// overrides the file and the environment until the node terminates or [#reload(Map)] is
    /// called.
    ///
    /// @param path as for [NodeBuilder#set]
    /// @throws NodeException if it is rejected; the previous value stays in effect
    /// @throws IllegalArgumentException if the value's type is not [converted][ConfigDocument#of]
    public synchronized void reload(String path, Object value) throws NodeException {
        ProgrammaticSettings now = Objects.requireNonNull(settings.get());
        reloadWith(
                new ProgrammaticSettings(
                        now.given(),
                        now.reloaded().with(path, Objects.requireNonNull(value, path))));
    }

    private void reloadWith(ProgrammaticSettings changed) throws NodeException {
        ProgrammaticSettings before = settings.getAndSet(changed);
        try {
            reload();
        } catch (NodeException e) {
            settings.set(before);
            throw e;
        }
    }

    /// Starts the shutdown and returns immediately. [#close()] waits for it.
    public void stop() {
        running.stop();
    }

    /// Returns a stage that completes with the exit code of `tamada` when the node has terminated.
    /// The code is 0 after a shutdown, 1 after [#detach()] or if the node refuses to run, 4 after
    /// an internal error, and 6 after a shutdown that has left WAL unarchived.
    public CompletionStage<Integer> termination() {
        return running.ended().minimalCompletionStage();
    }

    /// Waits for [#termination()] and returns the exit code.
    public int awaitTermination() throws InterruptedException {
        try {
            return running.ended().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /// Stops the agent and leaves PostgreSQL running, for example to upgrade the application.
    ///
    /// The lease is not released. A new node on the same data directory takes over without
    /// restarting PostgreSQL. If none does before the lease expires, the lease guard stops a
    /// primary and the cluster fails over.
    public void detach() {
        running.close();
    }

    /// Stops PostgreSQL, releases the leader lease, and waits for both. In a paused cluster
    /// PostgreSQL keeps running, as with Patroni.
    @Override
    public void close() {
        running.stop();
        running.close();
    }
}
