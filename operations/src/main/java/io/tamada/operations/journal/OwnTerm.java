package io.tamada.operations.journal;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.ElectionJournalKeys;
import io.tamada.ha.policy.Rule;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// What a member's own journal says about its latest term as the leader. The member publishes it in
/// its status, and the health report uses it to describe the last failover.
public final class OwnTerm {

    /// The field of the status document.
    public static final String FIELD = "term";

    public static final String KIND = "kind";
    public static final String SINCE = "since";
    public static final String FORMER_LEADER = "former_leader";

    /// When the former leader was last seen to renew its lease. Absent unless the lease ran out.
    public static final String FORMER_SEEN = "former_leader_seen";

    /// Present if the term has ended, and the member has rejoined with the data of that term. It
    /// has then looked for commits that its successor lacks.
    public static final String REJOINED = "rejoined";

    private static final Set<Rule> CLONING = Set.of(Rule.CLONE, Rule.CLONE_WITHOUT_LEADER);

    private OwnTerm() {}

    /// Returns the JSON form; empty if the journal shows no term.
    ///
    /// @param records the member's journal, oldest first
    public static Map<String, Object> document(MemberName member, List<JournalRecord> records) {
        int led = JournalSummary.last(records, r -> r.isAnyOf(JournalSummary.LEADING));
        if (led < 0) {
            return Map.of();
        }
        List<JournalRecord> after = records.subList(led, records.size());
        if (after.stream().anyMatch(r -> r.isAnyOf(JournalSummary.FOLLOWING))) {
            boolean cloned =
                    after.stream()
                            .takeWhile(r -> !r.isAnyOf(JournalSummary.FOLLOWING))
                            .anyMatch(r -> r.isAnyOf(CLONING));
            return cloned ? Map.of() : Map.of(REJOINED, true);
        }
        JournalSummary term = JournalSummary.of(member.value(), records);
        if (term.since() == null) {
            return Map.of();
        }
        Map<String, Object> out = new TreeMap<>();
        out.put(KIND, term.kind().code());
        out.put(SINCE, term.since().toString());
        if (term.former() != null) {
            out.put(FORMER_LEADER, term.former());
        }
        for (JournalRecord decision : term.decisions()) {
            String seen = decision.facts().get(ElectionJournalKeys.FORMER_SEEN);
            if (seen != null) {
                out.put(FORMER_SEEN, seen);
            }
        }
        return Collections.unmodifiableMap(out);
    }
}
