package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.internal.WalHistory;
import java.util.List;

/// A member that has reported its WAL position for a [Ballot]. The local member is one too.
///
/// @param objections empty if it is a candidate
public record Contender(
        MemberName name, Answered answer, WalHistory wal, List<Objection> objections) {

    Contender(MemberName name, Answered answer, List<Objection> objections) {
        this(
                name,
                answer,
                WalHistory.of(answer.lineage(), answer.timeline(), answer.position()),
                objections);
    }

    public Lsn position() {
        return answer.position();
    }

    int priority() {
        return answer.tags().failoverPriority();
    }

    boolean has(Reason reason) {
        return objections.stream().anyMatch(objection -> objection.reason() == reason);
    }

    boolean isCandidate() {
        return objections.isEmpty();
    }

    /// Whether all objections to this member are temporary: it cannot reach the DCS, or it is still
    /// replaying its local WAL.
    boolean mayBecomeCandidate() {
        return objections.stream()
                .allMatch(o -> o.reason() == Reason.NO_DCS || o.reason() == Reason.REPLAYING);
    }
}
