package io.tamada.client.internal.journal;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.policy.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Since when and why a member is the leader, or why there is none.
///
/// Records are selected by rule ID, because texts differ between versions. The one exception is the
/// note of an election's winner that the former leader has shut down.
///
/// @param since when the member became the leader; null if that is unknown or there is no leader
/// @param reason a short phrase; empty if there is no leader and the journals show no cause
/// @param decisions the decisions that led to this state, cause first
public record JournalSummary(
        @Nullable Instant since, String reason, List<JournalRecord> decisions) {

    /// The tolerance for comparing the timestamps of different hosts.
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    private static final String SHUT_DOWN = " was the leader and has shut down";

    private static final Set<Rule> LEADING =
            Set.of(
                    Rule.PROMOTE,
                    Rule.BOOTSTRAP_LEAD,
                    Rule.GO_ON_LEADING,
                    Rule.LEADS,
                    Rule.LEADS_BY_CONSENT,
                    Rule.LEADS_STANDBY_CLUSTER);
    private static final Set<Rule> FOLLOWING = Set.of(Rule.FOLLOWS, Rule.FOLLOWS_STANDBY_LEADER);
    private static final Set<Rule> ACQUIRING =
            Set.of(Rule.PROMOTE, Rule.BOOTSTRAP_LEAD, Rule.WIN_RACE);
    private static final Set<Rule> RETAKING = Set.of(Rule.RETAKE_LEASE, Rule.LEASE_REGAINED);

    /// The rules that end a switchover or failover without a new leader.
    private static final Set<Rule> ABANDONING = Set.of(Rule.CLEAR_REQUEST, Rule.GO_ON_LEADING);

    /// The rules by which a leader steps down, each with a phrase that takes the member name.
    private static final Map<String, String> STEP_DOWN = new HashMap<>();

    static {
        stepDown("switchover from %s", Rule.HAND_OVER);
        stepDown("the agent on %s was stopped", Rule.LEAVE_HANDS_OVER, Rule.LEAVE_STOPS);
        stepDown("storage failure on %s", Rule.HAND_OVER_STORAGE, Rule.RELEASE_STORAGE);
        stepDown(
                "%s lost the leader lease",
                Rule.LEASE_GONE, Rule.FENCE_WITHOUT_LEASE, Rule.FENCE_STALE_PRIMARY);
        stepDown("%s could not reach the DCS", Rule.STOP_BEFORE_EDGE, Rule.FENCE_AT_EDGE);
        stepDown("PostgreSQL on %s was unresponsive", Rule.HUNG);
        stepDown("PostgreSQL on %s was down", Rule.RELEASE_CRASHED, Rule.RELEASE_DOWN_IN_PAUSE);
        stepDown("PostgreSQL on %s did not start", Rule.RELEASE_CANNOT_START, Rule.START_TOO_SLOW);
        stepDown("the host of %s could not start PostgreSQL", Rule.RELEASE_HOST_FAULT);
        stepDown(
                "the promotion of %s failed",
                Rule.CANNOT_PROMOTE, Rule.PROMOTION_STALLED, Rule.PRE_PROMOTE_FAILED);
        stepDown("the watchdog on %s could not be activated", Rule.DEMOTE_WITHOUT_WATCHDOG);
        stepDown(
                "the data directory of %s was unusable",
                Rule.RELEASE_WITHOUT_DATA, Rule.RELEASE_BROKEN_DATA, Rule.FOREIGN_LEADER);
    }

    private static void stepDown(String phrase, Rule... rules) {
        for (Rule rule : rules) {
            STEP_DOWN.put(rule.label(), phrase);
        }
    }

    public static JournalSummary of(ClusterJournal journal) {
        MemberName leader = journal.view().leaderName();
        JournalSummary summary = of(leader == null ? null : leader.value(), journal.records());
        return leader == null || summary.since() != null
                ? summary
                : new JournalSummary(
                        promotionTime(journal.view().view().history(), leader),
                        summary.reason(),
                        summary.decisions());
    }

    /// Returns the decision that ended the latest switchover or failover without a new leader; null
    /// if there was none since the current leader took over.
    ///
    /// @param records of all members, oldest first
    public static @Nullable JournalRecord abandoned(List<JournalRecord> records) {
        int ended = last(records, r -> r.isAnyOf(ABANDONING));
        if (ended < 0) {
            return null;
        }
        // A leader that had stepped down for the request may be elected again.
        String member = records.get(ended).member();
        int leader = last(records.subList(0, ended), r -> r.isAnyOf(LEADING));
        String before = leader < 0 ? member : records.get(leader).member();
        boolean superseded =
                records.subList(ended, records.size()).stream()
                        .anyMatch(r -> r.isAnyOf(LEADING) && !r.member().equals(before));
        return superseded ? null : records.get(ended);
    }

    /// Patroni members have no journal, and a journal may not reach back to the promotion.
    private static @Nullable Instant promotionTime(
            @Nullable TimelineHistory history, MemberName leader) {
        if (history == null || history.switches().isEmpty()) {
            return null;
        }
        TimelineHistory.Switch last = history.switches().getLast();
        return leader.value().equals(last.newLeader())
                ? Timestamps.parse(Objects.toString(last.time(), "")).orElse(null)
                : null;
    }

    /// @param records of all members, oldest first
    static JournalSummary of(@Nullable String leader, List<JournalRecord> records) {
        if (leader == null) {
            JournalRecord cause = stepDownAfter(lastTerm(records, Instant.MAX));
            return cause == null
                    ? new JournalSummary(null, "", List.of())
                    : new JournalSummary(null, phrase(cause), List.of(cause));
        }
        List<JournalRecord> own = records.stream().filter(r -> r.member().equals(leader)).toList();
        List<JournalRecord> term =
                own.subList(last(own, r -> r.isAnyOf(FOLLOWING)) + 1, own.size());
        int acquired = last(term, r -> r.isAnyOf(ACQUIRING));
        if (acquired < 0) {
            return term.stream()
                    .filter(r -> r.isAnyOf(RETAKING))
                    .findFirst()
                    .map(r ->
                            new JournalSummary(
                                    r.at(),
                                    "acquired the leader key without a promotion",
                                    List.of(r)))
                    .orElse(
                            new JournalSummary(
                                    null,
                                    "the reason is not in the available journals",
                                    List.of()));
        }
        JournalRecord start = term.get(acquired);
        return start.is(Rule.BOOTSTRAP_LEAD)
                ? new JournalSummary(start.at(), "bootstrapped the cluster", List.of(start))
                : elected(records, term, acquired);
    }

    /// Explains a promotion, or the election of a standby leader.
    ///
    /// @param term the leader's records since it last followed another member
    /// @param acquired the index of the promotion or election in `term`
    private static JournalSummary elected(
            List<JournalRecord> records, List<JournalRecord> term, int acquired) {
        JournalRecord start = term.get(acquired);
        List<JournalRecord> decisions = new ArrayList<>(List.of(start));
        if (start.is(Rule.PROMOTE)) {
            // Repeated attempts to promote belong to the same election.
            int before =
                    last(
                            term.subList(0, acquired),
                            r ->
                                    r.is(Rule.WIN_RACE)
                                            || (r.isAnyOf(LEADING) && !r.is(Rule.PROMOTE)));
            if (before >= 0 && term.get(before).is(Rule.WIN_RACE)) {
                decisions.addFirst(term.get(before));
            }
        }
        JournalRecord first = decisions.getFirst();
        Instant until = first.at().plus(CLOCK_SKEW);
        List<JournalRecord> earlier =
                records.stream()
                        .filter(r ->
                                r.member().equals(first.member())
                                        ? r.at().isBefore(first.at())
                                        : r.at().isBefore(until))
                        .toList();
        List<JournalRecord> previous = lastTerm(earlier, first.at().minus(CLOCK_SKEW));
        JournalRecord cause = stepDownAfter(previous);
        String reason;
        if (cause != null) {
            decisions.addFirst(cause);
            reason =
                    cause.is(Rule.HAND_OVER) && cause.member().equals(start.member())
                            ? "resumed as the leader after an abandoned switchover"
                            : phrase(cause);
        } else if (term.subList(acquired, term.size()).stream()
                .anyMatch(r -> r.is(Rule.CLEAR_WON_REQUEST))) {
            reason = "requested switchover or failover";
        } else if (previous.isEmpty()) {
            reason = withoutPreviousJournal(first);
        } else if (!previous.getFirst().member().equals(start.member())) {
            reason =
                    "failover after the leader lease of %s expired"
                            .formatted(previous.getFirst().member());
        } else if (previous.getFirst().is(Rule.LEADS_STANDBY_CLUSTER) && start.is(Rule.PROMOTE)) {
            reason = "promotion of the standby cluster";
        } else {
            reason = "resumed as the leader after a restart";
        }
        return new JournalSummary(start.at(), reason, List.copyOf(decisions));
    }

    private static String withoutPreviousJournal(JournalRecord election) {
        return election.because().stream()
                .filter(line -> line.endsWith(SHUT_DOWN))
                .map(line -> line.replace(SHUT_DOWN, " was shut down"))
                .findFirst()
                .orElse("elected; the journal of the previous leader is not available");
    }

    /// The records of the most recent leader, starting with its last decision as the leader.
    ///
    /// The result is empty if that member followed another leader before `followedBefore`. The
    /// other leader is then the most recent one, and its journal is not available.
    private static List<JournalRecord> lastTerm(
            List<JournalRecord> records, Instant followedBefore) {
        int led = last(records, r -> r.isAnyOf(LEADING));
        if (led < 0) {
            return List.of();
        }
        String member = records.get(led).member();
        List<JournalRecord> rest =
                records.subList(led, records.size()).stream()
                        .filter(r -> r.member().equals(member))
                        .toList();
        return rest.stream().anyMatch(r -> r.isAnyOf(FOLLOWING) && r.at().isBefore(followedBefore))
                ? List.of()
                : rest;
    }

    /// The first step-down is the cause; later ones are its consequences.
    private static @Nullable JournalRecord stepDownAfter(List<JournalRecord> term) {
        return term.stream().filter(r -> STEP_DOWN.containsKey(r.rule())).findFirst().orElse(null);
    }

    private static String phrase(JournalRecord stepDown) {
        return STEP_DOWN.getOrDefault(stepDown.rule(), "%s").replace("%s", stepDown.member());
    }

    /// The index of the last match; -1 if there is none.
    private static int last(List<JournalRecord> records, Predicate<JournalRecord> wanted) {
        int index = records.size() - 1;
        while (index >= 0 && !wanted.test(records.get(index))) {
            index--;
        }
        return index;
    }
}
