package io.tamada.node.internal;

import io.tamada.configuration.HostPort;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/// Checks whether a port is available by binding it briefly.
final class PortProbe {

    private PortProbe() {}

    /// Returns an error message for each address that cannot be bound.
    static List<String> problems(HostPort address) {
        List<String> hosts = address.isWildcard() ? List.of("") : address.hosts();
        return hosts.stream().flatMap(host -> problem(host, address.port()).stream()).toList();
    }

    private static Optional<String> problem(String host, int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(
                    host.isEmpty()
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(InetAddress.getByName(host), port),
                    1);
            return Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.of(
                    "cannot resolve host name '" + host + "'; specify an address of this host");
        } catch (BindException e) {
            return Optional.of(bindProblem(host, port, e));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(
                    "cannot listen on '" + host + "' port " + port + ": " + Errors.text(e));
        }
    }

    private static String bindProblem(String host, int port, BindException e) {
        String reason = Errors.text(e);
        if (reason.contains("in use")) {
            return "port "
                    + port
                    + " is in use; stop the process that listens on it (see ss -ltnp) or choose another port";
        }
        if (reason.contains("assign")) {
            return "'"
                    + host
                    + "' is not an address of this host; specify one that `ip address` lists";
        }
        return "cannot listen on port "
                + port
                + ": "
                + reason
                + (port < 1024 ? "; choose port 1024 or higher" : "");
    }
}
