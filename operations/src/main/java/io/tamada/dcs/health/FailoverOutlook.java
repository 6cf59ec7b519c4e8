package io.tamada.dcs.health;

import io.tamada.ha.health.Objection;
import io.tamada.operations.protocol.VerdictDocument;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What would happen if the leader failed now, provided that an external DCS outlives it.
///
/// @param candidates the members that could be promoted, best first; empty if a failover would fail
/// @param mayLoseCommits whether the new leader could lack commits that clients saw acknowledged;
///   also if that is unknown
/// @param obstacle why a failover would fail; empty if it would succeed
/// @param objections for each member other than the leader, why it could not be promoted
/// @param slotsAhead the logical slots whose consumers could be ahead of the new leader, and would
///   then skip its first changes without an error; also if that is unknown
/// @param slotsMissing the permanent logical slots of which a candidate has no verified copy
/// @param doubt why it is unknown whether the new leader would have all commits, or whether the
///   obstacle is real; empty if it is known
/// @param shortcomings why a candidate could not serve the applications as the leader does; empty
///   if all could
public record FailoverOutlook(
        List<String> candidates,
        boolean mayLoseCommits,
        String obstacle,
        Map<String, List<Objection>> objections,
        List<String> slotsAhead,
        List<String> slotsMissing,
        String doubt,
        String shortcomings) {

    static final String NOT_REHEARSED =
            "the members have not yet checked that they can reach each other";

    static final String NOT_CHECKED = "this client does not trust a standby's certificate";

    public FailoverOutlook {
        candidates = List.copyOf(candidates);
        slotsAhead = List.copyOf(slotsAhead);
        slotsMissing = List.copyOf(slotsMissing);
        objections = Collections.unmodifiableMap(new TreeMap<>(objections));
    }

    /// Whether an automatic failover would succeed.
    public boolean isPossible() {
        return !candidates.isEmpty();
    }

    /// Returns the member that would be promoted; null if a failover would fail. Among equals, the
    /// first to take the leader key wins.
    public @Nullable String candidate() {
        return isPossible() ? candidates.getFirst() : null;
    }

    public boolean awaitsRehearsal() {
        return obstacle.equals(NOT_REHEARSED);
    }

    /// False if the outlook is unknown, because this client does not trust a standby's certificate
    /// and could not query it.
    public boolean isChecked() {
        return !obstacle.equals(NOT_CHECKED);
    }

    /// Returns the outlook as one sentence, without a full stop.
    public String sentence() {
        if (!isChecked()) {
            return "A failover was not checked: " + obstacle;
        }
        if (!isPossible()) {
            boolean unsure = awaitsRehearsal() || !doubt.isEmpty();
            return (unsure ? "A failover may fail: " : "A failover would fail: ") + obstacle;
        }
        List<String> others = candidates.subList(1, candidates.size());
        String loss =
                mayLoseCommits ? " and could lose the latest commits" : " and lose no commits";
        return "A failover would promote %s%s%s%s%s%s"
                .formatted(
                        candidates.getFirst(),
                        others.isEmpty() ? "" : " (or " + String.join(", ", others) + ")",
                        doubt.isEmpty()
                                ? loss
                                : "; whether it would keep all commits is unknown: " + doubt,
                        shortcomings.isEmpty() ? "" : "; but " + shortcomings,
                        slotsMissing.isEmpty()
                                ? ""
                                : "; it could lose the logical slots %s, because a candidate has no verified copy of them"
                                        .formatted(slotsMissing),
                        slotsAhead.isEmpty()
                                ? ""
                                : "; the consumers of the logical slots %s could skip changes without an error"
                                        .formatted(slotsAhead));
    }

    VerdictDocument.Failover document() {
        Map<String, List<VerdictDocument.Objection>> against = new LinkedHashMap<>();
        objections.forEach((name, all) ->
                against.put(name, all.stream().map(FailoverOutlook::document).toList()));
        return new VerdictDocument.Failover(
                isPossible(),
                candidate(),
                candidates,
                mayLoseCommits,
                slotsAhead,
                slotsMissing,
                sentence(),
                against);
    }

    private static VerdictDocument.Objection document(Objection objection) {
        return new VerdictDocument.Objection(objection.reason().code(), objection.sentence());
    }
}
