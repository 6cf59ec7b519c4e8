package io.tamada.ctl.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Computes write downtime, data loss and split-brain from the acknowledged rows.
///
/// @param written the acknowledged rows of each server, in write order
public record ChaosEvidence(List<List<ChaosWriter.Row>> written) {

    /// A period of split-brain between two servers, which are given by their indexes in [#written].
    public record Overlap(int one, int other, long fromNanos, Duration length) {}

    /// Collects the rows that these writers have had acknowledged so far.
    public static ChaosEvidence of(List<ChaosWriter> writers) {
        return new ChaosEvidence(writers.stream().map(ChaosWriter::rows).toList());
    }

    /// The longest interval in which no server acknowledged a row.
    ///
    /// @param fromNanos earlier rows are ignored
    public Duration gap(long fromNanos, long untilNanos) {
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

    /// The acknowledged rows that no longer exist.
    public List<ChaosWriter.Row> lost(Set<Long> storedIds) {
        return written.stream()
                .flatMap(List::stream)
                .filter(r -> !storedIds.contains(r.id()))
                .toList();
    }

    /// Returns the total time in which two servers provably accepted writes at once.
    public Duration overlap() {
        return overlaps().stream().map(Overlap::length).reduce(Duration.ZERO, Duration::plus);
    }

    /// Returns the periods in which two servers provably accepted writes at once. The proof is that
    /// one acknowledged a row that was sent after a row of the other, and the other acknowledged a
    /// further row later.
    public List<Overlap> overlaps() {
        List<List<WritePeriod>> periods = written.stream().map(ChaosEvidence::periods).toList();
        List<Overlap> found = new ArrayList<>();
        for (int i = 0; i < periods.size(); i++) {
            for (int j = i + 1; j < periods.size(); j++) {
                for (WritePeriod a : periods.get(i)) {
                    for (WritePeriod b : periods.get(j)) {
                        long from = Math.max(a.first.doneNanos(), b.first.doneNanos());
                        long length = Math.min(a.last.sentNanos(), b.last.sentNanos()) - from;
                        if (length > 0 || a.contains(b) || b.contains(a)) {
                            found.add(
                                    new Overlap(i, j, from, Duration.ofNanos(Math.max(length, 1))));
                        }
                    }
                }
            }
        }
        return found;
    }

    /// Consecutive writes of one server, without a pause long enough for a role change.
    private record WritePeriod(ChaosWriter.Row first, ChaosWriter.Row last) {
        boolean contains(WritePeriod other) {
            return other.first.sentNanos() >= first.doneNanos()
                    && other.last.doneNanos() <= last.sentNanos();
        }
    }

    private static final long PAUSE_NANOS = 1_000_000_000L;

    private static List<WritePeriod> periods(List<ChaosWriter.Row> rows) {
        List<WritePeriod> periods = new ArrayList<>();
        for (ChaosWriter.Row row : rows) {
            boolean continues =
                    !periods.isEmpty()
                            && row.doneNanos() - periods.getLast().last.doneNanos() <= PAUSE_NANOS;
            periods.add(new WritePeriod(continues ? periods.removeLast().first : row, row));
        }
        return periods;
    }
}
