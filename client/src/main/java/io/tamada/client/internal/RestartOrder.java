package io.tamada.client.internal;

import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SharedParameter;
import io.tamada.ha.model.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One position in the restart order. Some parameters must not be lower on a standby than on its
/// primary, so standbys restart first when one is raised and last when one is lowered.
///
/// @param member a standby restarts twice if one parameter is raised and another is lowered
/// @param restartedPrimary the primary whose WAL record of the lowered value the standby must
///   replay first; null if there is nothing to wait for
public record RestartOrder(MemberStatus member, @Nullable MemberStatus restartedPrimary) {

    private static final Set<String> SHARED =
            Stream.of(SharedParameter.values())
                    .filter(SharedParameter::standbyNeedsPrimaryValue)
                    .map(SharedParameter::parameter)
                    .collect(Collectors.toUnmodifiableSet());

    /// The restart order for a primary and its standbys.
    public static List<RestartOrder> of(List<MemberStatus> chosen) {
        boolean raises = raises(chosen);
        boolean lowers = lowers(chosen);
        List<MemberStatus> primaries = chosen.stream().filter(MemberStatus::isPrimary).toList();
        List<MemberStatus> standbys = chosen.stream().filter(m -> !m.isPrimary()).toList();
        if (primaries.isEmpty() || standbys.isEmpty() || !(raises || lowers)) {
            return entries(chosen, null);
        }
        List<RestartOrder> order = new ArrayList<>();
        if (raises) {
            order.addAll(entries(standbys, null));
        }
        order.addAll(entries(primaries, null));
        if (lowers) {
            order.addAll(entries(standbys, primaries.getLast()));
        }
        return order;
    }

    private static List<RestartOrder> entries(
            List<MemberStatus> members, @Nullable MemberStatus restartedPrimary) {
        return members.stream().map(m -> new RestartOrder(m, restartedPrimary)).toList();
    }

    static boolean raises(List<MemberStatus> members) {
        return changes(members, difference -> difference > 0);
    }

    static boolean lowers(List<MemberStatus> members) {
        return changes(members, difference -> difference < 0);
    }

    private static boolean changes(List<MemberStatus> members, LongPredicate wanted) {
        return members.stream()
                .flatMap(m -> m.pendingRestart().reasons().entrySet().stream())
                .filter(change -> SHARED.contains(change.getKey()))
                .map(Map.Entry::getValue)
                .anyMatch(change -> wanted.test(difference(change)));
    }

    private static long difference(PendingRestart.Change change) {
        long before = Values.integer(change.oldValue()).orElse(0);
        return Values.integer(change.newValue()).orElse(before) - before;
    }
}
