package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ha.model.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Selects the members for a command: by role, by name or interactively.
///
/// @param groups the Citus groups; a single one without Citus
/// @param candidates the members with the role, in DCS order
record MemberChoice(
        Ctl ctl,
        ClusterClient cluster,
        RoleFilter role,
        List<ClusterSnapshot> groups,
        List<MemberStatus> candidates) {

    /// Reads the cluster and prints its members.
    static MemberChoice among(Ctl ctl, ClusterClient cluster, RoleFilter role, List<String> names) {
        List<ClusterSnapshot> groups = cluster.snapshots();
        List<MemberStatus> candidates = withRole(groups, role);
        if (candidates.isEmpty() && names.isEmpty()) {
            throw new CtlError(cluster.scope() + " cluster doesn't have any " + role.members());
        }
        ctl.showMembers(cluster, groups);
        return new MemberChoice(ctl, cluster, role, groups, candidates);
    }

    private static List<MemberStatus> withRole(List<ClusterSnapshot> groups, RoleFilter role) {
        return groups.stream()
                .flatMap(g -> g.members().stream().filter(m -> role.includes(g, m)))
                .toList();
    }

    /// Reads the cluster again, and prints nothing.
    MemberChoice reread() {
        List<ClusterSnapshot> now = cluster.snapshots();
        return new MemberChoice(ctl, cluster, role, now, withRole(now, role));
    }

    /// Returns a predicate that matches these members by name in a later snapshot.
    static Predicate<MemberStatus> sameAs(List<MemberStatus> members) {
        return later -> members.stream().anyMatch(m -> m.name().equals(later.name()));
    }

    /// Like [#named], but returns all candidates if there are no names.
    List<MemberStatus> namedOrAll(List<String> names) {
        return names.isEmpty() ? candidates : named(names, "'" + role + "'");
    }

    /// Returns the candidates with these names. Other names cause an error, or only a warning for
    /// `patronictl`.
    ///
    /// @param roleShown the role for the error message
    List<MemberStatus> named(List<String> names, String roleShown) {
        List<MemberStatus> found =
                candidates.stream().filter(m -> names.contains(m.name().value())).toList();
        if (found.isEmpty()) {
            throw new CtlError("No " + roleShown + " among provided members");
        }
        List<String> unknown = new ArrayList<>(names);
        found.forEach(m -> unknown.removeIf(n -> n.equals(m.name().value())));
        if (!unknown.isEmpty()) {
            String message =
                    "not %s of cluster %s: %s"
                            .formatted(role.members(), cluster.scope(), String.join(", ", unknown));
            ctl.failIfStrict(message);
            ctl.console().printError("Warning: skipped because they are " + message);
        }
        return found;
    }

    /// The candidate with this name.
    MemberStatus one(String name) {
        return candidates.stream()
                .filter(m -> m.name().value().equals(name))
                .findFirst()
                .orElseThrow(() -> new CtlError(name + " is not a member of cluster"));
    }

    static String names(List<MemberStatus> members) {
        return members.stream().map(m -> m.name().value()).collect(Collectors.joining(", "));
    }
}
