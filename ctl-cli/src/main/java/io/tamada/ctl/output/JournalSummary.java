package io.tamada.ctl.output;

import io.tamada.ctl.command.WhyCommand.Told;
import io.tamada.ha.policy.Rule;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What people read journals for, in a few sentences: why did it fail over, why does nobody take
/// over. Pure.
public final class JournalSummary {

    private static final Set<String> COMES_TO_LEAD =
            labels(Rule.PROMOTE, Rule.BOOTSTRAP_LEAD, Rule.START_CRASHED_PRIMARY);

    private static final Set<String> GIVES_WAY =
            labels(
                    Rule.HAND_OVER,
                    Rule.HAND_OVER_STORAGE,
                    Rule.LEAVE_HANDS_OVER,
                    Rule.LEASE_GONE,
                    Rule.START_TOO_SLOW,
                    Rule.HUNG,
                    Rule.CANNOT_PROMOTE,
                    Rule.PRE_PROMOTE_FAILED,
                    Rule.DEMOTE_WITHOUT_WATCHDOG,
                    Rule.RELEASE_CRASHED,
                    Rule.RELEASE_CANNOT_START,
                    Rule.RELEASE_WITHOUT_DATA,
                    Rule.RELEASE_BROKEN_DATA,
                    Rule.RELEASE_STORAGE,
                    Rule.RELEASE_DOWN_IN_PAUSE,
                    Rule.FOREIGN_LEADER,
                    Rule.STOP_BEFORE_EDGE,
                    Rule.FENCE_AT_EDGE,
                    Rule.FENCE_WITHOUT_LEASE);

    private JournalSummary() {}

    private static Set<String> labels(Rule... rules) {
        return Stream.of(rules).map(Rule::label).collect(Collectors.toUnmodifiableSet());
    }

    /// @param leader who leads now; null when nobody does
    /// @param told what all members decided, oldest first
    /// @return nothing when the journals don't go back far enough
    public static List<String> of(@Nullable String leader, List<Told> told, ZoneId zone) {
        return leader == null ? nobodyLeads(told) : leads(leader, told, zone);
    }

    private static List<String> leads(String leader, List<Told> told, ZoneId zone) {
        int taken = last(told, told.size(), leader, COMES_TO_LEAD);
        if (taken < 0) {
            return List.of();
        }
        Told promotion = told.get(taken);
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s leads since %s: %s"
                        .formatted(
                                leader,
                                Moments.seconds(promotion.at(), zone),
                                promotion.decision()));
        if (promotion.rule().equals(Rule.PROMOTE.label())) {
            lines.add(whyThen(told, taken, zone));
            int race = last(told, taken, leader, labels(Rule.WIN_RACE));
            if (race >= 0) {
                told.get(race)
                        .because()
                        .forEach(reason -> lines.add("Why %s: %s".formatted(leader, reason)));
            }
        }
        return lines;
    }

    /// The last thing that made anybody give way since the promotion before.
    private static String whyThen(List<Told> told, int promotion, ZoneId zone) {
        int before = last(told, promotion, null, COMES_TO_LEAD);
        int gave = last(told, promotion, null, GIVES_WAY);
        if (gave <= before) {
            return "Why then: the leader before was heard of no more, and its lease ran out";
        }
        Told given = told.get(gave);
        return "Why then: %s gave way at %s: %s"
                .formatted(given.member(), Moments.seconds(given.at(), zone), given.decision());
    }

    private static List<String> nobodyLeads(List<Told> told) {
        Map<String, Told> newest = new LinkedHashMap<>();
        told.forEach(t -> newest.put(t.member(), t));
        List<String> lines = new ArrayList<>();
        lines.add("Nobody leads");
        newest.values()
                .forEach(t -> {
                    lines.add("%s: %s".formatted(t.member(), t.decision()));
                    t.because().forEach(reason -> lines.add("  " + reason));
                });
        return lines;
    }

    /// The newest before `end` that decided by one of the rules; -1 for none.
    ///
    /// @param member null for anybody
    private static int last(List<Told> told, int end, @Nullable String member, Set<String> rules) {
        for (int i = end - 1; i >= 0; i--) {
            Told t = told.get(i);
            if (rules.contains(t.rule()) && (member == null || member.equals(t.member()))) {
                return i;
            }
        }
        return -1;
    }
}
