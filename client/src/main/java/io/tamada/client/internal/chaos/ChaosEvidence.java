package io.tamada.client.internal.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Computes write downtime, data loss and split-brain from the acknowledged rows.
///
/// @param written the acknowledged rows of each server, in write order
record ChaosEvidence(List<List<ChaosWriter.Row>> written) {

    /// The longest interval in which no server acknowledged a row.
    ///
    /// @param fromNanos earlier rows are ignored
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

    /// The number of acknowledged rows that no longer exist.
    long lost(Set<Long> there) {
        return written.stream().flatMap(List::stream).filter(r -> !there.contains(r.id())).count();
    }

    /// For how long two servers provably accepted writes at once: one acknowledged a row that was
    /// sent after a row of the other, and the other acknowledged a further row later.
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

    /// How long `other` accepted writes during a write period of `one`.
    private static long within(List<ChaosWriter.Row> one, List<ChaosWriter.Row> other) {
        long total = 0;
        List<WritePeriod> inner = periods(other);
        for (WritePeriod a : periods(one)) {
            for (WritePeriod b : inner) {
                long from = Math.max(a.firstDone, b.firstDone);
                long until = Math.min(a.lastSent, b.lastSent);
                boolean counted = a.firstDone <= b.firstDone;
                total += counted ? Math.max(0, until - from) : 0;
            }
        }
        return total;
    }

    /// Consecutive writes of one server, without a pause long enough for a role change.
    private record WritePeriod(long firstDone, long lastSent, long lastDone) {}

    private static final long PAUSE_NANOS = 1_000_000_000L;

    private static List<WritePeriod> periods(List<ChaosWriter.Row> rows) {
        List<WritePeriod> periods = new ArrayList<>();
        for (ChaosWriter.Row row : rows) {
            WritePeriod open = periods.isEmpty() ? null : periods.getLast();
            if (open != null && row.doneNanos() - open.lastDone <= PAUSE_NANOS) {
                periods.set(
                        periods.size() - 1,
                        new WritePeriod(open.firstDone, row.sentNanos(), row.doneNanos()));
            } else {
                periods.add(new WritePeriod(row.doneNanos(), row.sentNanos(), row.doneNanos()));
            }
        }
        return periods;
    }
}
