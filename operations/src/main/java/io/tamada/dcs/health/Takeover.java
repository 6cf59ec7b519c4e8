package io.tamada.dcs.health;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.journal.ChangeKind;
import io.tamada.operations.journal.OwnTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The failover that promoted the current leader.
///
/// @param formerSeen when the former leader was last seen to renew its lease; null unless that
///   lease ran out
/// @param outage for how long writes were stopped; null if that is unknown, or if they still are
/// @param commits a clause that says whether commits were lost
public record Takeover(
        String leader,
        String former,
        Instant at,
        @Nullable Instant formerSeen,
        @Nullable Duration outage,
        String commits) {

    /// Returns null unless the leader's journal shows a failover, or a leader that was shut down.
    static @Nullable Takeover of(HealthFacts facts) {
        MemberName leader = facts.servingLeader();
        OwnTerm term = leader == null ? OwnTerm.NONE : facts.report(leader).term();
        String former = term.formerLeader();
        Instant since = time(term.since());
        if (leader == null
                || facts.settings().isStandbyCluster()
                || since == null
                || former == null
                || !(term.kind() == ChangeKind.FAILOVER || term.kind() == ChangeKind.HANDOVER)) {
            return null;
        }
        // The journal records when the promotion began, and the timeline history when it completed.
        TimelineHistory history = facts.view().history();
        var last = history == null || history.isEmpty() ? null : history.last();
        Instant promoted =
                last != null && leader.value().equals(last.newLeader()) ? time(last.time()) : null;
        Instant at = promoted != null && promoted.isAfter(since) ? promoted : since;
        Instant seen = time(term.formerLeaderSeen());
        Duration outage =
                seen == null || Activity.blocksCommits(facts, former)
                        ? null
                        : Duration.between(seen, at);
        return new Takeover(
                leader.value(), former, at, seen, outage, commits(facts, leader, former));
    }

    /// Says whether commits were lost. A loss that a member has detected takes precedence over the
    /// conclusion of the election.
    private static String commits(HealthFacts facts, MemberName leader, String former) {
        for (MemberStatus member : facts.members()) {
            for (Alarm alarm : facts.alarms(member)) {
                if (alarm.code().equals("commits_lost")) {
                    return member.name() + " reports that " + alarm.message();
                }
            }
        }
        List<Lineage.Promotion> promotions =
                facts.report(leader).answer() instanceof PeerAnswer.Answered answer
                        ? answer.lineage().promotions()
                        : List.of();
        if (endedWithoutLoss(facts, promotions, 1)) {
            // Another missing member may have led before, and may have the only copy of a commit.
            List<String> others =
                    facts.missing().stream().filter(name -> !name.equals(former)).toList();
            return others.isEmpty()
                            || promotions.size() < 3
                            || endedWithoutLoss(facts, promotions, 2)
                    ? "no commits were lost"
                    : "this failover lost no commits; whether an earlier one did is unknown without "
                            + String.join(" and ", others);
        }
        MemberReport returned = facts.report(MemberName.of(former));
        if (!"streaming".equals(returned.replicationState())) {
            return "whether commits were lost is unknown until %s %s"
                    .formatted(
                            former, facts.missing().contains(former) ? "returns" : "has rejoined");
        }
        return returned.term().rejoined()
                ? former
                        + " has rejoined and found no lost commits, unless their saved WAL was deleted since"
                : "whether commits were lost is unknown, because %s has no record of them"
                        .formatted(former);
    }

    /// Whether the DCS records that an earlier timeline ended without the loss of commits.
    ///
    /// @param ago 1 for the timeline before the leader's, 2 for the one before that
    private static boolean endedWithoutLoss(
            HealthFacts facts, List<Lineage.Promotion> promotions, int ago) {
        int index = promotions.size() - 1 - ago;
        var lossless = facts.view().status().losslessEnds();
        return index >= 0 && lossless.containsKey(promotions.get(index).timeline());
    }

    private static @Nullable Instant time(@Nullable Object text) {
        return Timestamps.parse(String.valueOf(text)).orElse(null);
    }

    /// Describes the failover in whole sentences.
    ///
    /// @param missing whether the former leader has not returned
    String message(boolean missing, Function<Instant, String> clock) {
        String since = formerSeen == null ? "" : " since " + clock.apply(formerSeen);
        String tookOver =
                missing
                        ? "%s is missing%s. %s took over".formatted(former, since, leader)
                        : leader + " took over from " + former;
        String stopped =
                outage == null
                        ? ""
                        : "writes were stopped for %d s, and "
                                .formatted(outage.plusMillis(500).toSeconds());
        return "%s at %s; %s%s.".formatted(tookOver, clock.apply(at), stopped, commits);
    }
}
