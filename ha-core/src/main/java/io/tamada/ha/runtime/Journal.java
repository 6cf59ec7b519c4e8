package io.tamada.ha.runtime;

import io.tamada.ha.JournalEntry;
import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.internal.ServerAction;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The in-memory journal of recent observations, decisions and outcomes. The newest entries also
/// keep their complete input.
///
/// A routine decision is recorded only when its outcome changes, so that it does not displace other
/// entries.
final class Journal {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");
    private static final int ENTRIES_MAX = 1000;
    private static final int RECORDED_MAX = 100;

    /// The heap budget for recorded decisions. Each holds the configuration, the slots and the
    /// timelines that it saw, so fewer are kept in a large cluster. This also limits the size of
    /// the response that lists them.
    private static final long RECORDED_BYTES = 2 << 20;

    private static final long ITEM_BYTES = 200;

    private final Deque<JournalEntry> entries = new ArrayDeque<>();
    private final Deque<RecordedDecision> recorded = new ArrayDeque<>();
    private final JournalSink sink;
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<Rule, String> routineOutcomes = new EnumMap<>(Rule.class);
    private final Map<String, ServerAction> lastActions = new HashMap<>();
    private @Nullable JournalEntry last;
    private long sequence;

    Journal(JournalSink sink) {
        this.sink = sink;
        entries.addAll(sink.earlier(ENTRIES_MAX));
        sequence = entries.isEmpty() ? 0 : entries.getLast().sequence();
    }

    /// Whether the rule fires in every cycle, or too often to be informative.
    static boolean isRoutine(Rule rule) {
        return switch (rule) {
            case GUARD,
                    GUARD_OFF_IN_PAUSE,
                    PUBLISH_STATUS,
                    CHECKPOINT_AFTER_PROMOTE,
                    SYNC_SLOTS,
                    PROVE_LOGICAL_SLOTS,
                    ASK_PEERS,
                    ASK_PARTNERS,
                    ASK_SUCCESSORS,
                    ASK_CANDIDATE,
                    ASK_CONSENT,
                    ASK_VOTES ->
                    true;
            default -> false;
        };
    }

    /// Records a decision. A repeated decision only increments the count.
    synchronized void note(Observation seen, Step step, String outcome) {
        Rule rule = step.decision().rule();
        counts.merge(rule.label(), 1L, Long::sum);
        if (rule == Rule.PROMOTE) {
            routineOutcomes.remove(Rule.CHECKPOINT_AFTER_PROMOTE);
        }
        if (isRoutine(rule) && outcome.equals(routineOutcomes.put(rule, outcome))) {
            return;
        }
        JournalEntry before = last;
        if (before != null && isSame(before, step)) {
            entries.removeLast();
            entries.addLast(repeated(before, step, outcome));
            last = entries.getLast();
            return;
        }
        JournalEntry entry =
                new JournalEntry(
                        ++sequence,
                        seen.wall(),
                        JournalText.seen(seen),
                        rule.label(),
                        TextLimit.abbreviate(step.says()),
                        reasons(step),
                        TextLimit.abbreviate(outcome),
                        1,
                        step.facts());
        add(entries, entry, ENTRIES_MAX);
        last = entry;
        RecordedDecision decision = new RecordedDecision(entry, seen);
        long fitting = RECORDED_BYTES / heapBytes(seen);
        add(recorded, decision, Math.clamp(fitting, 1, RECORDED_MAX));
        try {
            sink.note(decision);
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.WARNING, "Failed to write a journal entry", e);
        }
    }

    /// Records a destructive action. The same action is not recorded again if it has failed, or if
    /// the newest entry is of the same kind.
    synchronized void note(Instant at, ServerAction action) {
        counts.merge(action.id(), 1L, Long::sum);
        if (action.equals(lastActions.put(action.id(), action))
                && (action.failure() != null || entries.getLast().rule().equals(action.id()))) {
            return;
        }
        String outcome = action.failure() == null ? "done" : "failed: " + action.failure();
        JournalEntry entry =
                new JournalEntry(
                        ++sequence,
                        at,
                        entries.isEmpty() ? "" : entries.getLast().seen(),
                        action.id(),
                        TextLimit.abbreviate(action.text()),
                        List.of(TextLimit.abbreviate(action.because())),
                        TextLimit.abbreviate(outcome),
                        1,
                        ServerAction.FACTS);
        add(entries, entry, ENTRIES_MAX);
        last = null;
        LOG.log(
                System.Logger.Level.WARNING,
                () ->
                        "%s (%s): %s [rule=%s]"
                                .formatted(
                                        entry.decision(), action.because(), outcome, action.id()));
        try {
            sink.noteAction(entry);
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.WARNING, "Failed to write a journal entry", e);
        }
    }

    private static boolean isSame(JournalEntry before, Step step) {
        return step.decision() instanceof Decision.Hold
                && before.rule().equals(step.decision().rule().label())
                && before.because().equals(reasons(step));
    }

    private static List<String> reasons(Step step) {
        return step.because().stream().map(TextLimit::abbreviate).toList();
    }

    private static JournalEntry repeated(JournalEntry before, Step step, String outcome) {
        return new JournalEntry(
                before.sequence(),
                before.at(),
                before.seen(),
                before.rule(),
                TextLimit.abbreviate(step.says()),
                before.because(),
                TextLimit.abbreviate(outcome),
                before.times() + 1,
                before.facts());
    }

    private static <T> void add(Deque<T> all, T item, int most) {
        all.addLast(item);
        while (all.size() > most) {
            all.removeFirst();
        }
    }

    private static long heapBytes(Observation seen) {
        LocalPostgres.Server server = seen.postgres().running();
        ClusterView view = seen.viewOrEmpty();
        long items =
                (server == null ? 0 : server.slots().size())
                        + view.status().slots().size()
                        + Stream.of(view.history(), seen.data().history())
                                .filter(Objects::nonNull)
                                .mapToLong(history -> history.switches().size())
                                .sum();
        return heapBytes(seen.settings().document().root()) + items * ITEM_BYTES;
    }

    /// Estimates the size of a parsed JSON value.
    private static long heapBytes(@Nullable Object value) {
        return 48
                + switch (value) {
                    case Map<?, ?> map -> heapBytes(map.keySet()) + heapBytes(map.values());
                    case Collection<?> all -> all.stream().mapToLong(Journal::heapBytes).sum();
                    case String text -> text.length();
                    case null, default -> 0;
                };
    }

    synchronized List<JournalEntry> newest(int most) {
        return newest(entries, most);
    }

    synchronized List<RecordedDecision> recorded(int most) {
        return newest(recorded, most);
    }

    private static <T> List<T> newest(Deque<T> from, int most) {
        return from.reversed().stream().limit(most).toList().reversed();
    }

    synchronized Map<String, Long> counts() {
        return Map.copyOf(counts);
    }
}
