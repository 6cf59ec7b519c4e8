package io.tamada.operations.health;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step in the order in which members restart to apply changed parameters. Some parameters must
/// not be lower on a standby than on its primary, so standbys restart last when one is lowered. For
/// any other change, the standbys restart first.
///
/// @param member the member to restart; a standby appears twice if there are changes of both kinds
/// @param restartedPrimary the primary whose WAL record of the lowered value the standby must
///   replay first; null if there is nothing to wait for
public record RestartOrder(MemberStatus member, @Nullable MemberStatus restartedPrimary) {

    /// The restart order for a primary and its standbys.
    public static List<RestartOrder> of(List<MemberStatus> chosen) {
        boolean lowers = chosen.stream().anyMatch(m -> m.pendingRestart().lowersSharedLimit());
        // An old Patroni does not say what is pending.
        boolean standbysFirst =
                chosen.stream()
                        .anyMatch(m ->
                                lowers
                                        ? m.pendingRestart().needsStandbysFirst()
                                        : m.isRestartPending());
        List<MemberStatus> primaries = chosen.stream().filter(MemberStatus::isPrimary).toList();
        List<MemberStatus> standbys = chosen.stream().filter(m -> !m.isPrimary()).toList();
        if (primaries.isEmpty() || standbys.isEmpty() || !(standbysFirst || lowers)) {
            return entries(chosen, null);
        }
        List<RestartOrder> order = new ArrayList<>();
        if (standbysFirst) {
            order.addAll(entries(standbys, null));
        }
        order.addAll(entries(primaries, null));
        if (lowers) {
            order.addAll(entries(standbys, primaries.getLast()));
        }
        return order;
    }

    /// The order for the members that need a restart.
    public static List<RestartOrder> pending(ClusterView view) {
        return of(view.members().values().stream().filter(MemberStatus::isRestartPending).toList());
    }

    /// Returns the order and its reason, for people.
    public static String advice(List<RestartOrder> order) {
        List<String> names = order.stream().map(entry -> entry.member().name().value()).toList();
        boolean lowers = order.stream().anyMatch(entry -> entry.restartedPrimary() != null);
        return "Restart in this order: %s.%s"
                .formatted(
                        String.join(", ", names),
                        lowers
                                ? " A standby can lower this limit only after its primary has."
                                : "");
    }

    private static List<RestartOrder> entries(
            List<MemberStatus> members, @Nullable MemberStatus restartedPrimary) {
        return members.stream().map(m -> new RestartOrder(m, restartedPrimary)).toList();
    }
}
