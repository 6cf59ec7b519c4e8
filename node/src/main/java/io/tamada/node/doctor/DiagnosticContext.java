package io.tamada.node.doctor;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.HostPort;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.internal.LiveSettings;
import io.tamada.node.internal.PeerClients;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.MemberRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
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
/// @param isServerRunning whether a postmaster is running on this data directory
/// @param view the cluster state in the DCS; null if the DCS is unreachable
public record DiagnosticContext(
        LocalConfiguration local,
        List<Diagnostic> findings,
        Map<String, String> environment,
        GuardTrial guard,
        TimeSource time,
        boolean isServerRunning,
        @Nullable ClusterView view) {

    /// Returns the context of the checks that need only the configuration.
    public static DiagnosticContext of(LocalConfiguration local, TimeSource time) {
        return new DiagnosticContext(
                local, List.of(), Map.of(), GuardTrial::onThisHost, time, false, null);
    }

    DiagnosticContext withView(ClusterView seen) {
        return new DiagnosticContext(
                local, findings, environment, guard, time, isServerRunning, seen);
    }

    /// Returns the dynamic configuration from the DCS, else the initial one of a new cluster.
    ConfigDocument dynamic() {
        Versioned<ConfigDocument> stored = view == null ? null : view.config();
        return stored == null ? local.initialDynamicConfig() : stored.value();
    }

    ClusterSettings cluster() {
        return ClusterSettings.of(dynamic());
    }

    /// Returns the effective `postgresql` section: the local one merged over the dynamic one.
    ConfigDocument postgresql() {
        return new LiveSettings(local).section(cluster());
    }

    /// Returns the settings as the agent reads them; null if they are invalid, which validation
    /// reports.
    @Nullable ServerSettings settings() {
        try {
            ConfigDocument bootstrap = local.document().section("bootstrap");
            return ServerSettings.of(local.scope(), local.name(), postgresql(), bootstrap);
        } catch (IllegalArgumentException _) {
            return null;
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
    String nameAndLocation(String... path) {
        return String.join(".", path) + " (" + local.locationOf(path) + ")";
    }

    /// Prefixes the message of a finding with the name of its setting and the location where that
    /// is set.
    Finding withLocation(Finding found) {
        String setting = found.subject();
        if (setting.isEmpty()) {
            return found;
        }
        String what = nameAndLocation(setting.split("\\.", -1)) + ": " + found.message();
        return new Finding(
                found.code(), found.severity(), setting, what, found.consequence(), found.remedy());
    }

    Path dataDir() {
        return local.dataDir();
    }

    boolean hasData() {
        return Files.isRegularFile(dataDir().resolve("PG_VERSION"));
    }

    /// Whether this member may create the cluster, as far as the DCS is known.
    boolean mayBootstrap() {
        return local.mayInitialize() && !hasData() && (view == null || view.systemId() == null);
    }

    /// Sends `GET` to a member with the agent's own client. Returns null if the TLS files are
    /// unusable, which [TlsCheck] reports.
    public MemberRelay.@Nullable Reply get(Peer member, String path, Duration timeout)
            throws InterruptedException {
        try (HttpPeerClient client = PeerClients.open(local)) {
            return client.forward(member, "GET", path, null, Deadline.after(time, timeout));
        } catch (IOException | IllegalArgumentException _) {
            return null;
        }
    }

    /// Returns the other members in the DCS; none if it is unreachable.
    List<MemberStatus> otherMembers() {
        Collection<MemberStatus> all = (view == null ? ClusterView.EMPTY : view).members().values();
        return all.stream().filter(member -> !member.name().equals(local.name())).toList();
    }

    /// Returns the published address of a member's server; null if it has none.
    static @Nullable ServerAddress address(@Nullable MemberStatus member) {
        String url = member == null ? null : member.connUrl();
        return url == null ? null : ServerAddress.ofUrl(url);
    }

    /// Returns the other members' hosts from the DCS, else from the section of the embedded DCS.
    Set<String> otherHosts() {
        Set<String> hosts = new LinkedHashSet<>();
        for (MemberStatus member : otherMembers()) {
            ServerAddress server = address(member);
            if (server != null) {
                hosts.addAll(server.hosts());
            }
        }
        if (hosts.isEmpty()) {
            for (String partner : local.dcsPeers()) {
                HostPort.parse(partner, 0).ifPresent(parsed -> hosts.addAll(parsed.hosts()));
            }
        }
        return hosts;
    }
}
