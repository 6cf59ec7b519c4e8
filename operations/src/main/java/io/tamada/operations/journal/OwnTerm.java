package io.tamada.operations.journal;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.ElectionJournalKeys;
import io.tamada.ha.policy.Rule;
import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a member's own journal says about its latest term as the leader. The member publishes it in
/// its status, and the health report uses it to describe the last failover.
///
/// @param formerLeaderSeen when the former leader was last seen to renew its lease; null unless the
///   lease ran out
/// @param rejoined whether the term has ended, and the member has rejoined with the data of that
///   term. It has then looked for commits that its successor lacks.
/// @param since when the term began
@OmitNulls
public record OwnTerm(
        @Nullable String formerLeader,
        @Nullable String formerLeaderSeen,
        @Nullable ChangeKind kind,
        @OmitEmpty boolean rejoined,
        @Nullable String since) {

    public static final OwnTerm NONE = new OwnTerm(null, null, null, false, null);

    /// Returns [#NONE] if the journal shows no term.
    ///
    /// @param records the member's journal, oldest first
    public static OwnTerm of(MemberName member, List<JournalRecord> records) {
        int led = JournalSummary.last(records, r -> r.isAnyOf(JournalSummary.LEADING));
        if (led < 0) {
            return NONE;
        }
        List<JournalRecord> after = records.subList(led, records.size());
        if (after.stream().anyMatch(r -> r.isAnyOf(JournalSummary.FOLLOWING))) {
            boolean cloned =
                    after.stream()
                            .takeWhile(r -> !r.isAnyOf(JournalSummary.FOLLOWING))
                            .anyMatch(r -> r.is(Rule.CLONE) || r.is(Rule.CLONE_WITHOUT_LEADER));
            return cloned ? NONE : new OwnTerm(null, null, null, true, null);
        }
        JournalSummary term = JournalSummary.of(member.value(), records);
        if (term.since() == null) {
            return NONE;
        }
        String seen = null;
        for (JournalRecord decision : term.decisions()) {
            seen = decision.facts().getOrDefault(ElectionJournalKeys.FORMER_SEEN, seen);
        }
        return new OwnTerm(term.former(), seen, term.kind(), false, term.since().toString());
    }
}
