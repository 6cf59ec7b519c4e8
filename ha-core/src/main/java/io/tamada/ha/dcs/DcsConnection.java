package io.tamada.ha.dcs;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.util.List;

/// A connection through which a tool, such as the CLI, reaches all clusters of one namespace. The
/// clients that it opens share its threads and network connections, as far as the DCS allows.
/// Thread-safe.
public interface DcsConnection extends AutoCloseable {

    /// Opens a tool's client for one cluster. Closing it does not affect the other clients.
    ///
    /// @throws IllegalArgumentException if the name or a setting is invalid
    DistributedConfigStore open(ClusterId cluster);

    /// Lists the clusters that have an `initialize` key or a member. Returns by the deadline.
    Listing clusters(Deadline by) throws InterruptedException;

    /// Releases the threads and network connections. Close the clients first.
    @Override
    void close();

    /// The input for [DcsProvider#connect].
    ///
    /// @param settings the provider's configuration section
    /// @param namespace the key prefix, for example `/service`
    record Context(ConfigDocument settings, String namespace, HaTimings timings, TimeSource time) {}

    /// The result of [#clusters].
    sealed interface Listing {

        /// The clusters were listed.
        ///
        /// @param clusters sorted, without duplicates
        record Seen(List<ClusterId> clusters) implements Listing {
            public Seen {
                clusters = clusters.stream().distinct().sorted().toList();
            }
        }

        /// The DCS rejects the credentials, or they do not allow reading the whole namespace. An
        /// incomplete list is never reported as [Seen].
        record Denied(String problem) implements Listing {}

        /// The DCS did not serve the request.
        record Unknown(String problem) implements Listing {}

        /// The backend cannot list clusters.
        record Unsupported() implements Listing {}
    }
}
