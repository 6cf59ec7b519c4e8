package io.tamada.operations.journal;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.policy.ElectionJournalKeys;
import io.tamada.ha.policy.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Since when and why a member is the leader, or why there is none.
///
/// Only rule IDs and codes are read, because texts differ between versions.
///
/// @param since when the member became the leader; null if that is unknown or there is no leader
/// @param former the leader before it; null if that is unknown
/// @param reason a short phrase; empty if there is no leader and the journals show no cause
/// @param decisions the decisions that led to this state, cause first
public record JournalSummary(
        @Nullable Instant since,
        @Nullable String former,
        ChangeKind kind,
        String reason,
        List<JournalRecord> decisions) {

    /// The tolerance for comparing the timestamps of different hosts.
    static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    private static final String NOT_RECORDED = "the reason is not in the available journals";

    static final Set<Rule> LEADING =
            Set.of(
                    Rule.PROMOTE,
                    Rule.BOOTSTRAP_LEAD,
                    Rule.GO_ON_LEADING,
                    Rule.LEADS,
                    Rule.LEADS_BY_CONSENT,
                    Rule.LEADS_STANDBY_CLUSTER);
    static final Set<Rule> FOLLOWING = Set.of(Rule.FOLLOWS, Rule.FOLLOWS_STANDBY_LEADER);
    static final Set<Rule> ACQUIRING = Set.of(Rule.PROMOTE, Rule.BOOTSTRAP_LEAD, Rule.WIN_RACE);
    private static final Set<Rule> RETAKING = Set.of(Rule.RETAKE_LEASE, Rule.LEASE_REGAINED);

    /// The rules that end a switchover or failover without a new leader.
    private static final Set<Rule> ABANDONING = Set.of(Rule.CLEAR_REQUEST, Rule.GO_ON_LEADING);

    /// A change that no available journal explains.
    static JournalSummary unexplained(@Nullable Instant since, @Nullable String former) {
        return new JournalSummary(since, former, ChangeKind.UNKNOWN, NOT_RECORDED, List.of());
    }

    /// @param records of all members, oldest first
    public static JournalSummary of(ClusterView view, List<JournalRecord> records) {
        MemberName leader = view.leaderName();
        JournalSummary summary = of(leader == null ? null : leader.value(), records);
        return leader == null || summary.since() != null
                ? summary
                : new JournalSummary(
                        promotionTime(view.history(), leader),
                        summary.former(),
                        summary.kind(),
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

    /// Returns the time of the leader's promotion from the timeline history; null if it is not
    /// there. Patroni members have no journal, and a journal may not reach back that far.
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
            StepDown cause = StepDown.in(lastTerm(records, Instant.MAX));
            return cause == null
                    ? new JournalSummary(null, null, ChangeKind.UNKNOWN, "", List.of())
                    : cause.summary(null);
        }
        List<JournalRecord> own = records.stream().filter(r -> r.member().equals(leader)).toList();
        List<JournalRecord> term =
                own.subList(last(own, r -> r.isAnyOf(FOLLOWING)) + 1, own.size());
        int acquired = last(term, r -> r.isAnyOf(ACQUIRING));
        if (acquired < 0) {
            String retaken = "acquired the leader key without a promotion";
            return term.stream()
                    .filter(r -> r.isAnyOf(RETAKING))
                    .findFirst()
                    .map(r ->
                            new JournalSummary(
                                    r.at(), null, ChangeKind.UNKNOWN, retaken, List.of(r)))
                    .orElse(unexplained(null, null));
        }
        JournalRecord start = term.get(acquired);
        return start.is(Rule.BOOTSTRAP_LEAD)
                ? new JournalSummary(
                        start.at(),
                        null,
                        ChangeKind.PROMOTION,
                        "bootstrapped the cluster",
                        List.of(start))
                : elected(records, term, acquired, null);
    }

    /// Explains a promotion, or the election of a standby leader.
    ///
    /// @param term the leader's records since it last followed another member
    /// @param acquired the index of the promotion or election in `term`
    /// @param presumed the former leader, unless the journals name another; null if there is none
    static JournalSummary elected(
            List<JournalRecord> records,
            List<JournalRecord> term,
            int acquired,
            @Nullable String presumed) {
        JournalRecord start = term.get(acquired);
        JournalRecord election = election(term, acquired);
        List<JournalRecord> decisions =
                new ArrayList<>(Stream.of(election, start).distinct().toList());
        String named = election.facts().getOrDefault(ElectionJournalKeys.FORMER_LEADER, presumed);
        List<JournalRecord> previous = previousTerm(records, election, named);
        String former = previous.isEmpty() ? named : previous.getFirst().member();
        boolean again = start.member().equals(former);
        StepDown stepDown = StepDown.in(previous);

        Cause cause;
        if (stepDown != null) {
            decisions.addFirst(stepDown.decision());
            cause =
                    new Cause(
                            again ? ChangeKind.RESTART : stepDown.kind(),
                            again && stepDown.kind() == ChangeKind.SWITCHOVER
                                    ? "resumed as the leader after an abandoned switchover"
                                    : stepDown.phrase());
        } else if (again) {
            cause =
                    !previous.isEmpty()
                                    && previous.getFirst().is(Rule.LEADS_STANDBY_CLUSTER)
                                    && start.is(Rule.PROMOTE)
                            ? new Cause(ChangeKind.PROMOTION, "promotion of the standby cluster")
                            : new Cause(
                                    ChangeKind.RESTART, "resumed as the leader after a restart");
        } else {
            cause =
                    causeFromWinnersJournal(
                            election,
                            term.subList(acquired, term.size()),
                            former,
                            !previous.isEmpty());
        }
        return new JournalSummary(
                start.at(), former, cause.kind(), cause.phrase(), List.copyOf(decisions));
    }

    private record Cause(ChangeKind kind, String phrase) {}

    /// Returns the election that led to a promotion, or else the record itself. Repeated attempts
    /// to promote belong to the same election.
    private static JournalRecord election(List<JournalRecord> term, int acquired) {
        JournalRecord start = term.get(acquired);
        int before =
                last(
                        term.subList(0, acquired),
                        r -> r.is(Rule.WIN_RACE) || (r.isAnyOf(LEADING) && !r.is(Rule.PROMOTE)));
        return start.is(Rule.PROMOTE) && before >= 0 && term.get(before).is(Rule.WIN_RACE)
                ? term.get(before)
                : start;
    }

    /// Returns the last records of the leader before an election; empty if that leader's journal is
    /// not available. A step-down of a still earlier leader must not be attributed to it.
    private static List<JournalRecord> previousTerm(
            List<JournalRecord> records, JournalRecord election, @Nullable String named) {
        Instant until = election.at().plus(CLOCK_SKEW);
        Predicate<JournalRecord> own = r -> r.member().equals(election.member());
        List<JournalRecord> earlier =
                records.stream()
                        .filter(r -> r.at().isBefore(own.test(r) ? election.at() : until))
                        .toList();
        if (named != null && earlier.stream().noneMatch(r -> r.member().equals(named))) {
            return List.of();
        }
        // `earlier` extends past the election by the clock tolerance, and may include the next
        // leader. Use only records from before the election.
        int led = last(earlier, r -> r.isAnyOf(LEADING) && r.at().isBefore(election.at()));
        String former = led < 0 ? named : earlier.get(led).member();
        return lastTermOf(former, earlier, election.at(), election.at().minus(CLOCK_SKEW));
    }

    /// Like [#lastTerm], for the term of one member that began before `next`. A later term of that
    /// member is excluded, even if it began within the clock tolerance.
    static List<JournalRecord> lastTermOf(
            @Nullable String member,
            List<JournalRecord> records,
            Instant next,
            Instant followedBefore) {
        List<JournalRecord> own =
                records.stream()
                        .filter(r -> r.member().equals(member))
                        .takeWhile(r -> r.at().isBefore(next) || !r.isAnyOf(ACQUIRING))
                        .toList();
        return lastTerm(own, followedBefore);
    }

    /// Explains an election without a step-down of the former leader.
    ///
    /// @param term the winner's records from its promotion on
    /// @param hasJournal whether the former leader's journal is available
    private static Cause causeFromWinnersJournal(
            JournalRecord election,
            List<JournalRecord> term,
            @Nullable String former,
            boolean hasJournal) {
        String name = Objects.requireNonNullElse(former, "the previous leader");
        String unavailable = "the journal of the previous leader is not available";
        switch (election.facts().getOrDefault(ElectionJournalKeys.CAUSE, "")) {
            case ElectionJournalKeys.SWITCHOVER -> {
                return new Cause(ChangeKind.SWITCHOVER, "switchover from " + name);
            }
            case ElectionJournalKeys.MANUAL_FAILOVER -> {
                return new Cause(ChangeKind.FAILOVER, "requested failover");
            }
            case ElectionJournalKeys.SHUTDOWN -> {
                return new Cause(ChangeKind.HANDOVER, name + " was shut down");
            }
            default -> {}
        }
        boolean coded = !election.facts().isEmpty();
        if (!coded && term.stream().anyMatch(r -> r.is(Rule.CLEAR_WON_REQUEST))) {
            return new Cause(ChangeKind.UNKNOWN, "requested switchover or failover");
        }
        if (hasJournal) {
            return new Cause(
                    ChangeKind.FAILOVER,
                    "failover after the leader lease of %s expired".formatted(name));
        }
        return coded
                ? new Cause(
                        ChangeKind.FAILOVER, "failover from %s; %s".formatted(name, unavailable))
                : new Cause(ChangeKind.UNKNOWN, "elected; " + unavailable);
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

    /// The index of the last match; -1 if there is none.
    static <T> int last(List<T> records, Predicate<T> wanted) {
        int index = records.size() - 1;
        while (index >= 0 && !wanted.test(records.get(index))) {
            index--;
        }
        return index;
    }
}
