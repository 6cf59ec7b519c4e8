package io.tamada.rest.auth;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/// The entries of `restapi.allowlist`: addresses, networks, and host names, which are resolved
/// periodically.
public final class Allowlist {

    private final List<Network> networks = new ArrayList<>();
    private final List<String> hosts = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final HostAddressCache names;

    public Allowlist(List<String> entries, HostAddressCache names) {
        this.names = names;
        for (String entry : entries) {
            Network literal = Network.literal(entry);
            if (literal != null) {
                networks.add(literal);
            } else if (entry.indexOf('/') >= 0) {
                problems.add(
                        "restapi.allowlist: '"
                                + entry
                                + "' is not a network of the form 10.0.0.0/8; the entry matches no client");
            } else {
                hosts.add(entry);
            }
        }
    }

    /// Returns a message for each invalid entry.
    public List<String> problems() {
        return List.copyOf(problems);
    }

    public boolean contains(InetAddress address) throws InterruptedException {
        if (networks.stream().anyMatch(network -> network.contains(address))) {
            return true;
        }
        for (String host : hosts) {
            if (names.of(host).contains(address)) {
                return true;
            }
        }
        return false;
    }
}
