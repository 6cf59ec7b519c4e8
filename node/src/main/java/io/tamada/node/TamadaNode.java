package io.tamada.node;

import io.tamada.ha.HaListener;
import io.tamada.ha.dcs.Subscription;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A complete member of a cluster: PostgreSQL, the HA loop, the REST API and fencing. It does all
/// that the `tamada` command does.
///
/// ```java
/// try (TamadaNode node = TamadaNode.fromConfig(Path.of("node.yml")).start()) {
///     node.awaitTermination();
/// }
/// ```
///
/// It never exits the JVM, installs no signal handler or shutdown hook, and logs through
/// [System.Logger]. Several nodes can run in one JVM. If the JVM ends or freezes without
/// [#close()], the lease guard stops a primary before its lease expires.
public final class TamadaNode implements AutoCloseable {

    private final RunningNode running;
    private final Listeners listeners;
    private final @Nullable AtomicReference<Map<String, ?>> settings;

    /// @param settings what the configuration is read from; null when it is a file
    TamadaNode(
            RunningNode running,
            Listeners listeners,
            @Nullable AtomicReference<Map<String, ?>> settings) {
        this.running = running;
        this.listeners = listeners;
        this.settings = settings;
    }

    /// From a YAML file in Patroni's format, or a directory of such files.
    public static NodeBuilder fromConfig(Path file) {
        return new NodeBuilder(file, Map.of());
    }

    /// From nested maps with the same keys as the file.
    public static NodeBuilder fromConfig(Map<String, ?> settings) {
        return new NodeBuilder(null, settings);
    }

    /// From single settings, see [NodeBuilder#set], or from the variables of
    /// [NodeBuilder#environment] alone.
    public static NodeBuilder builder() {
        return new NodeBuilder(null, Map.of());
    }

    /// The current state. It does not block.
    public NodeStatus status() {
        return NodeStatus.of(running.agent());
    }

    /// Adds a listener until the subscription is closed; see [NodeBuilder#listener].
    public Subscription listen(HaListener listener) {
        return listeners.add(listener);
    }

    /// Reads the configuration again and applies it, as SIGHUP does for `tamada`.
    ///
    /// @throws NodeException when it is refused; the old configuration then stays in effect
    public void reload() throws NodeException {
        running.reloadNow();
    }

    /// Replaces the settings of a node that was not made from a file, and applies them.
    ///
    /// @throws NodeException when they are refused; the old settings then stay in effect
    /// @throws IllegalStateException when the node was made from a file
    public synchronized void reload(Map<String, ?> changed) throws NodeException {
        if (settings == null) {
            throw new IllegalStateException(
                    "this node reads a file or the environment: change that, and call reload()");
        }
        Map<String, ?> before = settings.getAndSet(changed);
        try {
            reload();
        } catch (NodeException e) {
            settings.set(before);
            throw e;
        }
    }

    /// Begins the shutdown that [#close()] waits for, and returns at once.
    public void stop() {
        running.stop();
    }

    /// Completes when the node has ended, with the exit code that `tamada` would have: 0 after a
    /// shutdown, 1 after [#detach()] or when it refuses to run, 4 after an internal error.
    public CompletionStage<Integer> termination() {
        return running.ended().minimalCompletionStage();
    }

    /// Waits for [#termination()].
    public int awaitTermination() throws InterruptedException {
        try {
            return running.ended().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /// Ends the agent and leaves PostgreSQL running, for instance to upgrade the application.
    ///
    /// The lease is not released. A new node on the same data directory takes over without a
    /// restart. If none does before the lease expires, the lease guard stops a primary and the
    /// cluster fails over.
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
