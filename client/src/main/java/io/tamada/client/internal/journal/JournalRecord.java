package io.tamada.client.internal.journal;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.policy.Rule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// An entry of a member's decision journal, as returned by `GET /journal`.
///
/// @param rule the rule ID. Unlike the decision text, it is the same in all versions.
/// @param seen a digest of the observed state
/// @param because the alternatives that were considered and rejected
/// @param times the number of consecutive HA cycles with this decision
public record JournalRecord(
        Instant at,
        String member,
        long sequence,
        String decision,
        String rule,
        String seen,
        List<String> because,
        String outcome,
        long times) {

    boolean is(Rule other) {
        return rule.equals(other.label());
    }

    boolean isAnyOf(Set<Rule> rules) {
        return rules.stream().anyMatch(this::is);
    }

    /// Parses a list of entries, bare or under the key `entries`. Invalid entries are skipped.
    ///
    /// @throws JsonException if there is no such list
    static List<JournalRecord> parse(String member, String body) {
        Object json = Json.parse(body);
        Object list = json instanceof Map<?, ?> map ? map.get("entries") : json;
        if (!(list instanceof List<?> items)) {
            throw new JsonException("JSON: expected a list, found " + Json.kind(list));
        }
        List<JournalRecord> result = new ArrayList<>();
        for (Object item : items) {
            if (item instanceof Map<?, ?> entry) {
                Timestamps.parse(text(entry, "at"))
                        .ifPresent(at -> result.add(of(member, at, entry)));
            }
        }
        return result;
    }

    private static JournalRecord of(String member, Instant at, Map<?, ?> entry) {
        List<String> because =
                entry.get("because") instanceof List<?> list
                        ? list.stream().filter(Objects::nonNull).map(Object::toString).toList()
                        : List.of();
        return new JournalRecord(
                at,
                member,
                number(entry, "sequence", 0),
                text(entry, "decision"),
                text(entry, "rule"),
                text(entry, "seen"),
                because,
                text(entry, "outcome"),
                number(entry, "times", 1));
    }

    private static String text(Map<?, ?> entry, String key) {
        return Objects.toString(entry.get(key), "").strip();
    }

    private static long number(Map<?, ?> entry, String key, long defaultValue) {
        return entry.get(key) instanceof Number n ? n.longValue() : defaultValue;
    }
}
