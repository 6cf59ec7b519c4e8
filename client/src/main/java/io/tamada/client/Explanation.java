package io.tamada.client;

import io.tamada.client.internal.journal.ClusterJournal;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.operations.journal.JournalRecord;
import io.tamada.operations.journal.JournalSummary;
import io.tamada.operations.journal.LeaderChanges;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Why a member is the leader, or why there is none, from the members' decision journals. All lists
/// are oldest first.
public final class Explanation {
    private final ClusterJournal journal;
    private final JournalSummary summary;

    Explanation(ClusterJournal journal) {
        this.journal = journal;
        summary = journal.summary();
    }

    /// Returns the members that were asked.
    public List<MemberStatus> members() {
        return journal.members();
    }

    /// Returns whether each of them has returned its journal. Patroni members have none.
    public boolean isComplete() {
        return journal.complete();
    }

    /// Returns when the leader took over; empty if that is unknown or there is no leader.
    public Optional<Instant> leaderSince() {
        return Optional.ofNullable(summary.since());
    }

    /// Returns the reason as a short phrase; empty if there is no leader and the journals show no
    /// cause.
    public String reason() {
        return summary.reason();
    }

    /// Returns how each timeline ended: `switchover`, `failover`, `handover` if the leader's agent
    /// was shut down, `restart` if the same member was promoted again, `promotion` of a standby
    /// cluster, or `unknown` if the journals do not show it.
    public Map<TimelineHistory.Switch, String> kindsOfChanges() {
        TimelineHistory history =
                Objects.requireNonNullElse(journal.view().view().history(), TimelineHistory.EMPTY);
        Map<TimelineHistory.Switch, String> kinds = new HashMap<>();
        for (LeaderChanges.Change change : LeaderChanges.of(history, journal.records())) {
            if (change.timelineSwitch() != null) {
                kinds.put(change.timelineSwitch(), change.summary().kind().code());
            }
        }
        return Map.copyOf(kinds);
    }

    /// Returns the decisions that led to this state.
    public List<RecordedStep> keyDecisions() {
        return steps(summary.decisions());
    }

    /// Returns the decision that ended a switchover or failover without a new leader; empty if
    /// there was none since the leader took over.
    public Optional<RecordedStep> abandoned() {
        return Optional.ofNullable(JournalSummary.abandoned(journal.records()))
                .map(RecordedStep::new);
    }

    /// Returns the entries since `from`. The newest entry of each member is always included,
    /// because it still applies.
    public List<RecordedStep> since(Instant from) {
        return steps(journal.since(from));
    }

    /// Returns at most `limit` of a member's latest decisions: one for each rule, without routine
    /// ones.
    public List<RecordedStep> latest(MemberStatus member, int limit) {
        return steps(journal.latest(member, limit));
    }

    /// Returns the entries since `from` in which an agent has dropped, killed or deleted something.
    public List<RecordedStep> actions(Instant from) {
        return steps(
                journal.records().stream()
                        .filter(entry -> entry.isAction() && !entry.at().isBefore(from))
                        .toList());
    }

    private static List<RecordedStep> steps(List<JournalRecord> records) {
        return records.stream().map(RecordedStep::new).toList();
    }

    @Override
    public String toString() {
        return "Explanation[reason=%s, leaderSince=%s, complete=%s]"
                .formatted(reason(), summary.since(), isComplete());
    }
}
