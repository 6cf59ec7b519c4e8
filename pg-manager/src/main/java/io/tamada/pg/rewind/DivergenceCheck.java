package io.tamada.pg.rewind;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.bootstrap.SourceCheck;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.server.Binaries;
import io.tamada.pg.server.BranchStart;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.WalRecords;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// Checks whether the local WAL is a prefix of a primary's history.
public final class DivergenceCheck {

    private final ServerRuntimeState memory;

    public DivergenceCheck(ServerRuntimeState memory) {
        this.memory = memory;
    }

    /// The end of the local WAL.
    ///
    /// @param inRecovery whether the data is a standby's; a primary's WAL ends with the shutdown
    ///   checkpoint that starts at `position`
    public record Local(
            Timeline timeline, Lsn position, boolean inRecovery, @Nullable String systemId) {}

    public Divergence check(PostgresInstance instance, Upstream source, Deadline by)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        if (address == null) {
            return new Divergence.Undecided("there is no source to compare with");
        }
        String changing = OrphanedProcesses.on(instance);
        if (changing != null) {
            return new Divergence.Undecided(changing);
        }
        try {
            Local local = local(instance, by);
            if (local == null) {
                return new Divergence.Undecided("could not determine the end of the local WAL");
            }
            return compare(instance, local, SourceCheck.primaryOf(instance, address), source, by);
        } catch (SQLException e) {
            return new Divergence.Undecided(
                    "could not query the source " + address.urlForm() + ": " + Sql.problem(e));
        }
    }

    private @Nullable Local local(PostgresInstance instance, Deadline by)
            throws InterruptedException {
        Postmaster.Running running = instance.postmaster.find();
        if (running != null) {
            Local asked = askRunning(instance);
            if (asked != null || instance.status(running.file()).equals("ready")) {
                return asked;
            }
        }
        ControlData control =
                memory.creation.isFilling() ? null : instance.control.read(by.remaining());
        return control == null ? null : ofControl(control);
    }

    private static @Nullable Local askRunning(PostgresInstance instance) {
        Sql.Target target = instance.local();
        // A replication connection accepts no SQL before PostgreSQL 10. A database replication
        // connection needs no separate line in pg_hba.conf.
        try (Connection replication = Sql.open(target.replicating(Sql.Replication.DATABASE))) {
            boolean standby = "t".equals(instance.sql.one("SELECT pg_is_in_recovery()"));
            // A running primary has written past any divergence point: use its current position as
            // the end.
            String end =
                    instance.sql.one(
                            standby
                                    ? "SELECT pg_last_wal_replay_lsn()"
                                    : "SELECT pg_current_wal_lsn()");
            // Read the timeline after the position: a standby may switch timelines in between, and
            // a position on the new timeline would be past the end of the old one.
            SourceHistory.Identity own = SourceHistory.Identity.of(replication);
            return end == null
                    ? null
                    : new Local(own.timeline(), Lsn.parse(end), true, own.systemId());
        } catch (SQLException e) {
            return null;
        }
    }

    public static @Nullable Local ofControl(ControlData control) {
        String id = control.systemId().value();
        return switch (control.state()) {
            case SHUT_DOWN -> new Local(control.timeline(), control.checkpoint(), false, id);
            case SHUT_DOWN_IN_RECOVERY, IN_ARCHIVE_RECOVERY ->
                    control.minRecoveryEnd() != null && control.minRecoveryTimeline() != null
                            ? new Local(
                                    control.minRecoveryTimeline(),
                                    control.minRecoveryEnd(),
                                    true,
                                    id)
                            : new Local(control.timeline(), control.checkpoint(), false, id);
            case STARTING_UP, SHUTTING_DOWN, IN_CRASH_RECOVERY, IN_PRODUCTION, UNKNOWN -> null;
        };
    }

    private static Divergence compare(
            PostgresInstance instance,
            Local local,
            ServerAddress address,
            Upstream source,
            Deadline by)
            throws SQLException, InterruptedException {
        try (Connection connection = Sql.open(SourceCheck.replication(instance, address))) {
            String refused = SourceCheck.refusal(instance, address, connection);
            if (refused != null) {
                return new Divergence.Undecided(refused);
            }
            SourceHistory remote = SourceHistory.read(connection);
            if (local.systemId() != null && !local.systemId().equals(remote.systemId())) {
                return new Divergence.Undecided(
                        "the source "
                                + source
                                + " belongs to a different cluster: its system identifier is "
                                + remote.systemId()
                                + ", the local one is "
                                + local.systemId());
            }
            Timeline theirs = remote.timeline();
            if (theirs.isBefore(local.timeline())) {
                return diverged(
                        "local timeline "
                                + local.timeline()
                                + " is ahead of the source's timeline "
                                + theirs);
            }
            TimelineHistory history = remote.history();
            String branch = otherBranch(instance.data.history(local.timeline()), history);
            if (branch != null) {
                return new Divergence.Diverged(branch, !theirs.equals(local.timeline()));
            }
            if (beganAlikeButDiffers(instance, connection, local, remote)) {
                return new Divergence.Diverged(
                        "local timeline "
                                + local.timeline()
                                + " starts at the same position as the source's, but from a different"
                                + " promotion",
                        false);
            }
            if (theirs.equals(local.timeline())) {
                return new Divergence.None();
            }
            return judge(instance, local, history, by);
        }
    }

    /// Compares the histories. Two members can be promoted to the same timeline number if no
    /// standby streamed from the first, and PostgreSQL identifies timelines only by number.
    ///
    /// @return null if the local history is a prefix of the source's, or if that cannot be
    ///   determined
    public static @Nullable String otherBranch(
            @Nullable TimelineHistory ours, TimelineHistory theirs) {
        if (ours == null) {
            return null;
        }
        int shared = Math.min(ours.switches().size(), theirs.switches().size());
        for (int i = 0; i < shared; i++) {
            TimelineHistory.Switch a = ours.switches().get(i);
            TimelineHistory.Switch b = theirs.switches().get(i);
            if (a.parent().equals(b.parent()) && !a.at().equals(b.at())) {
                return "local timeline "
                        + a.parent()
                        + " ended at "
                        + a.at()
                        + ", the source's at "
                        + b.at();
            }
        }
        return null;
    }

    private static boolean beganAlikeButDiffers(
            PostgresInstance instance, Connection replication, Local local, SourceHistory source)
            throws SQLException, InterruptedException {
        TimelineHistory ours = instance.data.history(local.timeline());
        boolean shared =
                source.timeline().equals(local.timeline())
                        || source.history().switches().stream()
                                .anyMatch(s -> s.parent().equals(local.timeline()));
        if (ours == null || ours.isEmpty() || !shared) {
            return false;
        }
        ControlFile.Read control = instance.control.readAll(Binaries.QUICK);
        if (control == null) {
            throw new SQLException("could not read the local control file");
        }
        Lsn end = endOf(local.timeline(), source.history(), source.position());
        Lsn common = end.isBefore(local.position()) ? end : local.position();
        return new BranchStart(local.timeline(), ours.last().at(), common)
                .differs(instance.data, control.segmentSize(), replication);
    }

    /// Returns where the source left a timeline, or its current position if it is still on it.
    private static Lsn endOf(Timeline timeline, TimelineHistory history, Lsn now) {
        for (TimelineHistory.Switch s : history.switches()) {
            if (s.parent().equals(timeline)) {
                return s.at();
            }
        }
        return now;
    }

    private static Divergence judge(
            PostgresInstance instance, Local local, TimelineHistory history, Deadline by)
            throws InterruptedException {
        for (TimelineHistory.Switch s : history.switches()) {
            if (s.parent().isBefore(local.timeline())) {
                continue;
            }
            if (s.parent().isAfter(local.timeline())) {
                return diverged(
                        "local timeline " + local.timeline() + " is not in the source's history");
            }
            if (local.inRecovery()) {
                return local.position().isAfter(s.at())
                        ? diverged(
                                "the local position is "
                                        + local.position()
                                        + ", but the source left timeline "
                                        + s.parent()
                                        + " at "
                                        + s.at())
                        : new Divergence.None();
            }
            if (!local.position().isBefore(s.at())) {
                return diverged(
                        "the local shutdown checkpoint at "
                                + local.position()
                                + " is past the divergence point "
                                + s.at());
            }
            Lsn end =
                    new WalRecords(instance.data, instance.binaries, instance.runner)
                            .endOfLast(local.timeline(), local.position(), by.remaining());
            if (end == null) {
                return new Divergence.Undecided(
                        "pg_waldump could not determine the end of the local WAL");
            }
            return s.at().equals(end)
                    ? new Divergence.None()
                    : diverged(
                            "the local WAL ends at "
                                    + end
                                    + ", but the source left timeline "
                                    + s.parent()
                                    + " at "
                                    + s.at());
        }
        return diverged("local timeline " + local.timeline() + " is not in the source's history");
    }

    private static Divergence diverged(String reason) {
        return new Divergence.Diverged(reason);
    }
}
