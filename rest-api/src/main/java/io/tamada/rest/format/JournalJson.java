package io.tamada.rest.format;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.operations.journal.EntryCodec;
import io.tamada.operations.journal.ObservationCodec;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats the journal as JSON, oldest entry first. Has no side effects.
public final class JournalJson {

    private static final ObservationCodec CODEC = ObservationCodec.writing();

    private JournalJson() {}

    /// The requested range of entries: after one bound, and up to and including the other.
    public record Span(Bound since, Bound until) {

        /// @return null if a bound is neither a sequence number nor a timestamp
        public static @Nullable Span parse(@Nullable String since, @Nullable String until) {
            Bound from = new Bound(-1, Instant.MIN).narrowedTo(since);
            Bound to = new Bound(Long.MAX_VALUE, Instant.MAX).narrowedTo(until);
            return from == null || to == null ? null : new Span(from, to);
        }

        boolean includes(JournalEntry entry) {
            return entry.sequence() > since.sequence()
                    && !entry.at().isBefore(since.at())
                    && entry.sequence() <= until.sequence()
                    && !entry.at().isAfter(until.at());
        }
    }

    /// A bound on either the sequence number or the time. The other component is unbounded.
    record Bound(long sequence, Instant at) {

        /// Returns this open bound with the component that the text gives; null if it is invalid.
        private @Nullable Bound narrowedTo(@Nullable String text) {
            if (text == null) {
                return this;
            }
            try {
                // A plus sign that was not escaped arrives as a space.
                return text.chars().allMatch(c -> c >= '0' && c <= '9')
                        ? new Bound(Long.parseLong(text), at)
                        : new Bound(
                                sequence, OffsetDateTime.parse(text.replace(' ', '+')).toInstant());
            } catch (NumberFormatException | DateTimeException e) {
                return null;
            }
        }
    }

    /// @param most the maximum number of entries; the newest are returned
    public static List<Map<String, @Nullable Object>> of(
            List<JournalEntry> entries, Span wanted, int most) {
        return newest(entries.stream().filter(wanted::includes).toList(), most).stream()
                .map(JournalJson::entry)
                .toList();
    }

    private static <T> List<T> newest(List<T> all, int most) {
        return all.subList(Math.max(0, all.size() - most), all.size());
    }

    /// Like [#of], but includes the input of each decision.
    public static List<Map<String, @Nullable Object>> recorded(
            List<RecordedDecision> decisions, Span wanted, int most) {
        return newest(decisions.stream().filter(d -> wanted.includes(d.entry())).toList(), most)
                .stream()
                .map(JournalJson::recorded)
                .toList();
    }

    private static Map<String, @Nullable Object> recorded(RecordedDecision decision) {
        Map<String, @Nullable Object> result = entry(decision.entry());
        result.put("observation", CODEC.observation(decision.seen()));
        return result;
    }

    /// Differs from a line of the journal file only in the format of the time.
    private static Map<String, @Nullable Object> entry(JournalEntry entry) {
        Map<String, @Nullable Object> result = EntryCodec.write(entry);
        result.put("at", Timestamps.iso(entry.at()));
        return result;
    }
}
