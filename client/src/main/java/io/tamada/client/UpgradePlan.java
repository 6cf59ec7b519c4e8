package io.tamada.client;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a major upgrade would do, and the problems that prevent it.
///
/// @param oldVersion the current major version; 0 if unknown
/// @param newVersion the major version of the new programs; 0 if unknown
/// @param members how each member gets the new version, by name; empty if the members could not be
///   checked
public record UpgradePlan(
        int oldVersion, int newVersion, Map<String, Method> members, List<Verdict> verdicts) {

    /// How a member gets the new version.
    public enum Method {
        /// The member runs `pg_upgrade --link`.
        LEADER,
        /// The member keeps its table files, and copies the system catalogs from the primary.
        LINK,
        /// The member stays on the old version until the upgrade is finished, so that a rollback is
        /// possible.
        HOLD,
        /// The member is cloned from the upgraded primary.
        CLONE
    }

    public UpgradePlan {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        verdicts = List.copyOf(verdicts);
    }

    /// Returns whether no verdict is a problem.
    public boolean isPossible() {
        return verdicts.stream().noneMatch(Verdict::isProblem);
    }
}
