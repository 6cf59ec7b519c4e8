package io.tamada.pg.settings;

import io.tamada.ha.model.MemberRole;
import io.tamada.pg.sql.PgVersion;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The user's configuration of the server for one role. Each setting is tried, held back and
/// restored separately; a setting is a parameter, [#HBA], [#IDENT], [#HOSTS] or [#CUSTOM_CONF]. The
/// values that the policy orders, such as the upstream and the synchronous standbys, are not
/// included and are never held back.
///
/// @param hba the lines of `pg_hba.conf`; null if the agent does not manage the file
/// @param ident the lines of `pg_ident.conf`; null if the agent does not manage the file
/// @param hosts the lines of `pg_hosts.conf`; null if the agent does not manage the file, and
///   before PostgreSQL 19
/// @param customConf the file to include; null for the base file
public record ServerConfig(
        Map<String, String> parameters,
        @Nullable List<String> hba,
        @Nullable List<String> ident,
        @Nullable List<String> hosts,
        @Nullable String customConf) {

    public static final String HBA = "pg_hba";
    public static final String IDENT = "pg_ident";
    public static final String HOSTS = "pg_hosts";

    public static final String CUSTOM_CONF = "custom_conf";

    private static final Set<String> OTHER_SETTINGS = Set.of(HBA, IDENT, HOSTS, CUSTOM_CONF);

    /// The parameters that are never held back. The member publishes its address and port, so a
    /// server with the previous ones would be unreachable. For the other parameters, the files may
    /// have values that the agent chose rather than the user.
    private static final Set<String> NEVER_HELD_BACK =
            Set.of(
                    "listen_addresses",
                    "port",
                    "cluster_name",
                    "hot_standby",
                    "synchronized_standby_slots",
                    Parameters.SYNCHRONOUS_STANDBY_NAMES);

    public ServerConfig {
        Map<String, String> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.putAll(parameters);
        parameters = Collections.unmodifiableMap(sorted);
        hba = hba == null || hba.isEmpty() ? null : List.copyOf(hba);
        ident = ident == null || ident.isEmpty() ? null : List.copyOf(ident);
        hosts = hosts == null || hosts.isEmpty() ? null : List.copyOf(hosts);
    }

    /// Whether this version reads `pg_hosts.conf`.
    public static boolean hasHostsFile(PgVersion version) {
        return version.atLeast(190_000);
    }

    public static ServerConfig of(
            Parameters parameters, ServerSettings settings, PgVersion version, MemberRole role) {
        return new ServerConfig(
                parameters.values(),
                settings.hba.forRole(role),
                settings.ident.forRole(role),
                hasHostsFile(version) ? settings.hosts.forRole(role) : null,
                settings.customConf);
    }

    /// Returns the settings that differ and may be held back, in lower case.
    public Set<String> changesFrom(ServerConfig other) {
        Set<String> names = new TreeSet<>(OTHER_SETTINGS);
        parameters.keySet().forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
        other.parameters.keySet().forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
        names.removeIf(name ->
                NEVER_HELD_BACK.contains(name) || Objects.equals(value(name), other.value(name)));
        return names;
    }

    private @Nullable Object value(String setting) {
        return switch (setting) {
            case HBA -> hba;
            case IDENT -> ident;
            case HOSTS -> hosts;
            case CUSTOM_CONF -> customConf;
            default -> parameters.get(setting);
        };
    }

    /// Returns a copy in which these settings are as in another configuration.
    public ServerConfig with(Collection<String> settings, ServerConfig from) {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.putAll(parameters);
        settings.forEach(name -> values.compute(name, (_, _) -> from.parameters.get(name)));
        return new ServerConfig(
                values,
                settings.contains(HBA) ? from.hba : hba,
                settings.contains(IDENT) ? from.ident : ident,
                settings.contains(HOSTS) ? from.hosts : hosts,
                settings.contains(CUSTOM_CONF) ? from.customConf : customConf);
    }

    /// Returns a copy in which these parameters are added or replaced.
    public ServerConfig with(Map<String, String> changed) {
        return with(changed.keySet(), withOnly(changed));
    }

    /// Returns a copy with no other parameters than these.
    public ServerConfig withOnly(Map<String, String> values) {
        return new ServerConfig(values, hba, ident, hosts, customConf);
    }

    static boolean isParameter(String setting) {
        return !OTHER_SETTINGS.contains(setting);
    }

    /// Returns the names of settings as they are written in the agent's configuration.
    public static String paths(Collection<String> settings) {
        return settings.stream()
                .sorted()
                .map(name -> section(name) + name)
                .collect(Collectors.joining(", "));
    }

    private static String section(String setting) {
        if (RecoverySettings.COMMANDS.contains(setting)) {
            return "postgresql.recovery_conf.";
        }
        return isParameter(setting) ? "postgresql.parameters." : "postgresql.";
    }

    /// Lists only the parameter names, because the values may contain passwords.
    @Override
    public String toString() {
        return "ServerConfig" + parameters.keySet();
    }
}
