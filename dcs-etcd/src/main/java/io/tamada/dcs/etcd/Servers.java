package io.tamada.dcs.etcd;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The known etcd servers, whether they use TLS, and which one is tried first.
final class Servers {

    private List<Endpoint> configured;
    private boolean encrypted;
    private List<Endpoint> known;
    private int first;

    Servers(List<Endpoint> configured, boolean encrypted) {
        this.configured = List.copyOf(configured);
        this.encrypted = encrypted;
        this.known = this.configured;
    }

    /// Returns the servers in the order to try them, starting with the last one that responded.
    synchronized List<Endpoint> inOrder() {
        List<Endpoint> order = new ArrayList<>(known.subList(first, known.size()));
        order.addAll(known.subList(0, first));
        return order;
    }

    synchronized boolean areEncrypted() {
        return encrypted;
    }

    /// Replaces the configured servers.
    synchronized void configure(List<Endpoint> servers, boolean byTls) {
        encrypted = byTls;
        configured = List.copyOf(servers);
        learn(List.of());
    }

    /// Adds the servers from etcd's member list to the configured ones.
    synchronized void learn(List<Endpoint> found) {
        Endpoint now = known.isEmpty() ? null : known.get(first);
        Set<Endpoint> all = new LinkedHashSet<>(configured);
        all.addAll(found);
        known = List.copyOf(all);
        first = now == null ? 0 : Math.max(0, known.indexOf(now));
    }

    /// Tries this server first from now on, because it responded.
    synchronized void prefer(Endpoint endpoint) {
        first = Math.max(0, known.indexOf(endpoint));
    }

    /// Tries the next server first, because this one failed or timed out.
    synchronized void leave(Endpoint endpoint) {
        if (!known.isEmpty() && known.get(first).equals(endpoint)) {
            first = (first + 1) % known.size();
        }
    }
}
