package io.tamada.simulator.world;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.port.Divergence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares two data directories as PostgreSQL and its tools do: only by timeline numbers and
/// history files.
final class Divergences {

    private Divergences() {}

    /// Why the standby cannot stream from the source; null if it can.
    static @Nullable String refusal(DataDirectory standby, DataDirectory source) {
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
        if (standby.position > end) {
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
    private static @Nullable Long endOf(int timeline, DataDirectory of) {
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

    /// The divergence check that precedes a rewind.
    static Divergence compare(DataDirectory local, DataDirectory source) {
        int mine = local.branch.timeline();
        int theirs = source.branch.timeline();
        if (mine > theirs) {
            return new Divergence.Diverged(
                    "local timeline " + mine + " is newer than the source's " + theirs);
        }
        if (anotherBranch(local, source)) {
            return new Divergence.Diverged(
                    "timeline " + mine + " is a different branch on the source", false);
        }
        if (mine == theirs) {
            return sameHistory(local.branch, source.branch)
                    ? new Divergence.None()
                    : new Divergence.Diverged(
                            "timeline " + mine + " starts at a different position on the source",
                            false);
        }
        Long end = endOf(mine, source);
        if (end == null) {
            return new Divergence.Diverged(
                    "the source's history does not contain timeline " + mine);
        }
        return local.position > end
                ? new Divergence.Diverged(
                        "timeline "
                                + mine
                                + " ended at "
                                + end
                                + ", but the local position is "
                                + local.position)
                : new Divergence.None();
    }

    /// Whether each wrote its own timeline with this number, so that the first WAL records differ.
    private static boolean anotherBranch(DataDirectory local, DataDirectory source) {
        if (local.position <= local.branch.forkAt()) {
            return false;
        }
        return source.branch.lineage().stream()
                .anyMatch(b -> b.timeline() == local.branch.timeline() && b != local.branch);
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

    /// Whether the local server is in a state that allows the comparison.
    static boolean isComparable(DataDirectory local, boolean running) {
        return running
                || local.state == ControlData.State.SHUT_DOWN
                || local.state == ControlData.State.SHUT_DOWN_IN_RECOVERY
                || local.state == ControlData.State.IN_ARCHIVE_RECOVERY;
    }
}
