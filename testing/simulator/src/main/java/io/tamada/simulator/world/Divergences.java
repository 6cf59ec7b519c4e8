package io.tamada.simulator.world;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.Divergence;
import io.tamada.pg.rewind.WalComparison;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compares two data directories as PostgreSQL and its tools do: only by timeline numbers and
/// history files.
final class Divergences {

    private Divergences() {}

    /// Why the source does not begin a stream; null if it does. A standby asks for the start of its
    /// segment, so the source does not notice that it is ahead within that segment.
    static @Nullable String refusal(
            DataDirectory standby, DataDirectory source, Streaming streaming) {
        int mine = standby.branch.timeline();
        int theirs = source.branch.timeline();
        if (theirs < mine) {
            return "its timeline " + theirs + " is behind " + mine;
        }
        Long end = endOf(mine, source);
        if (end == null) {
            return "its history does not contain timeline " + mine;
        }
        if (standby.lacksLogOf(source)) {
            return "the WAL from " + standby.position + " has been removed from the source";
        }
        if (standby.position > end && streaming.segmentStart(standby.position) >= end) {
            return theirs == mine
                    ? "its WAL ends before " + standby.position
                    : "it forked from timeline "
                            + mine
                            + " at "
                            + end
                            + ", before "
                            + standby.position;
        }
        return null;
    }

    /// Where a timeline ends in a server's history; null if the history does not contain it.
    static @Nullable Long endOf(int timeline, DataDirectory of) {
        List<Branch> lineage = of.branch.lineage();
        long end = of.position;
        for (Branch b : lineage) {
            if (b.timeline() == timeline) {
                return end;
            }
            end = b.forkAt();
        }
        return null;
    }

    /// Whether the two have the same WAL, as far as both have the standby's timeline.
    static boolean agree(DataDirectory standby, DataDirectory source) {
        long shared =
                Math.min(
                        standby.position,
                        Objects.requireNonNull(endOf(standby.branch.timeline(), source)));
        return source.contains(standby.branch, shared)
                || standby.contains(source.branch, source.position);
    }

    /// Gives the production verdict what the agent would read from both servers.
    ///
    /// @param replayed the replay position; null if the local server does not run as a standby
    static Divergence compare(DataDirectory local, @Nullable Lsn replayed, DataDirectory source) {
        WalComparison.Local end =
                replayed != null
                        ? new WalComparison.Local(
                                Timeline.of(local.branch.timeline()),
                                replayed,
                                true,
                                local.systemId.value())
                        : WalComparison.Local.of(local.control());
        if (end == null) {
            return new Divergence.Undecided("the local server is not ready to be compared");
        }
        WalComparison comparison =
                new WalComparison(
                        end,
                        Looks.history(local.branch),
                        new WalComparison.Source(
                                source.systemId.value(),
                                Timeline.of(source.branch.timeline()),
                                Lsn.of(source.position),
                                Looks.history(source.branch)));
        WalComparison.Start start = comparison.startToCompare();
        return comparison.verdict(
                start != null && start.to().isAfter(start.from()) && anotherBranch(local, source),
                comparison.needsEndOfWal() ? Lsn.of(local.position) : null,
                comparison.forks().stream()
                        .anyMatch(fork ->
                                fork.parent().value() == local.branch.timeline()
                                        && local.position > fork.at().value()));
    }

    /// Whether each wrote its own timeline with this number, so that the first WAL records differ.
    private static boolean anotherBranch(DataDirectory local, DataDirectory source) {
        Branch own = promotion(local.branch);
        return source.branch.lineage().stream()
                .anyMatch(b -> b.timeline() == own.timeline() && promotion(b) != own);
    }

    /// The branch with which this timeline began.
    private static Branch promotion(Branch branch) {
        Branch parent = branch.parent();
        return parent != null && parent.timeline() == branch.timeline()
                ? promotion(parent)
                : branch;
    }

    /// Whether two history files record the same timeline switches.
    static boolean sameHistory(Branch one, Branch other) {
        return switches(one).equals(switches(other));
    }

    private static List<List<Long>> switches(Branch branch) {
        return branch.lineage().stream()
                .map(b -> List.of((long) b.timeline(), b.forkAt()))
                .toList();
    }
}
