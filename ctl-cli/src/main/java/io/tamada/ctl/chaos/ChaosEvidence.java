package io.tamada.ctl.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// What the rows that clients wrote prove. Pure.
///
/// @param written the acknowledged rows of each server, in the order of their writing
record ChaosEvidence(List<List<ChaosWriter.Row>> written) {

    /// The longest time within which no server acknowledged anything.
    ///
    /// @param fromNanos earlier rows don't count
    Duration gap(long fromNanos, long untilNanos) {
        List<ChaosWriter.Row> all =
                written.stream()
                        .flatMap(List::stream)
                        .filter(r -> r.doneNanos() >= fromNanos && r.doneNanos() <= untilNanos)
                        .sorted(Comparator.comparingLong(ChaosWriter.Row::doneNanos))
                        .toList();
        long longest = 0;
        long last = fromNanos;
        for (ChaosWriter.Row row : all) {
            longest = Math.max(longest, row.doneNanos() - last);
            last = row.doneNanos();
        }
        return Duration.ofNanos(Math.max(longest, untilNanos - last));
    }

    /// Acknowledged rows that are not there any more.
    long lost(Set<Long> there) {
        return written.stream().flatMap(List::stream).filter(r -> !there.contains(r.id())).count();
    }

    /// For how long two servers are proven to have accepted writes at once: one acknowledged a row
    /// that was sent after another's, and that other one later acknowledged another.
    Duration overlap() {
        long total = 0;
        for (int i = 0; i < written.size(); i++) {
            for (int j = 0; j < written.size(); j++) {
                if (i != j) {
                    total += within(written.get(i), written.get(j));
                }
            }
        }
        return Duration.ofNanos(total);
    }

    /// How long `other` accepted writes in the middle of one spell of `one`.
    private static long within(List<ChaosWriter.Row> one, List<ChaosWriter.Row> other) {
        long total = 0;
        List<Spell> inner = spells(other);
        for (Spell a : spells(one)) {
            for (Spell b : inner) {
                long from = Math.max(a.firstDone, b.firstDone);
                long until = Math.min(a.lastSent, b.lastSent);
                boolean counted = a.firstDone <= b.firstDone;
                total += counted ? Math.max(0, until - from) : 0;
            }
        }
        return total;
    }

    /// Writes of one server without a pause in which it may have been something else.
    private record Spell(long firstDone, long lastSent, long lastDone) {}

    private static final long PAUSE_NANOS = 1_000_000_000L;

    private static List<Spell> spells(List<ChaosWriter.Row> rows) {
        List<Spell> spells = new ArrayList<>();
        for (ChaosWriter.Row row : rows) {
            Spell open = spells.isEmpty() ? null : spells.getLast();
            if (open != null && row.doneNanos() - open.lastDone <= PAUSE_NANOS) {
                spells.set(
                        spells.size() - 1,
                        new Spell(open.firstDone, row.sentNanos(), row.doneNanos()));
            } else {
                spells.add(new Spell(row.doneNanos(), row.sentNanos(), row.doneNanos()));
            }
        }
        return spells;
    }
}
