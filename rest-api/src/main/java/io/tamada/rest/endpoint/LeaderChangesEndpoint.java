package io.tamada.rest.endpoint;

import io.tamada.dcs.JsonException;
import io.tamada.ha.HaNode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.operations.journal.AbandonedRequests;
import io.tamada.operations.journal.ChangeKind;
import io.tamada.operations.journal.JournalRecord;
import io.tamada.operations.journal.JournalSummary;
import io.tamada.operations.journal.LeaderChanges;
import io.tamada.rest.MemberRelay.Reply;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Explains the latest changes of the leader from the journals of all members.
record LeaderChangesEndpoint(HaNode node) {

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);
    private static final int CHANGES_MAX = 20;
    private static final int STEPS_MAX = 40;

    record Document(List<Change> changes, List<String> unavailable) {}

    record Change(
            @Nullable String from,
            @Nullable String to,
            @Nullable Instant at,
            ChangeKind kind,
            String reason,
            @Nullable TimelineSwitch timelineSwitch,
            List<Step> steps) {}

    record TimelineSwitch(int timeline, String lsn, String reason) {}

    record Step(
            Instant at,
            String member,
            String rule,
            String decision,
            List<String> because,
            String outcome) {}

    static OpenApiOperation operation() {
        return OpenApiOperation.of(
                        "Asks all members for their journals, and explains the last 20 changes of the leader as `tamadactl why` does.")
                .responses(
                        200,
                        "The `changes`, newest first, each with `from`, `to`, `at`, `kind`, `reason`, `timeline_switch` and `steps`. What is unknown is null, or the kind `unknown`. The other kinds are `switchover`, `handover`, `failover`, `restart`, `promotion`, and `abandoned` for a request that the member `from` has given up. `unavailable` names the members that did not return their journal.")
                .responses(503, ReadEndpoints.NO_VIEW_DESCRIPTION);
    }

    Response get(Request request) {
        ClusterView view = node.status().view();
        if (view == null) {
            return ReadEndpoints.NO_VIEW;
        }
        // Patroni has no journal.
        List<MemberStatus> asked =
                view.members().values().stream().filter(m -> m.software() != null).toList();
        List<Optional<List<JournalRecord>>> journals =
                new AllMembers(node).ask(asked, this::journal, _ -> Optional.empty());
        List<JournalRecord> records = new ArrayList<>();
        List<String> unavailable = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            journals.get(i).ifPresent(records::addAll);
            if (journals.get(i).isEmpty()) {
                unavailable.add(asked.get(i).name().value());
            }
        }
        records.sort(JournalRecord.ORDER);
        TimelineHistory history = Objects.requireNonNullElse(view.history(), TimelineHistory.EMPTY);
        List<LeaderChanges.Change> changes = new ArrayList<>(LeaderChanges.of(history, records));
        AbandonedRequests.in(records).forEach(abandoned -> insert(abandoned, changes));
        List<Change> latest =
                changes.reversed().stream()
                        .limit(CHANGES_MAX)
                        .map(LeaderChangesEndpoint::change)
                        .toList();
        return Response.json(200, new Document(latest, unavailable));
    }

    /// Inserts an abandoned request at its place in time. The list cannot simply be sorted, because
    /// some changes have no time.
    private static void insert(LeaderChanges.Change abandoned, List<LeaderChanges.Change> changes) {
        Instant at = Objects.requireNonNull(abandoned.summary().since());
        int index = changes.size();
        while (index > 0
                && Objects.requireNonNullElse(changes.get(index - 1).summary().since(), at)
                        .isAfter(at)) {
            index--;
        }
        changes.add(index, abandoned);
    }

    Optional<List<JournalRecord>> journal(MemberStatus member) throws InterruptedException {
        AllMembers members = new AllMembers(node);
        if (members.isSelf(member)) {
            return Optional.of(ReadEndpoints.ownJournal(node));
        }
        String path = "/journal?limit=" + ReadEndpoints.JOURNAL_MAX;
        Reply reply = members.send(member, "GET", path, null, PEER_TIMEOUT);
        try {
            return reply instanceof Reply.Answered(int status, _, String text) && status == 200
                    ? Optional.of(JournalRecord.parse(member.name().value(), text))
                    : Optional.empty();
        } catch (JsonException _) {
            return Optional.empty();
        }
    }

    private static Change change(LeaderChanges.Change change) {
        JournalSummary summary = change.summary();
        List<JournalRecord> steps = new ArrayList<>(change.steps());
        if (steps.size() > STEPS_MAX) {
            steps.subList(STEPS_MAX / 2, steps.size() - STEPS_MAX / 2).clear();
        }
        TimelineHistory.Switch line = change.timelineSwitch();
        return new Change(
                summary.former(),
                change.leader(),
                summary.since(),
                summary.kind(),
                summary.reason(),
                line == null
                        ? null
                        : new TimelineSwitch(
                                line.parent().value(), line.at().toString(), line.reason()),
                steps.stream().map(LeaderChangesEndpoint::step).toList());
    }

    private static Step step(JournalRecord record) {
        return new Step(
                record.at(),
                record.member(),
                record.rule(),
                record.decision(),
                record.because(),
                record.outcome());
    }
}
