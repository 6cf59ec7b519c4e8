package io.tamada.pg.replication;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.pg.sql.RequiredStandbys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Divides a primary's logical slots by whether their consumers wait for the synchronous standbys.
///
/// After a failover, a consumer asks the new primary for the changes after the last position that
/// it received. If that primary has less WAL, the consumer skips new commits up to that position,
/// without an error.
///
/// @param waiting the slots whose consumers receive only WAL that survives a failover
/// @param ahead the other slots that survive a failover, whose consumers can get ahead of the
///   standbys
record LogicalConsumers(List<String> waiting, List<String> ahead) {

    /// @param withOption the slots with the option `failover`
    /// @param standbySlots the value of `synchronized_standby_slots`
    static LogicalConsumers of(
            ClusterSettings cluster,
            Map<String, SlotFacts> slots,
            Set<String> withOption,
            RequiredStandbys required,
            String standbySlots) {
        List<String> declared = SlotNames.logical(cluster);
        List<String> waiting = new ArrayList<>();
        List<String> ahead = new ArrayList<>();
        new TreeMap<>(slots)
                .forEach((name, slot) -> {
                    if (!slot.logical() || slot.lost()) {
                        return;
                    }
                    if (withOption.contains(name)
                            && cluster.replication().isSynchronous()
                            && coversRequiredStandbys(standbySlots, required)) {
                        waiting.add(name);
                    } else if (slot.failover() || declared.contains(name)) {
                        ahead.add(name);
                    }
                });
        return new LogicalConsumers(List.copyOf(waiting), List.copyOf(ahead));
    }

    /// Returns the slots whose consumers can get ahead when this server is a standby. That is all
    /// of them, because a standby makes no consumer wait.
    List<String> aheadInRecovery() {
        return Stream.concat(waiting.stream(), ahead.stream()).sorted().toList();
    }

    private static boolean coversRequiredStandbys(String standbySlots, RequiredStandbys required) {
        List<String> listed = List.of(standbySlots.toLowerCase(Locale.ROOT).split("[\\s,\"]+", -1));
        return required.count() > 0
                && required.slots().stream().filter(listed::contains).count() >= required.count();
    }
}
