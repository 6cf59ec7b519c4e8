package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.Answer.Report;
import io.tamada.jdbc.internal.Answer.Role;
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

/// Decides which members and servers belong to the cluster. Addresses are reused and scopes are not
/// unique, so they must have its system identifier. A restored copy has that too, so they must also
/// have a scope that was first found at an address in the URL. Not thread-safe.
final class Identity {

    /// The value of `systemIdentifier` that leaves only the scope to compare.
    static final String ANY = "any";

    private static final Logger LOG = Logger.getLogger(Identity.class.getName());

    private final Set<Endpoint> seeds;
    private final boolean anyData;

    /// The seeds that have not yet responded as a member, and so can still add a scope.
    private final Set<Endpoint> unseen;

    private final Set<String> scopes = new HashSet<>();
    private final Set<String> clusterNames = new HashSet<>();

    /// The identifiers that major upgrades connect with the current one.
    private final Set<String> related = new HashSet<>();

    private @Nullable String systemId;
    private @Nullable Long changedAt;
    private @Nullable String inDcs;
    private @Nullable String dispute;
    private boolean watched;
    private boolean settled;

    /// @param configured a system identifier or [#ANY]; null to learn it
    Identity(Set<Endpoint> seeds, @Nullable String configured) {
        this.seeds = seeds;
        unseen = new HashSet<>(seeds);
        anyData = ANY.equals(configured);
        systemId = anyData ? null : configured;
        settled = configured != null;
    }

    /// Null while it is unknown, or if any is accepted.
    @Nullable String systemId() {
        return systemId;
    }

    /// Whether reports can be judged yet.
    boolean isSettled() {
        return settled;
    }

    /// Why the seeds do not tell which cluster is meant; null if they do not disagree.
    @Nullable String dispute() {
        return settled ? null : dispute;
    }

    /// Takes the identifier that a majority of the seeds has, or else the only one that any has.
    /// The fastest response must not decide.
    ///
    /// @param patient whether more answers are worth waiting for
    void settle(Map<Endpoint, Answer> answers, boolean patient) {
        if (settled || (watched && patient)) {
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
        boolean complete = !patient || answers.keySet().containsAll(seeds);
        votes.forEach((id, voters) -> {
            if (2 * voters.size() > seeds.size() || (complete && votes.size() == 1)) {
                systemId = id;
            }
        });
        // Members without data yet can still lead to the others.
        settled =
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

    /// A member that an upgrade has left behind counts for the upgraded cluster.
    private static String successor(String id, Collection<Answer> answers) {
        for (Answer answer : answers) {
            if (answer instanceof Report report && report.data().upgrade().contains(id)) {
                return Objects.requireNonNullElse(report.data().systemId(), id);
            }
        }
        return id;
    }

    /// Takes what the DCS says, which needs no proof.
    void watched(String scope, @Nullable String id, long now) {
        watched = true;
        unseen.clear();
        scopes.add(scope);
        if (id != null && !id.equals(inDcs)) {
            inDcs = id;
            settled = true;
            change(id, now);
        }
    }

    /// Learns from the report of a member.
    ///
    /// @return why it is not believed; null if it is
    @Nullable String admit(Endpoint endpoint, Report report, long now) {
        if (!scopes.contains(report.scope()) && !unseen.contains(endpoint)) {
            return "it belongs to cluster "
                    + report.scope()
                    + ", not to "
                    + String.join(" or ", scopes);
        }
        String id = report.data().systemId();
        if (id != null && !anyData && (systemId == null || continues(report))) {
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

    /// Whether an upgrade or a rollback has replaced the cluster's data with that of this member.
    /// Only the leader can bring back an earlier identifier: the view of the others can be
    /// outdated.
    private boolean continues(Report report) {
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

    /// Learns from a login.
    ///
    /// @param vouched whether the server's member has just been believed
    /// @return why the application must not get the connection; null if it may
    @Nullable String admit(ServerFacts server, boolean vouched) {
        String id = server.systemId();
        String name = server.clusterName();
        if (dispute() != null) {
            return dispute;
        }
        if (id != null && isOther(id)) {
            return mismatch(id);
        }
        if (!vouched && id == null && !anyData) {
            return "its REST API does not confirm its cluster, and the user may not call pg_control_system(); grant EXECUTE on it";
        }
        // An adopted server keeps its own cluster_name until it is restarted.
        if (!vouched
                && !name.isEmpty()
                && !scopes.contains(name)
                && !clusterNames.isEmpty()
                && !clusterNames.contains(name)) {
            return "it belongs to cluster " + name;
        }
        clusterNames.add(name);
        if (id != null && !anyData) {
            systemId = id;
            settled = true;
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
