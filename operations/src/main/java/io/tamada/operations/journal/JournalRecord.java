package io.tamada.operations.journal;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.policy.ElectionJournalKeys;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.internal.ServerAction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// An entry of a member's decision journal, as returned by `GET /journal`.
///
/// @param rule the rule ID. Unlike the decision text, it is the same in all versions.
/// @param seen a digest of the observed state
/// @param because the alternatives that were considered and rejected
/// @param times the number of consecutive HA cycles with this decision
/// @param facts the codes of [ElectionJournalKeys] or [ServerAction#FACTS]
public record JournalRecord(
        Instant at,
        String member,
        long sequence,
        String decision,
        String rule,
        String seen,
        List<String> because,
        String outcome,
        long times,
        Map<String, String> facts) {

    /// Oldest first.
    public static final Comparator<JournalRecord> ORDER =
            Comparator.comparing(JournalRecord::at)
                    .thenComparing(JournalRecord::member)
                    .thenComparingLong(JournalRecord::sequence);

    /// Housekeeping and intermediate steps, which do not explain the state of a member.
    private static final Set<Rule> ROUTINE =
            Set.of(
                    Rule.GUARD,
                    Rule.GUARD_OFF_IN_PAUSE,
                    Rule.PUBLISH_STATUS,
                    Rule.SYNC_SLOTS,
                    Rule.PROVE_LOGICAL_SLOTS,
                    Rule.ASK_PEERS,
                    Rule.ASK_SUCCESSORS,
                    Rule.ASK_CANDIDATE,
                    Rule.ASK_CONSENT,
                    Rule.ASK_VOTES);

    /// Release 0.6.0 wrote no codes. These two texts in its `because` lines identify the cause of
    /// an election.
    private static final String STORED_SHUTDOWN = " was the leader and has shut down";

    private static final String STORED_SWITCHOVER = "a switchover was requested";

    public JournalRecord {
        because = List.copyOf(because);
        facts = facts.isEmpty() ? storedFacts(because) : Map.copyOf(facts);
    }

    private static Map<String, String> storedFacts(List<String> because) {
        for (String line : because) {
            if (line.endsWith(STORED_SHUTDOWN)) {
                return Map.of(
                        ElectionJournalKeys.CAUSE,
                        ElectionJournalKeys.SHUTDOWN,
                        ElectionJournalKeys.FORMER_LEADER,
                        line.replace(STORED_SHUTDOWN, ""));
            }
        }
        return because.contains(STORED_SWITCHOVER)
                ? Map.of(ElectionJournalKeys.CAUSE, ElectionJournalKeys.SWITCHOVER)
                : Map.of();
    }

    public static JournalRecord of(String member, JournalEntry entry) {
        return new JournalRecord(
                entry.at(),
                member,
                entry.sequence(),
                entry.decision().strip(),
                entry.rule().strip(),
                entry.seen().strip(),
                entry.because(),
                entry.outcome().strip(),
                entry.times(),
                entry.facts());
    }

    public boolean isRoutine() {
        return isAnyOf(ROUTINE);
    }

    /// Whether the entry records a destructive action on the server, such as a drop, a kill or a
    /// deletion, instead of a decision.
    public boolean isAction() {
        return facts.entrySet().containsAll(ServerAction.FACTS.entrySet());
    }

    boolean is(Rule other) {
        return rule.equals(other.label());
    }

    boolean isAnyOf(Set<Rule> rules) {
        return rules.stream().anyMatch(this::is);
    }

    /// Parses a list of entries, bare or under the key `entries`. Invalid entries are skipped.
    ///
    /// @throws JsonException if there is no such list
    public static List<JournalRecord> parse(String member, String body) {
        Object json = Json.parse(body);
        Object list = json instanceof Map<?, ?> map ? map.get("entries") : json;
        if (!(list instanceof List<?> items)) {
            throw new JsonException("JSON: expected a list, found " + Json.kind(list));
        }
        List<JournalRecord> result = new ArrayList<>();
        for (Object item : items) {
            JournalEntry entry = EntryCodec.read(item);
            if (entry != null) {
                result.add(of(member, entry));
            }
        }
        return result;
    }
}
