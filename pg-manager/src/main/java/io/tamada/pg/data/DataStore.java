package io.tamada.pg.data;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.CheckedDirectories;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.TreeFlush;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The only class that changes the [DataState], and that deletes or moves data. It records each
/// operation as an [Intent] before the first change, and removes that record only when the result
/// is on disk. Without an operator's request, it deletes only what a recorded intent covers.
public final class DataStore {

    private static final System.Logger LOG = System.getLogger(DataStore.class.getName());

    /// The widest permissions that PostgreSQL accepts.
    private static final Set<PosixFilePermission> ALLOWED =
            PosixFilePermissions.fromString("rwxr-x---");

    private final PgInstance instance;
    private final DataWriters writers;
    private final OrphanedProcesses orphans;
    private final Actions actions;
    private final DataCreation creation;
    private final DataDirectory data;
    private final IntentFile intents;
    private final CopyMark mark;
    private final HostFiles hostFiles;
    private final Set<String> firstLocation;
    private volatile boolean copy;

    public DataStore(
            PgInstance instance,
            DataWriters writers,
            OrphanedProcesses orphans,
            Actions actions,
            DataCreation creation) {
        this.instance = instance;
        data = instance.data();
        this.writers = writers;
        this.orphans = orphans;
        this.actions = actions;
        this.creation = creation;
        intents = new IntentFile(data, instance::settings);
        mark = new CopyMark(data);
        hostFiles = new HostFiles(data, instance::settings, instance.programs());
        firstLocation = DataLocation.of(data.root());
    }

    /// Returns an instance with fixed settings, for use outside a manager.
    public static DataStore of(ServerSettings settings, Actions actions) {
        CommandRunner runner = new CommandRunner();
        PgInstance instance = PgInstance.of(settings, runner);
        DataWriters writers = new DataWriters(settings.dataDir, runner);
        return new DataStore(
                instance,
                writers,
                new OrphanedProcesses(instance, writers, actions),
                actions,
                new DataCreation());
    }

    /// Returns why an agent with these settings could neither start the data in the directory nor
    /// fill it; empty if it could. Changes nothing.
    public static Optional<Finding> obstacle(ServerSettings settings) {
        DataStore store = of(settings, new Actions(() -> false));
        DataState state = store.state();
        // The agent resumes or repairs an operation that it has recorded.
        return store.fillObstacle()
                .or(() -> state.isUnfinished() ? Optional.empty() : state.startObstacle());
    }

    // ---- reading

    public DataState state() {
        return DataState.read(instance.settings());
    }

    /// Returns the directory, for reading.
    public DataDirectory directory() {
        return data;
    }

    /// Returns the probe result for a directory without data that can be started; null if it has
    /// such data. Data that appears after this result is [not replaced][#hasDataAppeared].
    public LocalPostgres.@Nullable NoData noDataResult() {
        DataState state = state();
        if (data.hasData()
                && !(state instanceof DataState.Filling
                        || state instanceof DataState.UnverifiedCluster)) {
            return null;
        }
        creation.seenEmpty();
        return new LocalPostgres.NoData(
                state instanceof DataState.UnverifiedCluster(Finding problem)
                        ? problem.text()
                        : replacementObstacle(state).map(Finding::text).orElse(null));
    }

    /// Returns why the content must not be replaced without an operator's request. Returns nothing
    /// if the directory is empty, or holds only the leftovers of a recorded clone or bootstrap.
    public Optional<Finding> replacementObstacle() {
        return replacementObstacle(state());
    }

    private Optional<Finding> replacementObstacle(DataState state) {
        return switch (state) {
            case DataState.Empty _, DataState.Filling _ -> Optional.empty();
            case DataState.Unreadable(Finding problem) -> Optional.of(problem);
            case DataState.Foreign(Finding problem) -> Optional.of(problem);
            case DataState.PartialCluster(Finding problem) -> Optional.of(problem);
            case DataState.UnverifiedCluster _,
                    DataState.Recovering _,
                    DataState.HalfRewound _,
                    DataState.CompleteCluster _ ->
                    Optional.of(
                            unusable(
                                    "data directory "
                                            + data.root()
                                            + " is not empty and will not be overwritten",
                                    ""));
        };
    }

    /// Returns why the directory cannot be filled even on request; empty if it can.
    public Optional<Finding> fillObstacle() {
        Optional<Finding> unwritable = unwritable();
        if (unwritable.isPresent()) {
            return unwritable;
        }
        return switch (state()) {
            case DataState.Unreadable(Finding problem) -> Optional.of(problem);
            case DataState.Foreign(Finding problem) -> Optional.of(problem);
            case DataState.Empty _
                    when Files.isSymbolicLink(data.root()) && !Files.exists(data.root()) ->
                    Optional.of(data.notADirectory());
            default -> Optional.empty();
        };
    }

    /// Returns nothing if the directory is writable or can be created, otherwise the problem and
    /// its remedy.
    public Optional<Finding> unwritable() {
        Path existing = Mounts.nearestExisting(data.root());
        if (Files.isWritable(existing)) {
            return Optional.empty();
        }
        return Optional.of(
                unusable(
                        "%s is not writable for user %s"
                                .formatted(
                                        Files.exists(data.root())
                                                ? "data directory " + data.root()
                                                : "cannot create data directory "
                                                        + data.root()
                                                        + ": "
                                                        + existing,
                                        System.getProperty("user.name")),
                        "change its owner"));
    }

    private static Finding unusable(String message, String remedy) {
        return AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(message, remedy);
    }

    /// Whether a task of this agent is filling the directory.
    public boolean isFilling() {
        return creation.isFilling();
    }

    /// Returns why the data is still changing, although this agent runs no task; empty if it is
    /// not.
    public Optional<Finding> otherWriter() {
        return orphans.obstacle();
    }

    /// Returns the operation that the policy must resume or repair.
    public DataFacts.Interrupted interrupted() {
        return switch (state()) {
            case DataState.Recovering _ -> DataFacts.Interrupted.BOOTSTRAP;
            // A rewind started by a killed agent may still finish.
            case DataState.HalfRewound _ when otherWriter().isEmpty() ->
                    DataFacts.Interrupted.REWIND;
            default -> DataFacts.Interrupted.NOTHING;
        };
    }

    /// Returns [DataFacts#location]. It includes the identifiers found at startup, because the
    /// member key may still contain them. Directories are created and removed while the data is
    /// initialized.
    public Set<String> location() {
        Set<String> all = new HashSet<>(firstLocation);
        all.addAll(DataLocation.of(data.root()));
        return all;
    }

    /// Updates [#isCopy]. Called by each probe.
    public void observe() {
        copy = mark.isSet();
    }

    /// Whether the last probe saw data that was cloned or restored, and has not caught up with a
    /// leader since. Does not block.
    public boolean isCopy() {
        return copy;
    }

    // ---- running a server

    /// Prepares the start of a server. The intent of an earlier operation is removed, because data
    /// that a server has changed is no longer its leftover.
    public void beforeStart() throws IOException {
        onServerRunning();
        restrictPermissions();
        try {
            // A rewind may have finished without its agent.
            hostFiles.restoreUnlessRenewed();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not restore the certificates and keys of this host: {0}",
                    e.toString());
        }
    }

    /// Makes the additional preparations for the start of a standby.
    public void beforeStandbyStart() throws IOException, InterruptedException {
        mark.setIfBackup();
        RewoundWal.erase(data, instance.control(), actions, Map.of());
    }

    /// Removes permissions that would prevent the server from starting; a custom method may have
    /// set them. Group read access is allowed.
    public void restrictPermissions() throws IOException {
        Set<PosixFilePermission> now = Files.getPosixFilePermissions(data.root());
        if (!ALLOWED.containsAll(now)) {
            Set<PosixFilePermission> narrowed = EnumSet.copyOf(now);
            narrowed.retainAll(PosixFilePermissions.fromString("rwx------"));
            Files.setPosixFilePermissions(data.root(), narrowed);
        }
    }

    /// Removes the recorded intent, because a server runs on the data as a cluster member. A clone
    /// or bootstrap that has begun since the caller saw that server keeps its intent.
    public void onServerRunning() throws IOException {
        if (!creation.isBootstrapping() && !creation.isFilling()) {
            intents.delete();
        }
    }

    /// Removes the note of an unfinished replica or bootstrap method, because a server has started
    /// on the data.
    public void onServerStarted() throws IOException {
        if (!creation.isFilling()) {
            intents.clearMethodNote();
        }
    }

    /// Records that the data has caught up with a leader, so that [#isCopy] returns false.
    ///
    /// @param flush the job that flushes the directory in the background, because the caller must
    ///   not wait for that
    public void markCaughtUp(Job flush) {
        copy = false;
        if (mark.clear()) {
            flush.request(() -> DurableFiles.sync(data.root()));
        }
    }

    // ---- filling the directory

    /// The period in which the directory is being populated. Until it is closed, the content is not
    /// valid, and nothing else may write there.
    public interface Filling extends AutoCloseable {
        @Override
        void close();
    }

    public Filling filling() {
        creation.beginFilling();
        return creation::endFilling;
    }

    /// Makes the copies for [#keepHostFiles] in advance, while the server still runs, so that it is
    /// not stopped in vain if the disk is full. The caller must call [#discardUnusedHostFiles]
    /// afterwards.
    ///
    /// @return why the certificates and keys cannot be saved; empty on success
    public Optional<Finding> prepareHostFileCopies() throws InterruptedException {
        try {
            restoreHostFilesIfComplete();
            if (!state().isUnfinished()) {
                hostFiles.prepare();
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    AlarmCode.OTHER.finding(
                            "could not save the certificates and keys of this host (%s)"
                                    .formatted(Errors.text(e)),
                            "make one of these locations writable, or free space there"));
        }
    }

    public void discardUnusedHostFiles() {
        hostFiles.discardPrepared();
    }

    /// Copies the member's certificates and keys out of the directory, before an operation replaces
    /// them. They are restored when the operation ends, or else before the next start.
    public void keepHostFiles() throws IOException, InterruptedException {
        restoreHostFilesIfComplete();
        // The files that an unfinished operation has left may be truncated, or come from its
        // source.
        if (!state().isUnfinished()) {
            hostFiles.keep();
        }
    }

    /// Restores the files saved by [#keepHostFiles] if the data is complete, for example after a
    /// failure that has changed nothing.
    public void restoreHostFilesIfComplete() throws IOException {
        if (state() instanceof DataState.CompleteCluster) {
            hostFiles.restoreUnlessRenewed();
        }
    }

    /// Plans the replacement of the directory's content. Changes nothing yet.
    public DataReplacement plan(Intent.Kind kind) throws IOException, InterruptedException {
        CheckedDirectories checked = new CheckedDirectories();
        checked.add(List.of(data.root()));
        return new DataReplacement(
                this, instance.programs(), writers, checked, intent(kind), mayHaveOperatorsData());
    }

    /// Whether the directory of an interrupted clone or bootstrap has a control file that the
    /// intent does not cover. An operator may have copied a cluster there: interrupted operations
    /// rarely leave a control file, because most tools write it last.
    private boolean mayHaveOperatorsData() throws IOException {
        return state() instanceof DataState.Filling
                && ControlFile.bytes(data) != null
                && !intents.coversControlFile();
    }

    /// Moves what may be an operator's data aside, together with the WAL and tablespace files that
    /// the intent covers.
    void moveClusterAside(Intent intent) throws IOException {
        var _ =
                actions.perform(
                        Action.SET_FILES_ASIDE,
                        "the directory of an interrupted clone or bootstrap has a control file, so it may hold an operator's data",
                        () -> new BlockingFiles(data, intent).moveClusterAside(intents.file()));
    }

    /// Appends a hint to a clone's error message if files that were moved aside still take up
    /// space.
    public String withKeptFilesHint(String problem) {
        Path kept = SideFile.IN_THE_WAY.of(Mounts.target(data.root()));
        return Files.isDirectory(kept)
                ? "%s; if the disk is full, move or delete the files that were set aside in %s"
                        .formatted(problem, kept)
                : problem;
    }

    private Intent intent(Intent.Kind kind) throws IOException, InterruptedException {
        Intent earlier = intents.read();
        if (earlier != null && earlier.kind().fills()) {
            return earlier.as(kind);
        }
        String version = instance.programs().version().majorText();
        if (data.isEmpty()) {
            return Intent.of(kind, version, earlier == null ? Map.of() : earlier.links());
        }
        Intent old = Intent.of(kind, version, data.links());
        return old.covering(old.walLinks(), old.tablespaceLinks())
                .covering(List.of(), intents.legacyTablespaces());
    }

    /// Records that the directory is being filled.
    void begin(Intent intent) throws IOException {
        intents.write(intent);
        intents.forgetLegacyTablespaces();
    }

    /// See [IntentFile#recordMethodStart].
    void recordMethodStart(String place) throws IOException {
        intents.recordMethodStart(place);
    }

    /// Deletes the content of the directory, and what the intent covers outside it.
    void deleteContent(Intent intent, CheckedDirectories checked, String why) throws IOException {
        var _ =
                actions.perform(
                        Action.DELETE_DATA,
                        why,
                        () -> DataRemoval.delete(data, intent, checked, why));
    }

    /// Removes the recorded intent. If the directory is empty, the targets of its WAL and
    /// tablespace links are kept for the next attempt.
    public void keepOnlyLinks(String version, Map<String, Path> links) throws IOException {
        if (links.isEmpty() || !data.isEmpty()) {
            intents.delete();
        } else {
            intents.write(Intent.of(Intent.Kind.NONE, version, links));
        }
    }

    /// Deletes a file that describes the source of a copy, and holds no data.
    private void deleteInherited(String name) throws IOException {
        Files.deleteIfExists(data.file(name));
    }

    /// Fixes the permissions that would prevent a restored backup or a clone from starting, and
    /// removes the trigger file that would promote it.
    public void cleanUpCopy() throws IOException {
        restrictPermissions();
        deleteInherited("promote");
    }

    // ---- a clone

    /// Prepares a clone that no operator has requested. The data of an unfinished bootstrap is
    /// moved aside, because another member has bootstrapped the cluster in the meantime.
    ///
    /// @param serverRuns whether a server runs on the directory
    public void beforeClone(boolean serverRuns) throws IOException {
        creation.forgetCreated();
        if (state() instanceof DataState.Recovering && !serverRuns) {
            setAside(intents.read(), "another member has bootstrapped the cluster");
        }
    }

    /// Whether a cluster has appeared in the directory since a probe found no data. Returns true
    /// only once for each such probe.
    public boolean hasDataAppeared() {
        return creation.getAndClearSeenEmpty()
                && data.hasData()
                && !(state() instanceof DataState.Filling);
    }

    /// Returns why [#makeRoom] would fail; empty if it would not. Changes nothing.
    public Optional<Finding> roomObstacle(List<Path> directories, Intent intent)
            throws IOException {
        return new BlockingFiles(data, intent).obstacle(directories);
    }

    /// Moves aside what would block a requested copy, and is not known to belong to the data.
    ///
    /// @param directories the WAL and tablespace directories that must be empty
    /// @return the directories to which files were moved
    public List<String> makeRoom(List<Path> directories, Intent intent) throws IOException {
        Optional<Finding> obstacle = roomObstacle(directories, intent);
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get().text());
        }
        boolean covered = state() instanceof DataState.Filling;
        return actions.perform(
                Action.SET_FILES_ASIDE,
                "they are in the way of the requested clone, and their origin is unknown",
                () -> new BlockingFiles(data, intent).moveAside(directories, covered));
    }

    /// Accepts the copy of a method that has succeeded, even if it includes the temporary manifest
    /// of an unfinished base backup.
    public void acceptCopy() throws IOException {
        deleteInherited(DataDirectory.UNFINISHED_MANIFEST);
    }

    /// Records that a method has succeeded, so that the intent covers the new control file. If a
    /// later step fails or the agent stops, the next attempt deletes this copy.
    public void copyComplete() throws IOException {
        Intent recorded = intents.read();
        if (recorded != null) {
            intents.write(recorded);
        }
    }

    /// Moves the WAL to the volume that the replaced data used, unless the method has already done
    /// so.
    public void restoreWalLink(DataReplacement replacement) throws IOException {
        Path target = replacement.intent().walLink();
        Path wal = data.walDirectory();
        if (target == null || Files.isSymbolicLink(wal) || !DataDirectory.isEmpty(target)) {
            return;
        }
        if (Files.exists(wal)) {
            DataRemoval.moveTree(wal, target);
        }
        Files.createSymbolicLink(wal, target);
        DurableFiles.sync(data.root());
    }

    public void commitClone(DataReplacement replacement) throws IOException, InterruptedException {
        deleteInherited("postmaster.pid");
        hostFiles.restore();
        mark.set();
        sync();
        intents.delete();
        creation.recordCreated(replacement.intent());
    }

    /// Flushes the data with its WAL and tablespaces, after another program has written it.
    private void sync() throws IOException, InterruptedException {
        TreeFlush.flush(data.trees(), creation::fileFlushed);
    }

    // ---- a bootstrap

    /// Begins a bootstrap, or resumes one that is [DataState.Recovering].
    ///
    /// @return why the bootstrap cannot begin; empty if it has begun
    public Optional<Finding> beginBootstrap() {
        Optional<Finding> obstacle = unwritable();
        DataState state = state();
        boolean resumes = state instanceof DataState.Recovering;
        if (obstacle.isEmpty() && !resumes) {
            obstacle = bootstrapObstacle(state);
        }
        if (obstacle.isEmpty()) {
            creation.beginBootstrap(resumes ? intents.read() : null);
        }
        return obstacle;
    }

    private Optional<Finding> bootstrapObstacle(DataState state) {
        if (state instanceof DataState.Filling(boolean byBootstrap)
                && !byBootstrap
                && data.hasData()) {
            return Optional.of(
                    unusable(
                            "data directory "
                                    + data.root()
                                    + " contains an interrupted clone or a restored backup",
                            "move the files away, or delete its .intent file to use the data"));
        }
        return replacementObstacle(state).or(() -> DataRemoval.tooManyFailures(data));
    }

    /// Keeps [#discardCreated] from touching the result of an earlier task.
    public void forgetCreated() {
        creation.forgetCreated();
    }

    /// Moves aside the data of an interrupted method if it may be complete. It is not deleted,
    /// because there is no leader to copy it from again.
    public void setInterruptedDataAside() throws IOException {
        if (state() instanceof DataState.Filling && data.hasData()) {
            setAside(
                    intents.read(), "it was left by an interrupted bootstrap, and may be complete");
        }
    }

    /// Call this when `initdb` or the method has ended, with any result.
    public void afterBootstrapMethod(DataReplacement replacement) throws IOException {
        if (!replacement.havePathsChanged()) {
            creation.recordCreated(replacement.intent());
            if (data.isEmpty()) {
                // The agent may stop before it discards the attempt.
                replacement.abandon("the bootstrap has created nothing");
            }
        }
    }

    /// Flushes the data, and changes its state to [DataState.Recovering].
    public void beginRecovery(DataReplacement replacement)
            throws IOException, InterruptedException {
        sync();
        intents.write(replacement.intent().recovering(timeline()));
    }

    /// Whether the recovery of a bootstrap has reached its target, and so has begun a timeline.
    public boolean hasRecovered() throws IOException, InterruptedException {
        return state() instanceof DataState.Recovering(int before)
                && !data.hasRecoverySignal()
                && timeline() > before;
    }

    private int timeline() throws IOException, InterruptedException {
        ControlData read = instance.control().read(Binaries.SHORT_TIMEOUT);
        return read == null ? 0 : read.latestTimeline().value();
    }

    public void commitBootstrap() throws IOException {
        intents.delete();
        creation.endBootstrap();
    }

    /// Whether the last bootstrap or clone of this agent has created data.
    public boolean hasCreated() {
        return creation.created() != null;
    }

    /// Moves aside the data that this agent's last bootstrap or clone has created. Never moves
    /// other data.
    public void discardCreated() throws IOException {
        creation.endBootstrap();
        setAside(creation.created(), "the bootstrap has failed");
        creation.forgetCreated();
    }

    private void setAside(@Nullable Intent intent, String why) throws IOException {
        if (intent != null) {
            var _ =
                    actions.perform(
                            Action.SET_BOOTSTRAP_ASIDE,
                            why,
                            () -> DataRemoval.moveAside(data, intent));
            intents.delete();
        }
    }

    // ---- a rewind

    /// Records the intent to rewind. From `pg_rewind`'s first change until [#commitRewind], the
    /// state is [DataState.HalfRewound].
    public void beginRewind() throws IOException, InterruptedException {
        intents.write(
                Intent.of(Intent.Kind.REWIND, instance.programs().version().majorText(), Map.of()));
    }

    /// Cleans up after `pg_rewind`: removes copied slots, abandoned WAL and the trigger file, and
    /// restores this host's certificates and keys. Can be repeated.
    ///
    /// @param former the position at which each timeline of the data began, before the rewind
    public void cleanUpAfterRewind(Map<Timeline, Lsn> former)
            throws IOException, InterruptedException {
        if (!data.version().atLeast(110_000)) {
            // Before PostgreSQL 11, pg_rewind copies the source's slots, which would retain WAL
            // forever.
            Path slots = data.file("pg_replslot");
            delete(
                    Action.DELETE_COPIED_SLOTS,
                    "pg_rewind has copied them from the source",
                    DataDirectory.entries(slots));
            DurableFiles.sync(slots);
        }
        RewoundWal.erase(data, instance.control(), actions, former);
        deleteInherited("promote");
        hostFiles.restore();
    }

    public void commitRewind() throws IOException {
        // pg_rewind has flushed everything else.
        DurableFiles.sync(data.root());
        intents.delete();
    }

    /// Ends a rewind that has failed.
    ///
    /// @return false if it has changed the data, which then stays half rewound
    public boolean abandonRewind() throws IOException {
        if (state() instanceof DataState.HalfRewound) {
            return false;
        }
        intents.delete();
        restoreHostFilesIfComplete();
        return true;
    }

    // ---- saved WAL, and the old and new data of a major upgrade, which records its own progress

    /// Deletes the given files and directories if they exist.
    public void delete(Action action, String why, List<Path> paths) throws IOException {
        var _ = actions.perform(action, why, () -> DataRemoval.deleteAll(paths));
    }

    /// Frees the disk space of the old version's data after an upgrade, when that data cannot be
    /// started again.
    ///
    /// @param wal the WAL directory, which is emptied
    /// @param tables the directories from which the hard links to the other version's files are
    ///   removed
    public void freeOldVersion(Path wal, List<Path> tables, String why) throws IOException {
        var _ =
                actions.perform(
                        Action.DELETE_OLD_VERSION, why, () -> DataRemoval.free(wal, tables));
    }

    /// Renames durably. Does nothing if the source is missing.
    public void move(Path from, Path to, String why) throws IOException {
        var _ =
                actions.perform(
                        Action.MOVE_VERSION, why, () -> DataRemoval.rename(List.of(from), _ -> to));
    }

    /// Like [#move], but moves several entries into an existing directory.
    public void moveInto(List<Path> entries, Path directory, String why) throws IOException {
        var _ =
                actions.perform(
                        Action.MOVE_VERSION,
                        why,
                        () ->
                                DataRemoval.rename(
                                        entries, entry -> directory.resolve(entry.getFileName())));
    }
}
