package io.tamada.dcs.etcd;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.net.Inet6Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses which etcd cluster to use if the servers belong to several. The client stays with the
/// cluster that responded first, until most of the configured addresses report another cluster ID.
/// It does not switch merely because that cluster is unreachable: the other members may still be
/// using it.
///
/// The cluster ID does not show which cluster has the current keys. It is a hash of the initial
/// servers' URLs and the cluster token, so a restore may keep or change it. The members learn from
/// each other which keys are current. This class is not thread-safe.
final class ClusterChoice {

    /// An etcd server has a different cluster ID from the etcd cluster that this agent uses. The
    /// agent does not use that server.
    ///
    /// * If it was set up again by mistake, for example with `--initial-cluster-state new`, make it
    ///   join the etcd cluster.
    /// * If you have restored it to replace a lost etcd cluster, remove the lost servers from each
    ///   member's configuration file. Then run `systemctl reload tamada` on each member. The agents
    ///   accept the new cluster once most of their configured addresses belong to it.
    /// * If it is the intended DCS and the old one still runs, [move all
    ///   agents](#the-leader-uses-another-dcs).
    static final AlarmCode FOREIGN =
            AlarmCode.warning("dcs_foreign_server", "DCS server of another cluster");

    private static final System.Logger LOG = System.getLogger(ClusterChoice.class.getName());

    private final Set<Endpoint> confirmed = new HashSet<>();
    private final Map<Endpoint, Long> foreign = new HashMap<>();
    private long clusterId;

    /// The addresses that the client would try.
    ///
    /// @param configured those from the configuration or from DNS SRV records
    /// @param discovered those that only the known cluster's member list has
    /// @param failed whether the last request to an address has failed
    record Addresses(
            List<Endpoint> configured, List<Endpoint> discovered, Predicate<Endpoint> failed) {
        boolean contains(Endpoint server) {
            return configured.contains(server) || discovered.contains(server);
        }
    }

    boolean isForeign(Endpoint server) {
        return foreign.containsKey(server);
    }

    boolean needsIdCheck(Endpoint server) {
        return clusterId != 0 && (isForeign(server) || !confirmed.contains(server));
    }

    void forgetForeign() {
        foreign.clear();
    }

    /// Records the cluster ID of a response, and decides whether the server may be used.
    ///
    /// @param id 0 if the response has none
    /// @return why the server must not be used; null if it may be used
    @Nullable String checkClusterId(Endpoint server, long id, Addresses addresses) {
        if (id == 0) {
            return isForeign(server) ? describe(server) : null;
        }
        if (clusterId != 0 && id != clusterId) {
            foreign.put(server, id);
            if (!hasMajority(server, id, addresses)) {
                return describe(server);
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0}. Most of the configured addresses belong to that cluster, so it is used from now on",
                    describe(server));
            confirmed.clear();
            foreign.values().removeIf(other -> other == id);
        }
        clusterId = id;

        confirmed.add(server);
        confirmed.removeIf(other -> !addresses.contains(other));
        foreign.keySet().removeIf(other -> other.equals(server) || !addresses.contains(other));
        return null;
    }

    /// Whether most servers report the given cluster ID. Each discovered server that still works
    /// counts for the current cluster. Otherwise a member with one configured address would leave a
    /// healthy cluster when that one server changes its ID.
    private boolean hasMajority(Endpoint server, long id, Addresses addresses) {
        List<Endpoint> configured = inFamilyOf(server, addresses.configured());
        long agreeing =
                configured.stream().filter(other -> foreign.getOrDefault(other, 0L) == id).count();
        long working =
                addresses.discovered().stream()
                        .filter(addresses.failed().negate())
                        .filter(other -> configured.stream().noneMatch(other::hasSameSocket))
                        .count();
        return 2 * agreeing > configured.size() + working;
    }

    /// For each host name with both IPv4 and IPv6 addresses, keeps only the addresses in the given
    /// server's family. Such a name lists each server twice, and etcd may listen on only one of the
    /// two addresses.
    private static List<Endpoint> inFamilyOf(Endpoint server, List<Endpoint> all) {
        List<Endpoint> same = all.stream().filter(other -> isV6(other) == isV6(server)).toList();
        List<Endpoint> names = same.stream().map(Endpoint::name).toList();
        return all.stream()
                .filter(other -> same.contains(other) || !names.contains(other.name()))
                .toList();
    }

    private static boolean isV6(Endpoint server) {
        return server.address() instanceof Inet6Address;
    }

    private String describe(Endpoint server) {
        return "etcd server %s has the cluster ID %x instead of %x"
                .formatted(server, foreign.get(server), clusterId);
    }

    List<Finding> problems(List<Endpoint> all) {
        return all.stream()
                .filter(this::isForeign)
                .map(server ->
                        FOREIGN.finding(
                                describe(server) + ", and is not used",
                                "make that server join the etcd cluster. If it was restored to replace a lost cluster,"
                                        + " remove the lost servers from each member's configuration file,"
                                        + " and reload the agents (systemctl reload tamada)"))
                .toList();
    }
}
