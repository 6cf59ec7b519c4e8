package io.tamada.ha.policy.state;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the synchronous standbys that keep commits waiting although another standby has already
/// received the WAL of those commits.
///
/// Any progress of a standby restarts its `synchronous_standby_timeout`, and the other standby must
/// have reached the primary's position. A standby that is only slow, or no slower than the others,
/// is therefore not replaced.
///
/// @param waits the synchronous standbys whose timeout is running
/// @param replaced the standbys that have stalled and are now chosen last; `sinceNanos` is when
///   each was last seen behind
public record Stalls(Map<MemberName, Stall> waits, Map<MemberName, Stall> replaced) {
    static final Stalls NONE = new Stalls(Map.of(), Map.of());

    /// How long a replaced standby must stay caught up before its priority or site can make it
    /// synchronous again.
    private static final Duration HOLD_DOWN = Duration.ofSeconds(30);

    /// A standby whose acknowledged position has stopped moving.
    ///
    /// @param acknowledged the position at which the standby has stopped
    /// @param needed the primary's position when the wait began
    public record Stall(Lsn acknowledged, Lsn needed, long sinceNanos) {}

    /// @param givenUp the standbys whose timeout has expired, and that are replaced by another
    public record Update(Stalls next, List<MemberName> givenUp) {}

    /// Whether a standby has not stalled, has caught up after a stall, or is still stalled.
    /// Synchronous standbys are chosen in this order.
    public enum Standing {
        SOUND,
        RECOVERING,
        STALLED
    }

    public Standing standing(StandbyRow row) {
        Stall stall = replaced.get(row.name());
        return stall == null
                ? Standing.SOUND
                : row.position().isBefore(stall.needed) ? Standing.STALLED : Standing.RECOVERING;
    }

    /// Sorts the replaced standbys last. A replaced standby that has caught up keeps its place if
    /// none of the healthy standbys may be promoted.
    public List<StandbyRow> ordered(List<StandbyRow> rows) {
        boolean holdDown =
                rows.stream().anyMatch(row -> standing(row) == Standing.SOUND && row.mayLead());
        return rows.stream()
                .sorted(
                        Comparator.comparing((StandbyRow row) -> standing(row) == Standing.STALLED)
                                .thenComparing(
                                        row -> holdDown && standing(row) == Standing.RECOVERING))
                .toList();
    }

    /// Returns the state after this observation.
    ///
    /// @param rows the eligible standbys
    public Update afterObservation(Observed seen, Lsn primary, List<StandbyRow> rows) {
        Duration timeout = seen.settings().synchronousStandbyTimeout();
        if (timeout.isZero()) {
            return new Update(NONE, List.of());
        }
        long now = seen.now();
        List<MemberName> givenUp = new ArrayList<>();
        Map<MemberName, Stall> waiting = new HashMap<>();
        Map<MemberName, Stall> stillReplaced = new HashMap<>(replaced);
        stillReplaced
                .values()
                .removeIf(stall ->
                        seen.hasElapsed(stall.sinceNanos, HOLD_DOWN)
                                || primary.isBefore(stall.needed));
        for (StandbyRow row : rows) {
            if (standing(row) == Standing.STALLED) {
                stillReplaced.computeIfPresent(
                        row.name(), (_, stall) -> new Stall(row.position(), stall.needed, now));
            } else if (row.isSynchronous()) {
                stillReplaced.remove(row.name());
            }
        }
        // During a replacement commits wait for both standbys, and either may be the one that
        // stays.
        boolean replacing =
                rows.stream().filter(row -> row.syncState().equals("sync")).count()
                        > seen.settings().replication().wanted();
        List<StandbyRow> spares =
                rows.stream().filter(row -> replacing || !row.isSynchronous()).toList();
        for (StandbyRow row : rows) {
            if (!row.isSynchronous()
                    || !(replacing ? standing(row) != Standing.STALLED : seen.commitsWait())
                    || spares.stream()
                            .noneMatch(spare -> spare.position().isAfter(row.position()))) {
                continue;
            }
            Stall before = waits.get(row.name());
            // A probe reads the primary's position before those of the standbys, so that position
            // may not include the waiting commit.
            Stall stall =
                    before != null
                                    && before.acknowledged.equals(row.position())
                                    && before.needed.isAfter(row.position())
                            ? before
                            : new Stall(row.position(), primary, now);
            waiting.put(row.name(), stall);
            if (seen.hasElapsed(stall.sinceNanos, timeout)
                    && spares.stream()
                            .anyMatch(spare -> !spare.position().isBefore(stall.needed))) {
                givenUp.add(row.name());
                Stream.concat(Stream.of(row), spares.stream())
                        .filter(behind -> behind.position().isBefore(stall.needed))
                        .forEach(behind ->
                                stillReplaced.put(
                                        behind.name(),
                                        new Stall(behind.position(), stall.needed, now)));
            }
        }
        return new Update(new Stalls(Map.copyOf(waiting), Map.copyOf(stillReplaced)), givenUp);
    }
}
