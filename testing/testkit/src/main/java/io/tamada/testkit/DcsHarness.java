package io.tamada.testkit;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The fixture that [DcsContract] needs from a backend: one empty cluster, created for each test.
public interface DcsHarness extends AutoCloseable {

    /// Returns the capabilities that the backend is expected to report.
    DcsCapabilities capabilities();

    /// Opens a DCS client for this cluster with its own connection. The contract closes it.
    ///
    /// @param member the local member; null for a tool
    /// @param ttl the TTL of its first session
    DistributedConfigStore open(@Nullable MemberName member, Duration ttl);

    /// Opens a tool's client for another cluster in the same DCS, whose name starts with this
    /// cluster's name. The contract closes it.
    ///
    /// @return empty if the cluster of a second harness is to serve as the neighbor
    default Optional<DistributedConfigStore> openNeighbor() {
        return Optional.empty();
    }

    /// Opens a tool's connection to a namespace without clusters. The contract closes it.
    ///
    /// @return empty if the backend does not implement `DcsProvider.connect`
    default Optional<DcsConnection> connect() {
        return Optional.empty();
    }

    /// The clock that deadlines and sessions are measured by.
    TimeSource time();

    /// Lets this much time pass, by advancing a manual clock or by sleeping.
    void pass(Duration duration) throws InterruptedException;

    /// Suspends or resumes the servers, for example with SIGSTOP and SIGCONT. Keys are kept. Called
    /// only if [#canBeSilenced].
    void silence(boolean silent);

    /// Whether [#silence] is supported.
    default boolean canBeSilenced() {
        return true;
    }

    /// Returns the TTL for most tests: short, but long enough that a slow host does not lose
    /// leases.
    default Duration ttl() {
        Duration shortest = capabilities().shortestTtl();
        Duration wanted = Duration.ofSeconds(3);
        return shortest.compareTo(wanted) > 0 ? shortest : wanted;
    }

    /// Returns the timeout of a call while the DCS is reachable.
    default Duration patience() {
        return Eventually.scaled(Duration.ofSeconds(20));
    }

    /// Returns the number of rounds in concurrency tests.
    default int fuzzRounds() {
        return 20;
    }

    /// True for a thread that a client library shares between its clients, and that may outlive a
    /// closed client. The default implementation matches the carrier threads of virtual threads.
    default boolean isShared(Thread thread) {
        String name = thread.getName();
        return name.startsWith("ForkJoinPool")
                || name.contains("Poller")
                || name.contains("VirtualThread");
    }

    /// Stops the servers and removes their data.
    @Override
    void close();
}
