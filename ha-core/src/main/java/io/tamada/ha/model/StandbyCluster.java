package io.tamada.ha.model;

import io.tamada.ha.model.internal.Values;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `standby_cluster` section, which makes this cluster replicate from another one.
///
/// @param host one or more comma-separated hosts; null to use only the archive
/// @param ports one port, or one for each host, separated by commas; null for the default
/// @param primarySlotName the slot to use on the source; null for none
/// @param createReplicaMethods the methods for cloning the first member
/// @param restoreCommand applies to all members of this cluster
/// @param archiveCleanupCommand applies to all members of this cluster
/// @param recoveryMinApplyDelay applies only to the standby leader
/// @param applicationName the name under which the source sees this cluster; null for the name of
///   the member that streams from it
public record StandbyCluster(
        @Nullable String host,
        @Nullable String ports,
        @Nullable String primarySlotName,
        List<String> createReplicaMethods,
        @Nullable String restoreCommand,
        @Nullable String archiveCleanupCommand,
        @Nullable String recoveryMinApplyDelay,
        @Nullable String applicationName) {

    /// The setting that names the demoted primary until the other site has all its WAL.
    public static final String HANDOVER_FROM = "standby_cluster.handover_from";

    public StandbyCluster {
        createReplicaMethods = List.copyOf(createReplicaMethods);
    }

    /// Creates a section with at most one port and without an `application_name`.
    public StandbyCluster(
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String primarySlotName,
            List<String> createReplicaMethods,
            @Nullable String restoreCommand,
            @Nullable String archiveCleanupCommand,
            @Nullable String recoveryMinApplyDelay) {
        this(
                host,
                port == null ? null : port.toString(),
                primarySlotName,
                createReplicaMethods,
                restoreCommand,
                archiveCleanupCommand,
                recoveryMinApplyDelay,
                null);
    }

    /// Returns [#HANDOVER_FROM] of a dynamic configuration; null if it is not set.
    public static @Nullable String handoverFrom(ConfigDocument dynamic) {
        return text(dynamic.section("standby_cluster"), "handover_from");
    }

    /// Parses the section; returns null if it has no host, port or restore command.
    static @Nullable StandbyCluster of(ConfigDocument section) {
        String host = text(section, "host");
        String port = text(section, "port");
        String restore = text(section, "restore_command");
        if (host == null && port == null && restore == null) {
            return null;
        }
        return new StandbyCluster(
                host,
                port == null ? null : ports(port),
                text(section, "primary_slot_name"),
                section.at("create_replica_methods") instanceof List<?> list
                        ? list.stream().map(String::valueOf).toList()
                        : List.of(),
                restore,
                text(section, "archive_cleanup_command"),
                text(section, "recovery_min_apply_delay"),
                text(section, "application_name"));
    }

    private static String ports(String text) {
        return Stream.of(text.split(",", -1))
                .map(port -> Integer.toString((int) Values.integer(port.strip()).orElse(5432)))
                .collect(Collectors.joining(","));
    }

    /// Returns null for values that Patroni treats as unset. Templates leave such values in an
    /// unused section.
    private static @Nullable String text(ConfigDocument section, String key) {
        Object value = section.at(key);
        boolean unset = value == null || value.equals(false) || value.equals(0L);
        return unset || String.valueOf(value).isBlank() ? null : String.valueOf(value);
    }
}
