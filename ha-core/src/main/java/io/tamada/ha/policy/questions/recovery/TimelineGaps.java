package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.questions.election.Timelines;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reports skipped timeline numbers that a streamed WAL archive may lack.
///
/// `pg_receivewal` fetches only the history files of the timelines that it streams, and a recovery
/// stops looking for newer timelines at the first missing file. The agent cannot see that archive,
/// so the alarm lasts until an operator confirms the repair in the dynamic configuration.
public final class TimelineGaps {

    /// The default application names of `pg_receivewal`, `pg_receivexlog` and Barman.
    private static final Pattern RECEIVER = Pattern.compile("receive_?(wal|xlog)");

    private TimelineGaps() {}

    public static @Nullable Finding problem(Observation seen) {
        TimelineHistory history = seen.data().history();
        if (!(seen.postgres() instanceof LocalPostgres.Primary primary)
                || history == null
                || !(seen.store() instanceof StoreAnswer.Seen(ClusterView view))) {
            return null;
        }
        int current = Timelines.number(primary.server().timeline());
        if (history.switches().size() + 1 >= current) {
            return null;
        }
        int confirmed = seen.settings().archivedTimeline(Timeline.of(current));
        Set<Integer> used =
                history.switches().stream()
                        .map(end -> end.parent().value())
                        .collect(Collectors.toSet());
        // pg_resetwal can begin a history at any number.
        int first = used.stream().min(Integer::compare).orElse(current);
        List<String> files =
                IntStream.range(first, current)
                        .filter(number -> number > confirmed && !used.contains(number))
                        .mapToObj(number -> String.format(Locale.ROOT, "%08X.history", number))
                        .toList();
        Set<String> consumers = consumers(seen, view, primary.server());
        return files.isEmpty() || consumers.isEmpty()
                ? null
                : AlarmCode.TIMELINE_GAP.finding(
                        "a timeline number was skipped: if %s keeps a WAL archive, it lacks %s, and a restore from it silently ends before timeline %s"
                                .formatted(
                                        String.join(" or ", consumers),
                                        String.join(", ", files),
                                        current),
                        "copy these files from the primary's WAL directory to that archive, or take a new base backup, then run: tamadactl edit-config -s archived_timeline="
                                + current);
    }

    /// Returns the physical slots and the clients that may feed an archive.
    private static Set<String> consumers(
            Observation seen, ClusterView view, LocalPostgres.Server server) {
        Set<String> found = new TreeSet<>();
        server.slots()
                .forEach((name, slot) -> {
                    if (!slot.logical()
                            && (slot.active()
                                    || seen.settings().permanentSlots().containsKey(name))) {
                        found.add(name);
                    }
                });
        found.removeAll(view.status().retainSlots());
        view.members().keySet().forEach(member -> found.remove(SlotNames.of(member)));
        server.senders().stream()
                .map(WalSender::applicationName)
                .filter(RECEIVER.asPredicate())
                .forEach(found::add);
        return found;
    }
}
