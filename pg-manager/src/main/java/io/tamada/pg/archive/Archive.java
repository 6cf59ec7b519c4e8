package io.tamada.pg.archive;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.action.Actions;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Everything that the agent does with the WAL archive. Thread-safe.
public final class Archive implements AutoCloseable {

    private final PgInstance instance;
    private final ArchiveCommands commands;
    private final ArchivedHistory history;
    private final UnmarkedSegments unmarked;
    private final BacklogArchiver delivery;

    private final RestoreCommandWatch requests;
    private final RestoreScript script;
    private final IncompleteSegments incomplete;
    private final Job marking;

    /// The start time of the last primary that was checked for segments without a status file.
    private volatile @Nullable Instant markedFor;

    private volatile ArchiveNeed need = ArchiveNeed.UNKNOWN;

    /// A task that removes the contents of the WAL directory.
    @FunctionalInterface
    public interface WalReplacingTask {
        TaskResult run() throws InterruptedException;
    }

    /// @param runner the runner whose commands are counted as progress of the current task
    public Archive(
            Background background,
            PgInstance instance,
            CommandRunner runner,
            Logins logins,
            ServerRole role,
            Actions actions) {
        this.instance = instance;
        marking = background.job(JobKind.UNMARKED_SEGMENTS);
        commands = new ArchiveCommands(instance, runner, null);
        history = new ArchivedHistory(background, instance, commands);
        unmarked = new UnmarkedSegments(instance, commands);
        delivery = new BacklogArchiver(background, instance, commands, actions);
        script = new RestoreScript(instance.data(), instance.postmaster(), actions);
        requests = new RestoreCommandWatch(background, instance, script, commands, logins, role);
        incomplete = new IncompleteSegments(instance.data());
    }

    // Methods that are called in every HA cycle. They return immediately.

    /// Asks the archive in the background which timelines it has, if that is due.
    public void readHistory(LocalPostgres seen) {
        history.update(seen);
    }

    /// Watches the `restore_command` of a standby, and archives the WAL that was left unarchived at
    /// a change of roles.
    ///
    /// @param released called when [#needsWal] has become false
    public void maintain(LocalPostgres seen, Runnable released) {
        delivery.update(seen, released);
        requests.update(seen);
        if (seen instanceof LocalPostgres.Primary primary
                && !primary.server().postmasterStart().equals(markedFor)) {
            markedFor = primary.server().postmasterStart();
            marking.request(unmarked::markAfterStart);
        }
    }

    public List<Finding> problems() {
        return delivery.problems();
    }

    // Starts and promotions.

    public void beforePrimaryStart() throws InterruptedException {
        unmarked.mark();
    }

    /// Records which WAL files the server left unarchived when it was a primary.
    public void beforeStandbyStart() throws IOException, InterruptedException {
        delivery.recordBacklog();
    }

    /// Whether a standby must keep its WAL, because some of it is not archived yet.
    public static boolean needsWal(DataDirectory data, MemberName member) {
        return new Backlog(data, member).needsWal();
    }

    /// Returns the parameter setting that prevents a server from removing any WAL.
    public static Map<String, String> keepAllWalSetting(PgVersion version) {
        return Backlog.keepAllWalSetting(version);
    }

    public void launched(OsProcess postmaster) {
        requests.launched(postmaster);
    }

    /// Called when the standby has a new upstream.
    public void upstreamChanged() {
        requests.upstreamChanged();
    }

    public void expect(ArchiveNeed next) {
        need = next;
    }

    public PromotionWait beginPromotion(ClosedStandby standby) {
        boolean reads = !commands.restoreCommand().isBlank();
        history.refresh();
        return new PromotionWait(
                instance.time(), standby, requests, script, history, incomplete, reads, need);
    }

    public void afterPromotion() {
        incomplete.afterPromotion();
    }

    // Stops, and the replacement of the data.

    /// Whether the agent can run `archive_command` for the files that the server's archiver leaves.
    public boolean canDeliver() throws InterruptedException {
        try {
            return !commands.command().isEmpty();
        } catch (IOException _) {
            return false;
        }
    }

    /// Called when the server has shut down for a switchover. It may have left WAL for the agent to
    /// archive.
    public void handedOver() {
        delivery.handedOver();
    }

    /// Ensures that the next start is as a standby.
    @FunctionalInterface
    public interface StandbyMark {
        void write() throws IOException, InterruptedException;
    }

    /// Archives all WAL of the stopped server, up to its shutdown checkpoint.
    ///
    /// @return nothing on success or if archiving is off, otherwise the reason
    public Optional<Finding> deliverShutdownCheckpoint(StandbyMark mark)
            throws InterruptedException {
        try {
            return commands.archiveShutdownCheckpoint(instance.control(), mark);
        } catch (IOException e) {
            return Optional.of(ArchiveCommands.notArchived(e.toString()));
        }
    }

    /// Runs a task while background archiving is suspended.
    public TaskResult withDeliverySuspended(WalReplacingTask task) throws InterruptedException {
        return delivery.withDeliverySuspended(task);
    }

    /// Saves the unarchived WAL of the stopped server outside the WAL directory. Call it within
    /// [#withDeliverySuspended].
    ///
    /// @param ofCluster false if the data may belong to another cluster
    /// @param source the history that the data will follow; null if it is unknown
    /// @return empty if the WAL may be removed, otherwise the reason and its remedy
    public Optional<Finding> saveUnarchivedWal(boolean ofCluster, @Nullable SourceHistory source)
            throws InterruptedException {
        return delivery.saveUnarchivedWal(ofCluster, source);
    }

    /// Counts the files in the spool, beside the data directory, that a restore of the cluster's
    /// history needs.
    public static int countNeededInSpool(DataDirectory data, ControlFile control)
            throws IOException, InterruptedException {
        return BacklogArchiver.countNeededInSpool(data, control);
    }

    /// Archives the remaining WAL when the agent stops. It also works after [#close].
    ///
    /// @return why some WAL is not archived; empty if all is
    public Optional<Finding> finish() throws InterruptedException {
        return delivery.finish();
    }

    // The user's restore_command.

    /// Copies a history file into the WAL directory.
    ///
    /// @return false if the archive does not have it or did not respond in time
    public boolean fetchHistory(String restoreCommand, int timeline, Duration timeout)
            throws IOException, InterruptedException {
        return history.fetch(restoreCommand, timeline, timeout);
    }

    /// Returns the command that restores a segment into the WAL directory.
    public Command segmentRestoreCommand(String restoreCommand, String segment) {
        return commands.segmentRestoreCommand(restoreCommand, segment);
    }

    /// Restores a file to a scratch directory. A command that leaves no file has failed.
    public static CommandResult tryRestore(
            DataDirectory data, String restoreCommand, String name, Duration timeout)
            throws IOException, InterruptedException {
        return ArchiveCommands.tryRestore(data, restoreCommand, name, timeout);
    }

    @Override
    public void close() {
        delivery.close();
    }
}
