package io.tamada.node.doctor;

import io.tamada.configuration.Finding;
import io.tamada.configuration.HostPort;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.SettingsTree;
import io.tamada.pg.source.LoginRehearsal;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The input of the checks.
///
/// @param local a configuration without fatal findings
/// @param findings the findings of the validation and the preflight checks
/// @param environment the process environment
/// @param serverRuns whether a postmaster is running on this data directory
/// @param view the cluster state in the DCS; null if the DCS is unreachable
public record DiagnosticContext(
        LocalConfiguration local,
        List<Finding> findings,
        Map<String, String> environment,
        Machine machine,
        TimeSource time,
        boolean serverRuns,
        @Nullable ClusterView view) {

    DiagnosticContext seeing(ClusterView seen) {
        return new DiagnosticContext(local, findings, environment, machine, time, serverRuns, seen);
    }

    /// Returns the dynamic configuration from the DCS, else the initial one of a new cluster.
    ConfigDocument dynamic() {
        ClusterView seen = view;
        Versioned<ConfigDocument> stored = seen == null ? null : seen.config();
        return stored == null ? local.firstDynamic() : stored.value();
    }

    ClusterSettings cluster() {
        return ClusterSettings.of(dynamic());
    }

    /// Returns the effective `postgresql` section: the local one merged over the dynamic one.
    ConfigDocument postgresql() {
        return PostgresSettings.merge(
                dynamic().section("postgresql"), local.document().section("postgresql"));
    }

    /// @throws SQLException if the settings allow no login
    LoginRehearsal logins() throws SQLException {
        try {
            return new LoginRehearsal(local.scope(), local.name(), postgresql());
        } catch (IllegalArgumentException e) {
            throw new SQLException(Errors.text(e), e);
        }
    }

    /// Returns the value at a path of the local configuration, or null.
    @Nullable String text(String... path) {
        return text(local.document(), path);
    }

    static @Nullable String text(ConfigDocument document, String... path) {
        Object value = document.at(path);
        return value == null || value instanceof Map || value instanceof List
                ? null
                : value.toString();
    }

    /// Returns the name of a setting and the location where it is set.
    String named(String... path) {
        return String.join(".", path) + " (" + local.placeOf(path) + ")";
    }

    /// Returns null if the section is invalid, which has been reported.
    @Nullable BootstrapSettings bootstrap() {
        try {
            return BootstrapSettings.of(
                    new SettingsTree("bootstrap", local.document().section("bootstrap")));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    Path dataDir() {
        String directory = text("postgresql", "data_dir");
        return Path.of(directory == null ? "" : directory).toAbsolutePath().normalize();
    }

    boolean hasData() {
        return java.nio.file.Files.isRegularFile(dataDir().resolve("PG_VERSION"));
    }

    /// Returns the user name for `superuser`, `replication` or `rewind`.
    String user(String role) {
        String user = text("postgresql", "authentication", role, "username");
        return user == null ? "postgres" : user;
    }

    /// Returns the other members' hosts from the DCS, else from the section of the embedded DCS.
    Set<String> otherHosts() {
        Set<String> hosts = new LinkedHashSet<>();
        ClusterView seen = view;
        if (seen != null) {
            seen.members()
                    .values()
                    .forEach(member -> {
                        Server server = Server.of(member.connUrl());
                        if (server != null && !member.name().equals(local.name())) {
                            hosts.add(server.host());
                        }
                    });
        }
        return hosts.isEmpty() ? partnerHosts(local) : hosts;
    }

    /// Returns the hosts in the section of the embedded DCS.
    static Set<String> partnerHosts(LocalConfiguration local) {
        Set<String> hosts = new LinkedHashSet<>();
        local.storePeers()
                .forEach(partner ->
                        HostPort.parse(partner, 0).ifPresent(p -> hosts.addAll(p.hosts())));
        return hosts;
    }

    /// Returns the number of known members, including this one.
    int members() {
        ClusterView seen = view;
        int known = 1;
        if (seen != null) {
            known = seen.members().size() + (seen.member(local.name()) == null ? 1 : 0);
        }
        return Math.max(known, 1 + local.storePeers().size());
    }

    /// Whether the members run the DCS themselves, so that it is unreachable until they start.
    boolean storeIsEmbedded() {
        return local.storeListenSetting().isPresent();
    }

    /// Returns a setting of the `postgresql` section.
    boolean isOn(Key.Flag key) {
        return Values.bool(postgresql().at(key.leaf())).orElse(key.defaultValue());
    }
}
