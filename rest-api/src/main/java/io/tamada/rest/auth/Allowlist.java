package io.tamada.rest.auth;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/// The entries of `restapi.allowlist`: addresses, networks, and host names, which are resolved
/// periodically.
public final class Allowlist {

    private final Networks networks;
    private final List<String> hosts;
    private final HostAddressCache names;
    private final List<String> problems;

    public Allowlist(List<String> entries, HostAddressCache names) {
        List<Networks.Network> literals = new ArrayList<>();
        List<String> others = new ArrayList<>();
        List<String> found = new ArrayList<>();
        for (String entry : entries) {
            Networks.Network literal = Networks.literal(entry);
            if (literal != null) {
                literals.add(literal);
            } else if (entry.indexOf('/') >= 0) {
                found.add(
                        "restapi.allowlist: '"
                                + entry
                                + "' is not a network of the form 10.0.0.0/8; the entry matches no client");
            } else {
                others.add(entry);
            }
        }
        this.networks = new Networks(literals);
        this.hosts = List.copyOf(others);
        this.names = names;
        this.problems = List.copyOf(found);
    }

    /// Returns a message for each invalid entry.
    public List<String> problems() {
        return problems;
    }

    public boolean contains(InetAddress address) throws InterruptedException {
        if (networks.contains(address)) {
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
