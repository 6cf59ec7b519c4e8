package io.tamada.client.internal.journal;

import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberFacts;
import io.tamada.client.internal.RestReply;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.journal.JournalRecord;
import io.tamada.operations.journal.JournalSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The merged decision journals of some members of one group.
///
/// @param members the members that were queried
/// @param records oldest first
/// @param complete whether every member returned its journal
public record ClusterJournal(
        GroupView view, List<MemberStatus> members, List<JournalRecord> records, boolean complete) {

    /// The number of entries that a member keeps.
    private static final int LIMIT = 1000;

    /// Reads the journals. Each journal that is not available causes a warning.
    public static ClusterJournal read(
            ClusterAccess access, GroupView view, List<MemberStatus> members) {
        List<JournalRecord> records = new ArrayList<>();
        boolean complete = true;
        List<RestReply> replies =
                MemberFacts.concurrently(
                        members, member -> access.api().get(member, "journal?limit=" + LIMIT));
        for (int i = 0; i < members.size(); i++) {
            MemberStatus member = members.get(i);
            String problem = addRecords(member, replies.get(i), records);
            if (problem != null) {
                complete = false;
                access.progress()
                        .warning("no journal from %s: %s".formatted(member.name(), problem));
            }
        }
        records.sort(JournalRecord.ORDER);
        return new ClusterJournal(view, members, records, complete);
    }

    /// Returns the reason if the reply contains no journal, otherwise null.
    private static @Nullable String addRecords(
            MemberStatus member, RestReply reply, List<JournalRecord> records) {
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

    /// Returns since when and why the current member is the leader, or why there is no leader.
    public JournalSummary summary() {
        return JournalSummary.of(view.view(), records);
    }

    /// The records from a given time on. The newest record of each member is always included,
    /// because it still applies.
    public List<JournalRecord> since(Instant from) {
        Map<String, JournalRecord> newest = new HashMap<>();
        records.forEach(
                r -> newest.merge(r.member(), r, (a, b) -> b.sequence() > a.sequence() ? b : a));
        return records.stream()
                .filter(r -> !r.at().isBefore(from) || newest.containsValue(r))
                .toList();
    }

    /// The latest decisions of a member, oldest first: at most `limit`, one for each rule, without
    /// routine ones.
    public List<JournalRecord> latest(MemberStatus member, int limit) {
        Map<String, JournalRecord> byRule = new LinkedHashMap<>();
        for (JournalRecord each : records.reversed()) {
            if (byRule.size() < limit
                    && each.member().equals(member.name().value())
                    && !each.isRoutine()) {
                byRule.putIfAbsent(each.rule(), each);
            }
        }
        return List.copyOf(byRule.values()).reversed();
    }
}
