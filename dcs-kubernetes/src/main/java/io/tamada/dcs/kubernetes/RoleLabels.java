package io.tamada.dcs.kubernetes;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The pod labels that Services select on.
///
/// @param name the name of the role label
/// @param leader its value for a primary
/// @param follower its value for a standby
/// @param standbyLeader its value for the leader of a standby cluster
/// @param temporaryName a second label with the default role names, for migrating to another
///   `name`; null for none
/// @param bootstrap labels that a pod has only while its data directory is being created
record RoleLabels(
        String name,
        String leader,
        String follower,
        String standbyLeader,
        @Nullable String temporaryName,
        Map<String, String> bootstrap) {

    private static final Set<PostgresState> BOOTSTRAP_STATES =
            Set.of(
                    PostgresState.INITIALIZING,
                    PostgresState.CUSTOM_BOOTSTRAP,
                    PostgresState.STARTING_AFTER_CUSTOM_BOOTSTRAP,
                    PostgresState.CREATING_REPLICA);

    RoleLabels {
        bootstrap = Map.copyOf(bootstrap);
    }

    /// Returns the labels for a pod. A null value removes the label.
    ///
    /// @param leads whether the member holds the lease. A leader that is still being promoted is
    ///   labeled as a standby, because it accepts no writes.
    Map<String, @Nullable String> of(MemberStatus member, boolean leads) {
        Map<String, @Nullable String> labels = new LinkedHashMap<>();
        boolean isBootstrapping =
                member.knownState().filter(BOOTSTRAP_STATES::contains).isPresent();
        bootstrap.forEach((label, value) -> labels.put(label, isBootstrapping ? value : null));
        MemberRole role = member.knownRole().orElse(MemberRole.UNINITIALIZED);
        if (temporaryName != null) {
            labels.put(temporaryName, defaultRoleName(member, role, leads));
        }
        labels.put(name, value(member, role, leads));
        return labels;
    }

    private @Nullable String value(MemberStatus member, MemberRole role, boolean leads) {
        String roleName = defaultRoleName(member, role, leads);
        if (roleName == null) {
            return null;
        }
        return switch (role) {
            case STANDBY_LEADER -> standbyLeader;
            case PRIMARY, PROMOTED -> leader;
            case REPLICA -> follower;
            case DEMOTED, UNINITIALIZED -> roleName;
        };
    }

    private static @Nullable String defaultRoleName(
            MemberStatus member, MemberRole role, boolean leads) {
        if (leads && isLeading(role)) {
            return MemberRole.PRIMARY.text();
        }
        // A standby that must not get clients has no role label, because a Service routes by the
        // label alone if the pod has no readiness probe.
        return member.isRunning() && !isLeading(role) && !member.isExcludedFromReads()
                ? role.text()
                : null;
    }

    /// True for a role that serves the leader's clients.
    static boolean isLeading(MemberRole role) {
        return role.isPrimary() || role == MemberRole.STANDBY_LEADER;
    }
}
