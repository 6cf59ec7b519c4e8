package io.tamada.operations.journal;

import static io.tamada.operations.journal.JournalSummary.ACQUIRING;
import static io.tamada.operations.journal.JournalSummary.CLOCK_SKEW;
import static io.tamada.operations.journal.JournalSummary.FOLLOWING;
import static io.tamada.operations.journal.JournalSummary.LEADING;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.TimelineHistory.Switch;
import io.tamada.ha.policy.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The succession of a cluster's leaders.
///
/// No source is complete. The timeline history lacks a leader whose timeline was abandoned, and the
/// name of one that failed before it could publish it. A journal is unavailable while its member is
/// down, and Patroni has none. So a term counts if the history, the leader's own journal or that of
/// its successor shows it.
public final class LeaderChanges {

    /// How long a leader may take to publish its promotion.
    private static final Duration PUBLISHED_WITHIN = Duration.ofHours(1);

    /// @param leader null if it is unknown
    /// @param timelineSwitch null if the history has no entry for it
    /// @param steps what both leaders decided meanwhile, oldest first
    public record Change(
            @Nullable String leader,
            JournalSummary summary,
            @Nullable Switch timelineSwitch,
            List<JournalRecord> steps) {}

    /// @param own the leader's records since it last followed another member, up to its next
    ///   election; empty if its journal does not show the term
    /// @param start the index of the promotion or election in `own`
    private record Term(
            String leader,
            Instant at,
            List<JournalRecord> own,
            int start,
            @Nullable Switch published) {}

    private final List<JournalRecord> records;

    private LeaderChanges(List<JournalRecord> records) {
        this.records = records;
    }

    /// Returns the changes since the bootstrap, oldest first.
    ///
    /// @param records of all members whose journal is available, oldest first
    public static List<Change> of(TimelineHistory history, List<JournalRecord> records) {
        LeaderChanges all = new LeaderChanges(records);
        List<Change> changes = all.explained(all.terms(history));
        addUnnamed(history, changes);
        return changes;
    }

    private List<Term> terms(TimelineHistory history) {
        List<Term> terms = new ArrayList<>();
        records.stream()
                .collect(Collectors.groupingBy(JournalRecord::member))
                .values()
                .forEach(own -> addTerms(own, terms));
        terms.sort(Comparator.comparing(Term::at));
        for (Switch line : history.switches().reversed()) {
            String leader = line.newLeader();
            Instant at = time(line);
            if (leader == null || at == null) {
                continue;
            }
            int known =
                    JournalSummary.last(
                            terms, term -> term.leader().equals(leader) && isPublishedAt(term, at));
            if (known < 0) {
                terms.add(new Term(leader, at, List.of(), 0, line));
            } else {
                Term term = terms.get(known);
                terms.set(known, new Term(leader, term.at(), term.own(), term.start(), line));
            }
        }
        terms.sort(Comparator.comparing(Term::at));
        return terms;
    }

    /// Whether a history entry with this time belongs to the term. Both times come from the
    /// leader's clock.
    private static boolean isPublishedAt(Term term, Instant at) {
        return term.published() == null
                && term.own().get(term.start()).is(Rule.PROMOTE)
                && !term.at().isAfter(at.plusSeconds(1))
                && term.at().isAfter(at.minus(PUBLISHED_WITHIN));
    }

    private static @Nullable Instant time(Switch line) {
        return Timestamps.parse(Objects.toString(line.time(), "")).orElse(null);
    }

    private static void addTerms(List<JournalRecord> own, List<Term> terms) {
        int from = 0;
        for (int i = 0; i < own.size(); i++) {
            JournalRecord record = own.get(i);
            if (record.isAnyOf(FOLLOWING)) {
                from = i + 1;
            } else if (beginsTerm(own, i)) {
                int end = i + 1;
                while (end < own.size() && !own.get(end).isAnyOf(ACQUIRING)) {
                    end++;
                }
                List<JournalRecord> term = own.subList(from, end);
                terms.add(new Term(record.member(), record.at(), term, i - from, null));
            }
        }
    }

    /// Whether a record begins a term. Repeated attempts to promote belong to one term. A standby
    /// leader is not promoted, so its term begins with its election.
    private static boolean beginsTerm(List<JournalRecord> own, int index) {
        JournalRecord record = own.get(index);
        if (!record.isAnyOf(ACQUIRING)) {
            return false;
        }
        JournalRecord next =
                own.subList(index + 1, own.size()).stream()
                        .filter(r ->
                                r.isAnyOf(ACQUIRING) || r.isAnyOf(LEADING) || r.isAnyOf(FOLLOWING))
                        .findFirst()
                        .orElse(null);
        return record.is(Rule.WIN_RACE)
                ? next != null && next.is(Rule.LEADS_STANDBY_CLUSTER)
                : next == null || !next.rule().equals(record.rule());
    }

    private List<Change> explained(List<Term> terms) {
        List<Change> changes = new ArrayList<>();
        String before = null;
        for (Term term : terms) {
            if (term.own().isEmpty()) {
                changes.add(
                        withoutJournal(
                                term.leader(), term.at(), term.at(), before, term.published()));
            } else if (!term.own().get(term.start()).is(Rule.BOOTSTRAP_LEAD)) {
                JournalSummary summary =
                        JournalSummary.elected(records, term.own(), term.start(), before);
                String former = summary.former();
                if (before != null && former != null && !former.equals(before)) {
                    changes.add(withoutJournal(former, null, term.at(), before, null));
                }
                changes.add(change(term.leader(), summary, term.published()));
            }
            before = term.leader();
        }
        return changes;
    }

    /// Explains a term by the end of the one before it.
    ///
    /// @param begunBy a time at which the term had begun
    private Change withoutJournal(
            String leader,
            @Nullable Instant since,
            Instant begunBy,
            @Nullable String former,
            @Nullable Switch published) {
        Instant until = since == null ? begunBy : begunBy.plus(CLOCK_SKEW);
        List<JournalRecord> earlier = records.stream().filter(r -> r.at().isBefore(until)).toList();
        StepDown cause =
                StepDown.in(JournalSummary.lastTermOf(former, earlier, begunBy, Instant.MIN));
        JournalSummary summary =
                cause == null ? JournalSummary.unexplained(since, former) : cause.summary(since);
        return change(leader, summary, published);
    }

    private Change change(String leader, JournalSummary summary, @Nullable Switch published) {
        List<JournalRecord> key = summary.decisions();
        if (key.isEmpty()) {
            return new Change(leader, summary, published, List.of());
        }
        Instant first =
                key.stream().map(JournalRecord::at).min(Comparator.naturalOrder()).orElseThrow();
        Instant last =
                key.stream().map(JournalRecord::at).max(Comparator.naturalOrder()).orElseThrow();
        List<JournalRecord> steps =
                records.stream()
                        .filter(r ->
                                r.member().equals(leader) || r.member().equals(summary.former()))
                        .filter(r -> !r.at().isBefore(first) && !r.at().isAfter(last))
                        .filter(r ->
                                key.contains(r)
                                        || !(r.isRoutine()
                                                || r.isAnyOf(LEADING)
                                                || r.isAnyOf(FOLLOWING)))
                        .toList();
        return new Change(leader, summary, published, steps);
    }

    /// Adds the timeline switches that name no leader. Each is attached to the change before the
    /// next switch if that change has no switch yet, and otherwise becomes a change of unknown
    /// kind.
    private static void addUnnamed(TimelineHistory history, List<Change> changes) {
        int next = changes.size();
        for (Switch line : history.switches().reversed()) {
            int named =
                    JournalSummary.last(changes, change -> line.equals(change.timelineSwitch()));
            if (named >= 0) {
                next = named;
            } else if (next > 0 && changes.get(next - 1).timelineSwitch() == null) {
                Change change = changes.get(--next);
                changes.set(
                        next, new Change(change.leader(), change.summary(), line, change.steps()));
            } else {
                JournalSummary unknown = JournalSummary.unexplained(time(line), null);
                changes.add(next, new Change(line.newLeader(), unknown, line, List.of()));
            }
        }
    }
}
