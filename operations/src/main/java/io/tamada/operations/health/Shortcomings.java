package io.tamada.operations.health;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberName;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds why a candidate that would win the election could not serve the applications as the leader
/// does. A defect that the leader also has is ignored, because a failover would not cause it.
public final class Shortcomings {
    private Shortcomings() {}

    /// Returns a clause for each such candidate; empty if there is none.
    public static String of(HealthFacts facts, List<MemberName> candidates) {
        MemberReport leader = facts.leaderReport();
        return candidates.stream()
                .flatMap(candidate ->
                        Stream.ofNullable(worst(facts.report(candidate), leader))
                                .map(text -> candidate + " " + text))
                .collect(Collectors.joining(", and "));
    }

    private static @Nullable String worst(MemberReport own, MemberReport leader) {
        if (hasAlarmUnlikeLeader(own, leader, AlarmCode.LOCALE_MISSING)) {
            return "lacks a locale that the data needs";
        }
        if (Boolean.TRUE.equals(leader.observed().acceptsWrites())
                && Boolean.FALSE.equals(own.observed().acceptsWrites())) {
            return "would refuse writes";
        }
        return hasAlarmUnlikeLeader(own, leader, AlarmCode.COLLATION_DIFFERS)
                        || hasOtherLibc(own, leader)
                ? "may sort text differently than the indexes do"
                : null;
    }

    static boolean hasOtherLibc(MemberReport own, MemberReport leader) {
        String version = own.observed().libcVersion();
        String leaders = leader.observed().libcVersion();
        return version != null && leaders != null && !version.equals(leaders);
    }

    /// Whether the candidate has an alarm that the leader lacks. The messages are compared, because
    /// they name the locale and its version.
    private static boolean hasAlarmUnlikeLeader(
            MemberReport own, MemberReport leader, AlarmCode code) {
        List<String> shared = leader.alarms().stream().map(Alarm::message).toList();
        return own.alarms().stream()
                .anyMatch(alarm -> alarm.is(code) && !shared.contains(alarm.message()));
    }
}
