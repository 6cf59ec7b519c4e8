package io.tamada.pg.rewind;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.port.Divergence;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides whether the local WAL is a prefix of a primary's history, from what was read on both.
public record WalComparison(Local local, @Nullable TimelineHistory ours, Source source) {

    public WalComparison {
        ours = ours == null ? null : ours.effective();
    }

    /// The end of the local WAL.
    ///
    /// @param inRecovery whether the data is a standby's; a primary's WAL ends with the shutdown
    ///   checkpoint that starts at `position`
    public record Local(
            Timeline timeline, Lsn position, boolean inRecovery, @Nullable String systemId) {

        /// Returns null if the control file does not show where the WAL ends.
        public static @Nullable Local of(ControlData control) {
            String id = control.systemId().value();
            Local checkpoint = new Local(control.timeline(), control.checkpoint(), false, id);
            return switch (control.state()) {
                case SHUT_DOWN -> checkpoint;
                case SHUT_DOWN_IN_RECOVERY, IN_ARCHIVE_RECOVERY ->
                        control.minRecoveryEnd() != null && control.minRecoveryTimeline() != null
                                ? new Local(
                                        control.minRecoveryTimeline(),
                                        control.minRecoveryEnd(),
                                        true,
                                        id)
                                : checkpoint;
                case STARTING_UP, SHUTTING_DOWN, IN_CRASH_RECOVERY, IN_PRODUCTION, UNKNOWN -> null;
            };
        }
    }

    public record Source(
            String systemId, Timeline timeline, Lsn position, TimelineHistory history) {

        public Source {
            history = history.effective();
        }
    }

    /// The first WAL of the local timeline, which both servers have written.
    public record Start(Lsn from, Lsn to) {}

    /// Returns the range of WAL that must be compared byte by byte for [#verdict]; null if none.
    /// Two timelines can have the same number and start position, and differ only in their first
    /// record.
    public @Nullable Start startToCompare() {
        Lsn end = source.timeline.equals(local.timeline) ? source.position : fork();
        return ours == null || ours.isEmpty() || end == null || verdictFromHistory() != null
                ? null
                : new Start(ours.last().at(), end.isBefore(local.position) ? end : local.position);
    }

    /// Whether [#verdict] needs to know where the local shutdown checkpoint ends.
    public boolean needsEndOfWal() {
        Lsn fork = fork();
        return !local.inRecovery
                && fork != null
                && local.position.isBefore(fork)
                && verdictFromHistory() == null;
    }

    /// Returns the points past which a standby must have no WAL. Neither its replay position nor
    /// its control file shows the WAL that it has yet to replay.
    public List<TimelineHistory.Switch> forks() {
        return source.history.switches().stream()
                .filter(end -> local.inRecovery && !end.parent().isBefore(local.timeline))
                .toList();
    }

    /// @param startDiffers whether the bytes of [#startToCompare] differ
    /// @param endOfWal the end of the local WAL; null if it is unknown or not needed
    /// @param mayHaveUnreplayedDivergence whether a standby may have WAL that the source lacks,
    ///   such as past one of [#forks]
    public Divergence verdict(
            boolean startDiffers, @Nullable Lsn endOfWal, boolean mayHaveUnreplayedDivergence) {
        Divergence replayed = verdict(startDiffers, endOfWal);
        // Until the standby has replayed that WAL, pg_rewind would find nothing to do.
        return mayHaveUnreplayedDivergence && replayed instanceof Divergence.None
                ? new Divergence.Undecided("WAL that the source may lack has not been replayed yet")
                : replayed;
    }

    /// Decides only by the WAL up to the local position, without regard to WAL that is not replayed
    /// yet.
    public Divergence verdict(boolean startDiffers, @Nullable Lsn endOfWal) {
        Divergence early = verdictFromHistory();
        if (early != null) {
            return early;
        }
        String ourTimeline = "local timeline " + local.timeline;
        if (startDiffers) {
            return new Divergence.Diverged(
                    ourTimeline
                            + " starts at the same position as the source's, but from a different promotion",
                    false);
        }
        if (source.timeline.equals(local.timeline)) {
            return new Divergence.None();
        }
        Lsn fork = fork();
        if (fork == null) {
            return new Divergence.Diverged(ourTimeline + " is not in the source's history");
        }
        String left = ", but the source left timeline " + local.timeline + " at " + fork;
        if (local.inRecovery) {
            return local.position.isAfter(fork)
                    ? new Divergence.Diverged("the local position is " + local.position + left)
                    : new Divergence.None();
        }
        if (!local.position.isBefore(fork)) {
            return new Divergence.Diverged(
                    "the local shutdown checkpoint at "
                            + local.position
                            + " is past the divergence point "
                            + fork);
        }
        if (endOfWal == null) {
            return new Divergence.Undecided(
                    "pg_waldump could not determine the end of the local WAL");
        }
        return fork.equals(endOfWal)
                ? new Divergence.None()
                : new Divergence.Diverged("the local WAL ends at " + endOfWal + left);
    }

    /// Returns the verdict if the identifiers and history files are enough for it.
    private @Nullable Divergence verdictFromHistory() {
        if (local.systemId != null && !local.systemId.equals(source.systemId)) {
            return new Divergence.Undecided(
                    "the source belongs to a different cluster: its system identifier is "
                            + source.systemId
                            + ", the local one is "
                            + local.systemId);
        }
        if (source.timeline.isBefore(local.timeline)) {
            return new Divergence.Diverged(
                    "local timeline "
                            + local.timeline
                            + " is ahead of the source's timeline "
                            + source.timeline);
        }
        Optional<Finding> branch = otherBranch(ours, source.history);
        return branch.isEmpty()
                ? null
                : new Divergence.Diverged(
                        branch.get().text(), !source.timeline.equals(local.timeline));
    }

    /// Returns where the source left the local timeline; null if it has not.
    private @Nullable Lsn fork() {
        return source.history.switches().stream()
                .filter(s -> s.parent().equals(local.timeline))
                .map(TimelineHistory.Switch::at)
                .findFirst()
                .orElse(null);
    }

    /// Compares the histories. Two members can be promoted to the same timeline number if no
    /// standby streamed from the first, and PostgreSQL identifies timelines only by number.
    ///
    /// @return empty if the local history is a prefix of the source's, or if that cannot be
    ///   determined
    public static Optional<Finding> otherBranch(
            @Nullable TimelineHistory ours, TimelineHistory theirs) {
        if (ours == null) {
            return Optional.empty();
        }
        int shared = Math.min(ours.switches().size(), theirs.switches().size());
        for (int i = 0; i < shared; i++) {
            TimelineHistory.Switch a = ours.switches().get(i);
            TimelineHistory.Switch b = theirs.switches().get(i);
            if (a.parent().equals(b.parent()) && !a.at().equals(b.at())) {
                String difference =
                        "local timeline "
                                + a.parent()
                                + " ended at "
                                + a.at()
                                + ", the source's at "
                                + b.at();
                return Optional.of(AlarmCode.DATA_DIVERGED.finding(difference, ""));
            }
        }
        return Optional.empty();
    }
}
