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

/// Whether the local WAL is a prefix of a primary's history.
public final class DivergenceCheck {

    private final ServerRuntimeState memory;

    public DivergenceCheck(ServerRuntimeState memory) {
        this.memory = memory;
    }

    /// Where the local data ends.
    ///
    /// @param inRecovery it was a standby's; a primary's ends with the shutdown checkpoint that
    ///   begins at `position`
    public record Local(
            Timeline timeline, Lsn position, boolean inRecovery, @Nullable String systemId) {}

    public Divergence check(PostgresInstance site, Upstream source, Deadline by)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, site.settings);
        if (address == null) {
            return new Divergence.Undecided("there is no source to compare with");
        }
        String changing = OrphanedProcesses.on(site);
        if (changing != null) {
            return new Divergence.Undecided(changing);
        }
        try {
            Local local = local(site, by);
            if (local == null) {
                return new Divergence.Undecided("the local data can't tell where it ends");
            }
            return compare(site, local, SourceCheck.primaryOf(site, address), source, by);
        } catch (SQLException e) {
            return new Divergence.Undecided(
                    "the source " + address.urlForm() + " can't be asked: " + Sql.problem(e));
        }
    }

    private @Nullable Local local(PostgresInstance site, Deadline by) throws InterruptedException {
        Postmaster.Running running = site.postmaster.find();
        if (running != null) {
            Local asked = askRunning(site);
            if (asked != null || site.status(running.file()).equals("ready")) {
                return asked;
            }
        }
        ControlData control = memory.filling ? null : site.control.read(by.remaining());
        return control == null ? null : ofControl(control);
    }

    private static @Nullable Local askRunning(PostgresInstance site) {
        Sql.Target target = site.local();
        // A replication connection takes no SQL before PostgreSQL 10. One to a database needs no
        // line of its own in pg_hba.conf.
        try (Connection replication = Sql.open(target.replicating(Sql.Replication.DATABASE))) {
            boolean standby = "t".equals(site.sql.one("SELECT pg_is_in_recovery()"));
            // A running primary has written beyond any fork: what it wrote last stands for an end
            // of its own.
            String end =
                    site.sql.one(
                            standby
                                    ? "SELECT pg_last_wal_replay_lsn()"
                                    : "SELECT pg_current_wal_lsn()");
            // After the position: a standby may go on to the next timeline meanwhile, and a
            // position there would lie beyond the end of the last one.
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
            PostgresInstance site, Local local, ServerAddress address, Upstream source, Deadline by)
            throws SQLException, InterruptedException {
        try (Connection connection = Sql.open(SourceCheck.replication(site, address))) {
            String refused = SourceCheck.refusal(site, address, connection);
            if (refused != null) {
                return new Divergence.Undecided(refused);
            }
            SourceHistory told = SourceHistory.read(connection);
            if (local.systemId() != null && !local.systemId().equals(told.systemId())) {
                return new Divergence.Undecided(
                        "the source "
                                + source
                                + " is another cluster: its system identifier is "
                                + told.systemId()
                                + ", ours "
                                + local.systemId());
            }
            Timeline theirs = told.timeline();
            if (theirs.isBefore(local.timeline())) {
                return diverged(
                        "our timeline "
                                + local.timeline()
                                + " is younger than the source's "
                                + theirs);
            }
            TimelineHistory history = told.history();
            String branch = otherBranch(site.data.history(local.timeline()), history);
            if (branch != null) {
                return new Divergence.Diverged(branch, !theirs.equals(local.timeline()));
            }
            if (beganAlikeButDiffers(site, connection, local, told)) {
                return new Divergence.Diverged(
                        "our timeline "
                                + local.timeline()
                                + " began where the source's did, with another promotion",
                        false);
            }
            if (theirs.equals(local.timeline())) {
                return new Divergence.None();
            }
            return judge(site, local, history, by);
        }
    }

    /// Two members may have been promoted to the same timeline number, one after the other, when
    /// nobody streamed from the first. PostgreSQL itself tells timelines apart by number only, so
    /// the histories are compared.
    ///
    /// @return null when ours is how theirs began, or when it can't be told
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
                return "our timeline "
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
            PostgresInstance site, Connection replication, Local local, SourceHistory source)
            throws SQLException, InterruptedException {
        TimelineHistory ours = site.data.history(local.timeline());
        boolean shared =
                source.timeline().equals(local.timeline())
                        || source.history().switches().stream()
                                .anyMatch(s -> s.parent().equals(local.timeline()));
        if (ours == null || ours.isEmpty() || !shared) {
            return false;
        }
        ControlFile.Read control = site.control.readAll(Binaries.QUICK);
        if (control == null) {
            throw new SQLException("the local control file can't be read");
        }
        Lsn end = endOf(local.timeline(), source.history(), source.position());
        Lsn common = end.isBefore(local.position()) ? end : local.position();
        return new BranchStart(local.timeline(), ours.last().at(), common)
                .differs(site.data, control.segmentSize(), replication);
    }

    /// Where the source left a timeline, or where it is when it is still on it.
    private static Lsn endOf(Timeline timeline, TimelineHistory history, Lsn now) {
        for (TimelineHistory.Switch s : history.switches()) {
            if (s.parent().equals(timeline)) {
                return s.at();
            }
        }
        return now;
    }

    private static Divergence judge(
            PostgresInstance site, Local local, TimelineHistory history, Deadline by)
            throws InterruptedException {
        for (TimelineHistory.Switch s : history.switches()) {
            if (s.parent().isBefore(local.timeline())) {
                continue;
            }
            if (s.parent().isAfter(local.timeline())) {
                return diverged(
                        "our timeline " + local.timeline() + " is not in the source's history");
            }
            if (local.inRecovery()) {
                return local.position().isAfter(s.at())
                        ? diverged(
                                "we are at "
                                        + local.position()
                                        + ", the source left timeline "
                                        + s.parent()
                                        + " at "
                                        + s.at())
                        : new Divergence.None();
            }
            if (!local.position().isBefore(s.at())) {
                return diverged(
                        "our shutdown checkpoint at "
                                + local.position()
                                + " lies beyond the fork at "
                                + s.at());
            }
            Lsn end =
                    new WalRecords(site.data, site.binaries, site.runner)
                            .endOfLast(local.timeline(), local.position(), by.remaining());
            if (end == null) {
                return new Divergence.Undecided("pg_waldump can't tell where our WAL ends");
            }
            return s.at().equals(end)
                    ? new Divergence.None()
                    : diverged(
                            "our WAL ends at "
                                    + end
                                    + ", the source left timeline "
                                    + s.parent()
                                    + " at "
                                    + s.at());
        }
        return diverged("our timeline " + local.timeline() + " is not in the source's history");
    }

    private static Divergence diverged(String reason) {
        return new Divergence.Diverged(reason);
    }
}
