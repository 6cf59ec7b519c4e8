package io.tamada.node.doctor;

import io.tamada.configuration.HostPort;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.Finding;
import io.tamada.io.host.HostNames;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds ports that other hosts cannot reach, because the listen address is a name that this host
/// resolves to a loopback address.
final class LoopbackCheck implements HostCheck {

    /// A port that the other members connect to.
    ///
    /// @param listen the setting with the address that is bound
    /// @param published the setting with the address that the other members use
    /// @param remedy the setting that the user must change
    private record Port(
            String section, String listen, String published, String remedy, String server) {}

    @Override
    public Due due() {
        return Due.ON_LOAD;
    }

    @Override
    public List<Finding> run(DiagnosticContext context) {
        CheckReport report = new CheckReport("addresses");
        List<Port> ports = new ArrayList<>();
        String dcs = context.local().dcsSection();
        Optional<String> dcsListen = context.local().dcsListenSetting();
        dcsListen.ifPresent(
                key -> ports.add(new Port(dcs, key, "self_addr", "bind_addr", "the DCS server")));
        ports.add(new Port("restapi", "listen", "connect_address", "listen", "the REST API"));
        ports.add(new Port("postgresql", "listen", "connect_address", "listen", "PostgreSQL"));
        ports.forEach(port -> check(context, port, report));
        return report.findings();
    }

    private static void check(DiagnosticContext context, Port port, CheckReport report) {
        HostPort listen = address(context, port.section(), port.listen()).orElse(null);
        if (listen == null || listen.isWildcard()) {
            return;
        }
        // PostgreSQL binds every address of a name, and Java only the first.
        if (port.section().equals("postgresql")
                && !listen.hosts().stream().allMatch(HostNames::isLoopback)) {
            return;
        }
        Set<String> others = context.otherHosts();
        Optional<String> published =
                address(context, port.section(), port.published())
                        .flatMap(address -> address.hosts().stream().findFirst());
        for (String name : listen.hosts()) {
            InetAddress bound = HostNames.hiddenLoopback(name).orElse(null);
            if (bound != null && !HostNames.isSingleHost(published.orElse(name), others)) {
                report.add(
                        others.isEmpty() ? Severity.WARNING : Severity.CRITICAL,
                        port.section() + "." + port.listen(),
                        "this host resolves '%s' to the loopback address %s"
                                .formatted(name, bound.getHostAddress()),
                        "other hosts cannot reach " + port.server() + " of this member",
                        "set %s.%s to 0.0.0.0:%s, or correct the name's address in /etc/hosts"
                                .formatted(port.section(), port.remedy(), listen.port()));
                return;
            }
        }
    }

    private static Optional<HostPort> address(DiagnosticContext context, String... path) {
        return Optional.ofNullable(context.text(path)).flatMap(text -> HostPort.parse(text, 5432));
    }
}
