package io.tamada.dcs.etcd;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Problem;
import java.net.Inet6Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps a client with the etcd cluster that responded first. Two members that use different
/// clusters would both lead.
///
/// A rebuilt or restored cluster has a new ID too. It is accepted when it responds in the place of
/// most servers of the known one, which then has no quorum. Silence alone may be a partition. Not
/// thread-safe.
final class ClusterIdentity {
    static final AlarmCode FOREIGN = AlarmCode.warning("dcs_foreign_server");

    private static final System.Logger LOG = System.getLogger(ClusterIdentity.class.getName());

    private final Set<Endpoint> own = new HashSet<>();
    private final Map<Endpoint, Long> foreign = new HashMap<>();
    private long known;

    boolean isForeign(Endpoint server) {
        return foreign.containsKey(server);
    }

    boolean isDoubted(Endpoint server) {
        return known != 0 && (isForeign(server) || !own.contains(server));
    }

    void forgetForeign() {
        foreign.clear();
    }

    /// @param all the servers that the client would try
    /// @param members the names in the known cluster's member list
    @Nullable String objection(
            Endpoint server, long id, List<Endpoint> all, List<Endpoint> members) {
        if (id == 0) {
            return isForeign(server) ? describe(server) : null;
        }
        if (known != 0 && id != known) {
            foreign.put(server, id);
            if (!hasReplacedKnown(server, id, all, members)) {
                return describe(server);
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0}: continuing with it, as after a restore",
                    describe(server));
            own.clear();
            foreign.values().removeIf(other -> other == id);
        }
        known = id;

        own.add(server);
        own.retainAll(all);
        foreign.keySet().removeIf(other -> other.equals(server) || !all.contains(other));
        return null;
    }

    private boolean hasReplacedKnown(
            Endpoint server, long id, List<Endpoint> all, List<Endpoint> members) {
        // The advertised name of a single server is often of no use to its clients.
        if (members.size() == 1 && hasTakenPlace(server, all)) {
            return true;
        }
        List<Endpoint> places =
                all.stream()
                        .filter(place -> members.isEmpty() || members.contains(place.name()))
                        // A host with both kinds of address counts once.
                        .filter(place -> place.address() == null || isIpv6(place) == isIpv6(server))
                        .toList();
        List<Endpoint> taken =
                places.stream().filter(place -> foreign.getOrDefault(place, 0L) == id).toList();
        return 2 * taken.size() > places.size()
                && (!members.isEmpty()
                        || taken.stream().anyMatch(place -> hasTakenPlace(place, all)));
    }

    private static boolean isIpv6(Endpoint server) {
        return server.address() instanceof Inet6Address;
    }

    /// Whether the known cluster was at this address, or DNS has moved away from all that it had.
    private boolean hasTakenPlace(Endpoint server, List<Endpoint> all) {
        return own.contains(server)
                || (own.stream().noneMatch(all::contains)
                        && own.stream().map(Endpoint::name).anyMatch(server.name()::equals));
    }

    private String describe(Endpoint server) {
        return "etcd server %s has the cluster ID %x instead of %x"
                .formatted(server, foreign.get(server), known);
    }

    List<Problem> problems(List<Endpoint> all) {
        return all.stream()
                .filter(this::isForeign)
                .map(server ->
                        FOREIGN.problem(
                                describe(server) + ", and is not used",
                                "repair that server or remove its address, then reload the agent; if etcd was rebuilt, restart all agents"))
                .toList();
    }
}
