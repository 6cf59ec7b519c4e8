package io.tamada.ha.dcs;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Creates DCS clients for one backend. Providers are found by `ServiceLoader`, so a jar on the
/// class path adds a backend.
///
/// ```java
/// public DistributedConfigStore open(Context context) {
///     KeyPaths paths = KeyPaths.of(context.namespace(), context.scope(), context.group());
///     KeyValueStore store = new MyStore(context.settings(), paths);
///     return new KeyValueDcs(store, context.member(), context.timings().ttl());
/// }
/// ```
///
/// An implementation needs a public no-argument constructor and an entry in `META-INF/services`. A
/// module must also declare it with `provides`.
public interface DcsProvider {

    /// Returns the name of the configuration section, for example `etcd3`.
    String section();

    /// Returns the settings of the section, in documentation order.
    List<StoreSetting> settings();

    /// Returns how a DCS URL maps to the section; empty if this backend has no URL form.
    default Optional<StoreUrl> url() {
        return Optional.empty();
    }

    /// Whether this backend is suggested for a new cluster that has no DCS configured.
    default boolean isSuggested() {
        return false;
    }

    /// Checks constraints across the settings of a section, such as conflicts or a missing
    /// counterpart. Performs no I/O.
    ///
    /// @return one line per problem, starting with `section.key: ` if it concerns one setting
    default List<String> problems(ConfigDocument section) {
        return List.of();
    }

    /// Returns the name of the setting that holds the `host:port` on which this member serves an
    /// embedded DCS; empty if the member is only a client. Performs no I/O.
    default Optional<String> listenSetting(ConfigDocument section) {
        return Optional.empty();
    }

    /// Returns the `host:port` of the other servers of an embedded DCS, which run on members'
    /// hosts. Performs no I/O.
    default List<String> peers(ConfigDocument section) {
        return List.of();
    }

    /// Opens a DCS client.
    ///
    /// Blocks only to start threads and bind ports. The first call on the client makes the first
    /// connection.
    ///
    /// @throws IllegalArgumentException if a setting is missing or invalid; the message gives its
    ///   name, its value and the allowed values
    DistributedConfigStore open(Context context);

    /// Opens a DCS client for a member that already has data of the cluster. An embedded DCS that
    /// has lost its own data can then be recreated while some of its servers are down.
    default DistributedConfigStore reopen(Context context) {
        return open(context);
    }

    /// Opens a DCS client for a member that is set to restore the cluster from a backup. With an
    /// embedded DCS, the other members then create no empty cluster before they have seen its key.
    default DistributedConfigStore openForRestore(Context context) {
        return open(context);
    }

    /// Opens a tool's connection to all clusters of a namespace. Like [#open], it does not wait for
    /// the DCS. By default the clusters cannot be listed, and each client is opened by [#open].
    ///
    /// @throws IllegalArgumentException as for [#open]
    default DcsConnection connect(DcsConnection.Context context) {
        return new DefaultDcsConnection(this, context);
    }

    /// The input for opening a DCS client.
    ///
    /// @param settings the provider's configuration section
    /// @param namespace the key prefix, for example `/service`
    /// @param scope the cluster name
    /// @param member the local member; null for a tool, which opens no session and acquires no
    ///   lease
    /// @param group the Citus group; null without Citus
    /// @param timings the initial `ttl`, `loop_wait` and `retry_timeout`
    record Context(
            ConfigDocument settings,
            String namespace,
            String scope,
            @Nullable MemberName member,
            @Nullable Integer group,
            HaTimings timings,
            TimeSource time) {}
}
