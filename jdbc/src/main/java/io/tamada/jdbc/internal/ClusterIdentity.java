package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.StatusPollResult.Report;
import io.tamada.jdbc.internal.StatusPollResult.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Decides which members and servers belong to the cluster. They must have the cluster's system
/// identifier, because addresses are reused and scopes are not unique. A restored copy has the same
/// identifier, so they must also have a scope that was first reported by an address in the URL. Not
/// thread-safe.
final class ClusterIdentity {

    /// The value of `systemIdentifier` that leaves only the scope to compare.
    static final String ANY = "any";

    private static final Logger LOG = Logger.getLogger(ClusterIdentity.class.getName());

    private final Set<Endpoint> seeds;
    private final boolean acceptsAnySystemId;

    /// The seeds (the addresses in the URL) that have not yet responded as a member, and so can
    /// still add a scope.
    private final Set<Endpoint> unseen;

    private final Set<String> scopes = new HashSet<>();
    private final Set<String> clusterNames = new HashSet<>();

    /// The system identifiers that the cluster has had before and after its major upgrades.
    private final Set<String> related = new HashSet<>();

    private @Nullable String systemId;
    private @Nullable Long changedAt;
    private @Nullable String systemIdInDcs;
    private @Nullable String dispute;
    private boolean watched;
    private boolean decided;

    /// Starts without any known member.
    ///
    /// @param configured a system identifier or [#ANY]; null to learn it
    ClusterIdentity(Set<Endpoint> seeds, @Nullable String configured) {
        this.seeds = seeds;
        unseen = new HashSet<>(seeds);
        acceptsAnySystemId = ANY.equals(configured);
        systemId = acceptsAnySystemId ? null : configured;
        decided = configured != null;
    }

    /// Returns the cluster's system identifier; null while it is unknown, or if any is accepted.
    @Nullable String systemId() {
        return systemId;
    }

    /// Whether it has been decided which cluster is meant, so that members' reports can be checked.
    boolean isDecided() {
        return decided;
    }

    /// Returns an error message if the seeds belong to different clusters; otherwise null.
    @Nullable String dispute() {
        return decided ? null : dispute;
    }

    /// Adopts the system identifier that a majority of the seeds reports, or the only one that is
    /// reported once the wait for responses is over. The fastest response alone must not decide,
    /// because it may come from another cluster.
    ///
    /// @param keepWaiting whether to keep waiting for more responses
    void decide(Map<Endpoint, StatusPollResult> answers, boolean keepWaiting) {
        if (decided || (watched && keepWaiting)) {
            return;
        }
        Map<String, List<Endpoint>> votes = new TreeMap<>();
        answers.forEach((seed, answer) -> {
            if (answer instanceof Report report && report.data().systemId() != null) {
                votes.computeIfAbsent(
                                successor(report.data().systemId(), answers.values()),
                                id -> new ArrayList<>())
                        .add(seed);
            }
        });
        boolean complete = !keepWaiting || answers.keySet().containsAll(seeds);
        votes.forEach((id, voters) -> {
            if (2 * voters.size() > seeds.size() || (complete && votes.size() == 1)) {
                systemId = id;
            }
        });
        // Members that have no data yet can still list the other members.
        decided =
                systemId != null
                        || (complete
                                && votes.isEmpty()
                                && answers.values().stream().anyMatch(Report.class::isInstance));
        dispute =
                votes.size() < 2
                        ? null
                        : "the URL names clusters with different system identifiers, "
                                + votes
                                + "; correct it or set systemIdentifier";
    }

    /// Returns the system identifier after a major upgrade, so that a member that still has the old
    /// data votes for the upgraded cluster.
    private static String successor(String id, Collection<StatusPollResult> answers) {
        for (StatusPollResult answer : answers) {
            if (answer instanceof Report report && report.data().upgrade().contains(id)) {
                return Objects.requireNonNullElse(report.data().systemId(), id);
            }
        }
        return id;
    }

    /// Adopts the scope and the system identifier from the DCS, which are trusted without a check.
    void watched(String scope, @Nullable String id, long now) {
        watched = true;
        unseen.clear();
        scopes.add(scope);
        if (id != null && !id.equals(systemIdInDcs)) {
            systemIdInDcs = id;
            decided = true;
            change(id, now);
        }
    }

    /// Checks that a member belongs to the cluster, and records its scope and system identifier.
    ///
    /// @return why the report is rejected; null if it is accepted
    @Nullable String admit(Endpoint endpoint, Report report, long now) {
        if (!scopes.contains(report.scope()) && !unseen.contains(endpoint)) {
            return "it belongs to cluster "
                    + report.scope()
                    + ", not to "
                    + String.join(" or ", scopes);
        }
        String id = report.data().systemId();
        if (id != null && !acceptsAnySystemId && (systemId == null || isResultOfUpgrade(report))) {
            change(id, now);
        }
        if (systemId != null && !systemId.equals(id)) {
            return id == null ? "it reports no system identifier" : mismatch(id);
        }
        unseen.remove(endpoint);
        scopes.add(report.scope());
        related.addAll(report.data().upgrade());
        return null;
    }

    /// Whether a major upgrade or its rollback has replaced the cluster's data with that of this
    /// member. Only the leader can bring back an earlier identifier, because the other members'
    /// reports can be outdated.
    private boolean isResultOfUpgrade(Report report) {
        return report.data().upgrade().stream()
                        .anyMatch(id -> id.equals(systemId) || related.contains(id))
                && (scopes.isEmpty() || scopes.contains(report.scope()))
                && (changedAt == null || report.askedAt() - changedAt > 0)
                && (report.role() == Role.LEADER || !related.contains(report.data().systemId()));
    }

    private void change(String id, long now) {
        if (systemId != null && !systemId.equals(id)) {
            LOG.info(
                    "The system identifier of the cluster has changed from "
                            + systemId
                            + " to "
                            + id);
            changedAt = now;
        }
        systemId = id;
    }

    /// Checks that the server of a new connection belongs to the cluster, and records its name and
    /// system identifier.
    ///
    /// @param confirmedByApi whether a recent report of the server's member has been accepted
    /// @return why the application must not get the connection; null if it may
    @Nullable String admit(ServerFacts server, boolean confirmedByApi) {
        String id = server.systemId();
        String name = server.clusterName();
        if (dispute() != null) {
            return dispute;
        }
        if (id != null && isOther(id)) {
            return mismatch(id);
        }
        if (!confirmedByApi && id == null && !acceptsAnySystemId) {
            return "its REST API does not confirm its cluster, and the user may not call pg_control_system(); grant EXECUTE on it";
        }
        // An adopted server keeps its own cluster_name until it is restarted.
        if (!confirmedByApi
                && !name.isEmpty()
                && !scopes.contains(name)
                && !clusterNames.isEmpty()
                && !clusterNames.contains(name)) {
            return "it belongs to cluster " + name;
        }
        clusterNames.add(name);
        if (id != null && !acceptsAnySystemId) {
            systemId = id;
            decided = true;
        }
        return null;
    }

    /// Whether this identifier is known not to be that of the cluster.
    boolean isOther(@Nullable String id) {
        return id != null && systemId != null && !id.equals(systemId);
    }

    private String mismatch(String id) {
        return "its system identifier is %s, not %s (if the cluster was rebuilt, restart the application or set systemIdentifier)"
                .formatted(id, systemId);
    }
}
