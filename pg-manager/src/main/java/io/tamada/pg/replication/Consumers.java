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

/// Which consumers of a primary's logical slots wait for its synchronous standbys.
///
/// A consumer asks the next primary for the changes after the last position that it has got. If
/// that primary has less WAL, the consumer skips new commits up to there, without an error.
///
/// @param waiting the slots whose consumers get only WAL that a failover keeps
/// @param ahead the other slots that outlive a failover
record Consumers(List<String> waiting, List<String> ahead) {

    /// @param withOption the slots with the option `failover`
    /// @param standbySlots the value of `synchronized_standby_slots`
    static Consumers of(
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
                            && isEnough(standbySlots, required)) {
                        waiting.add(name);
                    } else if (slot.failover() || declared.contains(name)) {
                        ahead.add(name);
                    }
                });
        return new Consumers(List.copyOf(waiting), List.copyOf(ahead));
    }

    /// Returns the slots that are ahead if the server serves them as a standby, where none waits.
    List<String> aheadInRecovery() {
        return Stream.concat(waiting.stream(), ahead.stream()).sorted().toList();
    }

    private static boolean isEnough(String standbySlots, RequiredStandbys required) {
        List<String> listed = List.of(standbySlots.toLowerCase(Locale.ROOT).split("[\\s,\"]+", -1));
        return required.count() > 0
                && required.slots().stream().filter(listed::contains).count() >= required.count();
    }
}
