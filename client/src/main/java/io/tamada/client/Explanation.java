package io.tamada.client;

import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.MemberApi;
import io.tamada.client.internal.RestReply;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.operations.journal.JournalRecord;
import io.tamada.operations.journal.JournalSummary;
import io.tamada.operations.journal.LeaderChanges;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Why a member is the leader, or why there is none, from the members' decision journals. All lists
/// are oldest first.
public final class Explanation {
    /// The number of entries that a member keeps.
    private static final int LIMIT = 1000;

    private final ClusterView view;
    private final List<MemberStatus> members;
    private final List<JournalRecord> records = new ArrayList<>();
    private final JournalSummary summary;
    private final boolean complete;

    /// Reads the journals. Each journal that is not available causes a warning.
    Explanation(ClusterAccess access, ClusterView view, List<MemberStatus> members) {
        this.view = view;
        this.members = List.copyOf(members);
        boolean all = true;
        List<RestReply> replies =
                MemberApi.concurrently(
                        members, member -> access.api().get(member, "journal?limit=" + LIMIT));
        for (int i = 0; i < members.size(); i++) {
            MemberStatus member = members.get(i);
            String problem = addRecords(member, replies.get(i));
            if (problem != null) {
                all = false;
                access.progress()
                        .warning("no journal from %s: %s".formatted(member.name(), problem));
            }
        }
        records.sort(JournalRecord.ORDER);
        complete = all;
        summary = JournalSummary.of(view, records);
    }

    /// Returns the reason if the reply contains no journal, otherwise null.
    private @Nullable String addRecords(MemberStatus member, RestReply reply) {
        if (!(reply instanceof RestReply.Answered(int status, String body, _))) {
            return reply.details();
        }
        if (status != 200) {
            return "HTTP status %d; only Tamada members have a journal".formatted(status);
        }
        try {
            records.addAll(JournalRecord.parse(member.name().value(), body));
            return null;
        } catch (JsonException e) {
            return "the response is not a valid journal";
        }
    }

    /// Returns the members that were asked.
    public List<MemberStatus> members() {
        return members;
    }

    /// Returns whether each of them has returned its journal. Patroni members have none.
    public boolean isComplete() {
        return complete;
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
        TimelineHistory history = Objects.requireNonNullElse(view.history(), TimelineHistory.EMPTY);
        Map<TimelineHistory.Switch, String> kinds = new HashMap<>();
        for (LeaderChanges.Change change : LeaderChanges.of(history, records)) {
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
        return Optional.ofNullable(JournalSummary.abandoned(records)).map(RecordedStep::of);
    }

    /// Returns the entries since `from`. The newest entry of each member is always included,
    /// because it still applies.
    public List<RecordedStep> since(Instant from) {
        Map<String, JournalRecord> newest = new HashMap<>();
        records.forEach(
                r -> newest.merge(r.member(), r, (a, b) -> b.sequence() > a.sequence() ? b : a));
        return steps(
                records.stream()
                        .filter(r -> !r.at().isBefore(from) || newest.containsValue(r))
                        .toList());
    }

    /// Returns at most `limit` of a member's latest decisions: one for each rule, without routine
    /// ones.
    public List<RecordedStep> latest(MemberStatus member, int limit) {
        Map<String, JournalRecord> byRule = new LinkedHashMap<>();
        for (JournalRecord each : records.reversed()) {
            if (byRule.size() < limit
                    && each.member().equals(member.name().value())
                    && !each.isRoutine()) {
                byRule.putIfAbsent(each.rule(), each);
            }
        }
        return steps(List.copyOf(byRule.values()).reversed());
    }

    /// Returns the entries since `from` in which an agent has dropped, killed or deleted something.
    public List<RecordedStep> actions(Instant from) {
        return steps(
                records.stream()
                        .filter(entry -> entry.isAction() && !entry.at().isBefore(from))
                        .toList());
    }

    private static List<RecordedStep> steps(List<JournalRecord> records) {
        return records.stream().map(RecordedStep::of).toList();
    }

    @Override
    public String toString() {
        return "Explanation[reason=%s, leaderSince=%s, complete=%s]"
                .formatted(reason(), summary.since(), isComplete());
    }
}
