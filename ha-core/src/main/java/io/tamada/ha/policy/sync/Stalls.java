package io.tamada.ha.policy.sync;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.sync.SyncCandidates.Row;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the synchronous standbys that keep commits waiting while another standby has their WAL.
///
/// Any progress restarts the timeout, and the other standby must have reached the primary's
/// position. A standby that is only slow, or no slower than the others, is therefore not replaced.
///
/// @param waits the synchronous standbys for which the timeout runs
/// @param replaced the standbys that come last; `sinceNanos` is when each was last seen behind
public record Stalls(Map<MemberName, Stall> waits, Map<MemberName, Stall> replaced) {
    static final Stalls NONE = new Stalls(Map.of(), Map.of());

    /// How long a replaced standby must have caught up before its priority or site brings it back.
    private static final Duration HOLD_DOWN = Duration.ofSeconds(30);

    /// @param acknowledged the position at which the standby has stopped
    /// @param needed the primary's position when the wait began
    public record Stall(Lsn acknowledged, Lsn needed, long sinceNanos) {}

    /// The groups in which standbys are chosen, first to last.
    enum Standing {
        SOUND,
        RECOVERING,
        STALLED
    }

    Standing standing(Row row) {
        Stall stall = replaced.get(row.name());
        return stall == null
                ? Standing.SOUND
                : row.position().isBefore(stall.needed) ? Standing.STALLED : Standing.RECOVERING;
    }

    /// Puts the replaced standbys last. One that has caught up is not held down in favor of members
    /// that may not be promoted.
    List<Row> ordered(List<Row> rows) {
        boolean holdDown =
                rows.stream().anyMatch(row -> standing(row) == Standing.SOUND && row.mayLead());
        return rows.stream()
                .sorted(
                        Comparator.comparing((Row row) -> standing(row) == Standing.STALLED)
                                .thenComparing(
                                        row -> holdDown && standing(row) == Standing.RECOVERING))
                .toList();
    }

    /// Returns the state after this observation.
    ///
    /// @param rows the eligible standbys
    Stalls seeing(DecisionContext d, Lsn primary, List<Row> rows) {
        Duration timeout = d.seen.settings().synchronousStandbyTimeout();
        if (timeout.isZero()) {
            return NONE;
        }
        long now = d.seen.now();
        Map<MemberName, Stall> waiting = new HashMap<>();
        Map<MemberName, Stall> last = new HashMap<>(replaced);
        last.values()
                .removeIf(stall ->
                        d.hasElapsed(stall.sinceNanos, HOLD_DOWN)
                                || primary.isBefore(stall.needed));
        for (Row row : rows) {
            if (standing(row) == Standing.STALLED) {
                last.computeIfPresent(
                        row.name(), (_, stall) -> new Stall(row.position(), stall.needed, now));
            } else if (row.isSynchronous()) {
                last.remove(row.name());
            }
        }
        // During a replacement commits wait for both standbys, and either may be the one that
        // stays.
        boolean replacing =
                rows.stream().filter(row -> row.syncState().equals("sync")).count()
                        > d.seen.settings().replication().wanted();
        List<Row> spares = rows.stream().filter(row -> replacing || !row.isSynchronous()).toList();
        for (Row row : rows) {
            if (!row.isSynchronous()
                    || !(replacing ? standing(row) != Standing.STALLED : d.seen.commitsWait())
                    || spares.stream()
                            .noneMatch(spare -> spare.position().isAfter(row.position()))) {
                continue;
            }
            Stall before = waits.get(row.name());
            Stall stall =
                    before != null && before.acknowledged.equals(row.position())
                            ? before
                            : new Stall(row.position(), primary, now);
            waiting.put(row.name(), stall);
            if (d.hasElapsed(stall.sinceNanos, timeout)
                    && spares.stream()
                            .anyMatch(spare -> !spare.position().isBefore(stall.needed))) {
                d.warn(
                        "commits wait for %s, which has acknowledged nothing within synchronous_standby_timeout: another standby takes its place"
                                .formatted(row.name()));
                Stream.concat(Stream.of(row), spares.stream())
                        .filter(behind -> behind.position().isBefore(stall.needed))
                        .forEach(behind ->
                                last.put(
                                        behind.name(),
                                        new Stall(behind.position(), stall.needed, now)));
            }
        }
        return new Stalls(Map.copyOf(waiting), Map.copyOf(last));
    }
}
