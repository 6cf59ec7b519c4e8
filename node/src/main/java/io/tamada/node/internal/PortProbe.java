package io.tamada.node.internal;

import io.tamada.configuration.HostPort;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// Checks whether a port is available by binding it briefly.
final class PortProbe {

    private PortProbe() {}

    /// Returns an error message for each address that cannot be bound.
    static List<String> problems(HostPort address) {
        List<String> problems = new ArrayList<>();
        int port = address.port();
        for (String host : address.isWildcard() ? List.of("") : address.hosts()) {
            try (ServerSocket probe = new ServerSocket()) {
                probe.setReuseAddress(true);
                // Without an address, the socket binds the wildcard.
                InetAddress ip = host.isEmpty() ? null : InetAddress.getByName(host);
                probe.bind(new InetSocketAddress(ip, port), 1);
            } catch (UnknownHostException _) {
                problems.add(
                        "cannot resolve host name '" + host + "'; specify an address of this host");
            } catch (BindException e) {
                problems.add(bindProblem(host, port, Errors.text(e)));
            } catch (IOException | IllegalArgumentException e) {
                problems.add(
                        "cannot listen on '" + host + "' port " + port + ": " + Errors.text(e));
            }
        }
        return problems;
    }

    private static String bindProblem(String host, int port, String reason) {
        if (reason.contains("in use")) {
            return "port %s is in use; stop the process that listens on it (see ss -ltnp) or choose another port"
                    .formatted(port);
        }
        if (reason.contains("assign")) {
            return "'%s' is not an address of this host; specify one that `ip address` lists"
                    .formatted(host);
        }
        String advice = port < 1024 ? "; choose port 1024 or higher" : "";
        return "cannot listen on port " + port + ": " + reason + advice;
    }
}
