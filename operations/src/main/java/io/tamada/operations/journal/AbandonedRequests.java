package io.tamada.operations.journal;

import io.tamada.ha.policy.Rule;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the switchovers and failovers that a member has given up. The DCS only shows that the
/// request is gone; the member's journal says why.
public final class AbandonedRequests {

    private AbandonedRequests() {}

    /// Returns them as changes without a new leader, oldest first.
    public static List<LeaderChanges.Change> in(List<JournalRecord> records) {
        return records.stream()
                .filter(record ->
                        record.is(Rule.CLEAR_REQUEST) && record.outcome().equals("applied"))
                .map(record -> {
                    List<JournalRecord> steps = List.of(record);
                    var summary =
                            new JournalSummary(
                                    record.at(),
                                    record.member(),
                                    ChangeKind.ABANDONED,
                                    reason(record),
                                    steps);
                    return new LeaderChanges.Change(null, summary, null, steps);
                })
                .toList();
    }

    /// Returns why a request that was made at this time was given up; null if no record says.
    public static @Nullable String reason(List<JournalRecord> records, Instant requested) {
        Instant earliest = requested.minus(JournalSummary.CLOCK_SKEW);
        var recent = in(records.stream().filter(r -> r.at().isAfter(earliest)).toList());
        return recent.isEmpty() ? null : recent.getLast().summary().reason();
    }

    private static String reason(JournalRecord record) {
        String reason = record.decision().replaceFirst("^[^:]*: ", "");
        return record.because().isEmpty()
                ? reason
                : "%s (%s)".formatted(reason, String.join("; ", record.because()));
    }
}
