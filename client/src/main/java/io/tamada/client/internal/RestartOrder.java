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

/// In which order members restart. A standby must not have less than its primary of some things: so
/// standbys get more of them first, and less of them last.
///
/// @param member a standby that gets more of one thing and less of another has two turns
/// @param informant the restarted primary from whose WAL it has to have heard before that less is
///   needed now; null when it needn't
public record RestartOrder(MemberStatus member, @Nullable MemberStatus informant) {

    private static final Set<String> SHARED =
            Stream.of(SharedParameter.values())
                    .filter(SharedParameter::standbyNeedsPrimaryValue)
                    .map(SharedParameter::parameter)
                    .collect(Collectors.toUnmodifiableSet());

    /// The turns of members that follow the same primary, or are it.
    public static List<RestartOrder> of(List<MemberStatus> chosen) {
        boolean raises = raises(chosen);
        boolean lowers = lowers(chosen);
        List<MemberStatus> primaries = chosen.stream().filter(MemberStatus::isPrimary).toList();
        List<MemberStatus> standbys = chosen.stream().filter(m -> !m.isPrimary()).toList();
        if (primaries.isEmpty() || standbys.isEmpty() || !(raises || lowers)) {
            return turns(chosen, null);
        }
        List<RestartOrder> order = new ArrayList<>();
        if (raises) {
            order.addAll(turns(standbys, null));
        }
        order.addAll(turns(primaries, null));
        if (lowers) {
            order.addAll(turns(standbys, primaries.getLast()));
        }
        return order;
    }

    private static List<RestartOrder> turns(
            List<MemberStatus> members, @Nullable MemberStatus informant) {
        return members.stream().map(m -> new RestartOrder(m, informant)).toList();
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
