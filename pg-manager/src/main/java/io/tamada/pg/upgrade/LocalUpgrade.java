package io.tamada.pg.upgrade;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.io.file.DurableFiles;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.TreeFlush;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Carries out the steps of a major upgrade on this member's files. The caller runs one step at a
/// time, and stops and starts the server.
public final class LocalUpgrade {

    private static final System.Logger LOG = System.getLogger(LocalUpgrade.class.getName());
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ARCHIVER_TIMEOUT = Duration.ofMinutes(1);

    /// The driver receives each chunk as text, and the agent's heap is small.
    private static final int CHUNK = 1 << 18;

    private final String scope;
    private final MemberName name;
    private final Supplier<ConfigDocument> postgresql;
    private final Path root;
    private final Map<Installation, Integer> versions = new ConcurrentHashMap<>();

    /// A pause does not block these actions, because the upgrade has its own rules for a pause.
    private final Actions actions = new Actions(() -> false);

    private volatile @Nullable String checking;

    /// Creates the steps for one member.
    ///
    /// @param postgresql supplies the effective `postgresql` section
    public LocalUpgrade(
            String scope,
            MemberName name,
            Path dataDirectory,
            Supplier<ConfigDocument> postgresql) {
        this.scope = scope;
        this.name = name;
        this.root = dataDirectory;
        this.postgresql = postgresql;
    }

    /// Reports each kill, move and deletion.
    public Subscription onAction(Consumer<ServerAction> journal) {
        return actions.reportTo(journal);
    }

    /// Each step creates its own settings and components, because the settings change with the
    /// binaries, and the components cache facts about the data.
    private ServerSettings settings() {
        return ServerSettings.of(scope, name, postgresql.get(), ConfigDocument.EMPTY);
    }

    private DataStore store() {
        return DataStore.of(settings(), actions);
    }

    private Logins logins() {
        return Logins.of(settings());
    }

    private @Nullable WorkFile recorded() throws IOException {
        return WorkFile.read(Volume.at(root));
    }

    private WorkFile work() throws IOException {
        WorkFile work = recorded();
        if (work == null) {
            throw new IOException(Volume.at(root).workDirectory() + " is missing");
        }
        return work;
    }

    private WorkFile workFor(Plan plan) throws IOException, InterruptedException {
        WorkFile work = recorded();
        if (work != null) {
            return work;
        }
        Installation own = programs(settings());
        return WorkFile.of(
                Volume.at(root),
                plan,
                own.version() == plan.from().version()
                        ? own.binDir().toString()
                        : plan.from().binDir());
    }

    static Installation programs(ServerSettings settings) {
        Path configured = settings.binDir;
        return new Installation(
                configured != null
                        ? configured.toAbsolutePath()
                        : Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1))
                                .map(Path::of)
                                .filter(directory ->
                                        Files.isExecutable(directory.resolve("postgres")))
                                .findFirst()
                                .orElse(Path.of(""))
                                .toAbsolutePath());
    }

    // Reading the state of the upgrade.

    /// Returns the recorded stage. Without an upgrade this costs two system calls.
    public Stage stage() throws IOException {
        WorkFile work = recorded();
        return work == null ? Stage.NONE : work.stage();
    }

    /// Reads this member's work file and the control file.
    ///
    /// @param inDcs whether the DCS has an upgrade record; the version of the data or of the
    ///   binaries is needed then
    public LocalState state(boolean inDcs) throws IOException, InterruptedException {
        WorkFile recorded = recorded();
        LocalState.Work work = recorded == null ? null : recorded.summary();
        // Without an upgrade, unreadable data is a matter for the failover rules.
        SystemId id = inDcs || work != null ? new DataDirectory(root).systemId() : null;
        if (id != null && !(DataState.read(settings()) instanceof DataState.Filling)) {
            return LocalState.of(work, id);
        }
        return new LocalState(
                work,
                null,
                inDcs ? version(programs(settings())) : 0,
                BinDirOverride.cluster(Volume.at(root)),
                null);
    }

    /// The version is cached, because a member without data asks for it in every HA cycle.
    private int version(Installation programs) throws InterruptedException {
        if (versions.getOrDefault(programs, 0) == 0) {
            versions.put(programs, programs.version());
        }
        return versions.getOrDefault(programs, 0);
    }

    /// Finds the intact data of both versions, wherever the upgrade has put it.
    public DataOffer offer(UpgradeRecord record) throws IOException, InterruptedException {
        WorkFile work = workFor(record.plan());
        Volume data = work.data();
        List<Path> places = new ArrayList<>();
        if (!DataState.read(settings()).isUnfinished()) {
            places.add(root);
        }
        if (!work.summary().hasConsumedOldData()) {
            places.add(data.oldData());
        }
        if (work.stage().compareTo(Stage.SWAPPING) >= 0) {
            places.add(data.newData());
        }
        places.add(data.keptData(RolledBackData.latestName(data, record.plan().id())));
        return new DataOffer(
                copy(places, record.plan().oldId(), work.from()),
                copy(places, record.newId(), work.to()));
    }

    /// Describes the data with this system identifier. Returns null if there is none, or if the
    /// binaries to start it are missing.
    private static DataOffer.@Nullable Copy copy(
            List<Path> places, @Nullable SystemId id, Programs needed)
            throws IOException, InterruptedException {
        Installation programs = new Installation(Path.of(needed.binDir()));
        for (Path place : places) {
            if (id != null
                    && id.equals(new DataDirectory(place).systemId())
                    && programs.version() == needed.version()) {
                ControlData control = ControlFile.control(programs.control(place));
                return control == null ? null : DataOffer.Copy.of(control);
            }
        }
        return null;
    }

    /// Finds the obstacles to an upgrade, with a temporary cluster beside the data directory.
    ///
    /// @param members the names of all members
    /// @param leaderUrl the address of the primary; null on the primary itself
    public synchronized MemberCheck check(
            Path binDir, Set<String> members, @Nullable String leaderUrl)
            throws InterruptedException {
        try {
            return new UpgradeCheck(
                            settings(),
                            logins(),
                            actions,
                            new Installation(binDir),
                            members,
                            hook() != null,
                            step -> checking = step)
                    .run(leaderUrl);
        } finally {
            checking = null;
        }
    }

    /// Measures this member's free space, and the size of a clone if the held standby needs one.
    public CloneSpace space() {
        try {
            return Files.isDirectory(root) ? CloneSpace.of(root) : CloneSpace.UNKNOWN;
        } catch (IOException _) {
            return CloneSpace.UNKNOWN;
        }
    }

    /// Returns the step of the check in progress; null for none.
    public @Nullable String checking() {
        return checking;
    }

    /// Removes the temporary cluster of a check whose agent was killed.
    public synchronized void removeCheckLeftovers() throws IOException, InterruptedException {
        UpgradeCheck.removeScratch(actions, Volume.at(root));
    }

    // The steps before the new primary starts.

    /// Creates the empty new cluster and lets the archiver catch up, while the old primary runs.
    public void prepare(Plan plan) throws IOException, SQLException, InterruptedException {
        WorkFile work = workFor(plan);
        work.enter(Stage.PREPARED);
        Installation.kill(actions, work.data().workDirectory(), work.data().newData());
        new Swap(work, store()).discardNew();
        Volume wal = work.wal();
        try (Connection connection = Sql.open(logins().local().withTimeout(Queries.TIMEOUT))) {
            work.installUser(
                    UpgradeTargetCluster.create(
                            settings(),
                            connection,
                            plan.to(),
                            work.data().newData(),
                            wal == null ? null : wal.newData(),
                            true));
            work.archives(!UpgradeTargetCluster.setting(connection, "archive_mode").equals("off"));
        }
        work.enter(Stage.PREPARED);
        if (work.archives()) {
            ArchiveBacklog.await(new DataDirectory(root).walDirectory(), ARCHIVER_TIMEOUT);
        }
    }

    /// Records the last checkpoint of the stopped server.
    public void park(Plan plan) throws IOException, InterruptedException {
        WorkFile work = workFor(plan);
        int waiting =
                work.archives()
                        ? ArchiveBacklog.files(new DataDirectory(root).walDirectory()).size()
                        : 0;
        if (waiting > 0) {
            throw new IOException(
                    "the archiver has left "
                            + waiting
                            + " WAL files, which the backups of the old version need");
        }
        work.checkpoint(
                lastCheckpoint(
                        work,
                        name.equals(plan.leader())
                                ? ControlData.State.SHUT_DOWN
                                : ControlData.State.SHUT_DOWN_IN_RECOVERY));
        if (name.equals(plan.held())) {
            // The user may change bin_dir before a rollback.
            BinDirOverride.write(work.data(), work.from(), plan.to().version(), plan.oldId());
        }
        work.enter(Stage.PARKED);
    }

    /// Returns null unless the old data is in this state.
    private @Nullable Checkpoint lastCheckpoint(WorkFile work, ControlData.State clean)
            throws IOException, InterruptedException {
        ServerSettings now = settings();
        DataDirectory data = new DataDirectory(root);
        ControlData control =
                work.oldId().equals(data.systemId()) && !DataState.read(now).isUnfinished()
                        ? new ControlFile(data, new Binaries(() -> now), new CommandRunner())
                                .read(Binaries.SHORT_TIMEOUT)
                        : null;
        return control != null && control.state() == clean
                ? new Checkpoint(control.latestTimeline().value(), control.checkpoint())
                : null;
    }

    /// Fails if a server has run on the old data since its last checkpoint was recorded. The table
    /// files would then not match those of the other members.
    private void requireUnchangedSinceShutdown(WorkFile work, ControlData.State clean)
            throws IOException, InterruptedException {
        Checkpoint now = lastCheckpoint(work, clean);
        if (now == null || !now.equals(work.checkpoint())) {
            throw new IOException("a server has run on the old data since its shutdown checkpoint");
        }
    }

    /// Runs `pg_upgrade`, and writes what the standbys need. After a failure only [#restore] is
    /// possible.
    public void convert() throws IOException, InterruptedException {
        WorkFile work = work();
        Path next = work.data().newData();
        requireUnchangedSinceShutdown(work, ControlData.State.SHUT_DOWN);
        FileTime stoppedAt = Files.getLastModifiedTime(root.resolve(RawControl.FILE));
        beginBuilding(work);
        Installation programs = new Installation(Path.of(work.to().binDir()));
        long begun = System.nanoTime();
        new PgUpgrade(
                        settings(),
                        logins(),
                        Path.of(work.from().binDir()),
                        programs,
                        next,
                        work.installUser())
                .convert();
        LOG.log(
                System.Logger.Level.INFO,
                "pg_upgrade took {0} ms",
                Long.toString(Duration.ofNanos(System.nanoTime() - begun).toMillis()));
        new CatalogBundle(work).write(stoppedAt, programs.control(next));
        UserFiles.carryOver(root, next);
        finishBuilding(work);
    }

    /// From here on, the tablespace directories of the new version belong to this upgrade.
    private static void beginBuilding(WorkFile work) throws IOException {
        for (Volume tablespace :
                work.stage().isUnchanged() ? work.tablespaces() : List.<Volume>of()) {
            List<Path> foreign =
                    UpgradeFileOperations.ofVersion(tablespace.path(), work.to().version());
            if (!foreign.isEmpty()) {
                throw new IOException(foreign.getFirst() + " already exists");
            }
        }
        work.enter(Stage.BUILDING);
    }

    private static void finishBuilding(WorkFile work) throws IOException, InterruptedException {
        DataDirectory next = new DataDirectory(work.data().newData());
        TreeFlush.flush(next.trees());
        work.recordNewData(next.systemId(), RawControl.of(work.data().newData()));
        work.enter(Stage.SWAPPING);
    }

    /// Puts the new data in place of the old.
    public void swap() throws IOException {
        new Swap(work(), store()).forward();
    }

    private @Nullable String hook() {
        return postgresql.get().at("post_upgrade") instanceof String command && !command.isBlank()
                ? command
                : null;
    }

    /// Prepares the archive and the logical slots for the first start of a primary of the other
    /// version. If that primary already runs, the step is being repeated, and the slots are kept.
    public void prepareFirstStart(UpgradeRecord record) throws IOException, InterruptedException {
        ServerSettings now = settings();
        DataDirectory data = new DataDirectory(root);
        if (!record.isLossless() && new Postmaster(data, new Binaries(() -> now)).find() == null) {
            StaleLogicalSlots.drop(data, actions);
        }
        runHook(record);
    }

    /// Runs `postgresql.post_upgrade`, if it is set. Its failure stops an upgrade. In other phases,
    /// such as a rollback, it is only logged, because the only remaining data must serve clients.
    private void runHook(UpgradeRecord record) throws IOException, InterruptedException {
        String hook = hook();
        if (hook == null) {
            return;
        }
        Plan plan = record.plan();
        boolean back = record.phase() == Phase.REVERTING || record.phase() == Phase.ROLLED_BACK;
        CommandResult result =
                new CommandRunner()
                        .run(
                                Command.of(ShellWords.split(hook))
                                        .ofUser("upgrade hook")
                                        .plus(
                                                List.of(
                                                        back ? "rollback" : "upgrade",
                                                        Integer.toString(
                                                                (back ? plan.from() : plan.to())
                                                                        .version()),
                                                        scope))
                                        .with("UPGRADE_ID", plan.id())
                                        .with(
                                                "UPGRADE_SYSTEM_ID",
                                                String.valueOf(
                                                        back ? plan.oldId() : record.newId())),
                                settings().startTimeout);
        if (result.succeeded()) {
            return;
        }
        if (record.phase() == Phase.OPENING) {
            throw new IOException(result.problem("post_upgrade"));
        }
        LOG.log(System.Logger.Level.WARNING, result.problem("post_upgrade"));
    }

    // The steps on a standby.

    /// Builds the new data from this standby's table files and the primary's system catalogs.
    ///
    /// @throws SQLException if the primary cannot be read
    /// @throws IOException if the table files cannot be kept
    public void link(String primaryUrl) throws IOException, SQLException, InterruptedException {
        WorkFile work = work();
        requireUnchangedSinceShutdown(work, ControlData.State.SHUT_DOWN_IN_RECOVERY);
        Path next = createEmptyNewDirectories(work);
        beginBuilding(work);
        Volume wal = work.wal();
        if (wal != null) {
            UpgradeFileOperations.link(next.resolve("pg_wal"), wal.newData());
        }
        CatalogBundle catalogs = new CatalogBundle(work);
        try (RemoteSession primary = logins().open(UpgradeCheck.source(logins(), primaryUrl))) {
            try (OutputStream file = catalogs.receive()) {
                download(primary, file);
            }
            String segment = catalogs.unpack();
            PageFormat.requireSame(
                    new Installation(Path.of(work.from().binDir())).control(root),
                    new Installation(Path.of(work.to().binDir())).control(next));
            // After a failover the segment may have another timeline.
            if (primary.one(
                            "SELECT 1 FROM pg_ls_dir('pg_wal', false, false) AS f WHERE substr(f, 9) = substr("
                                    + Sql.literal(segment)
                                    + ", 9)")
                    == null) {
                throw new IOException("the primary no longer has WAL segment " + segment);
            }
        }
        UserFiles.carryOver(root, next);
        boolean _ =
                DurableFiles.write(
                        next.resolve("standby.signal"), "", DurableFiles.permissionsIn(next));

        finishBuilding(work);
    }

    private static void download(RemoteSession primary, OutputStream out)
            throws IOException, SQLException, InterruptedException {
        byte[] chunk;
        long offset = 0;
        do {
            RemoteSession.Row row =
                    primary.row(
                            "SELECT pg_read_binary_file('%s', %s, %s, true)"
                                    .formatted(CatalogBundle.FILE, offset, CHUNK));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (row.get(0) == null) {
                throw new IOException("the primary has no file " + CatalogBundle.FILE);
            }
            chunk = row.bytes(0);
            out.write(chunk);
            offset += chunk.length;
        } while (chunk.length == CHUNK);
    }

    private Path createEmptyNewDirectories(WorkFile work) throws IOException {
        new Swap(work, store()).discardNew();
        for (Volume volume : work.volumes()) {
            UpgradeFileOperations.create(volume.newData(), root);
        }
        return work.data().newData();
    }

    /// Prepares to replace the old data with an empty directory, which the member then fills as
    /// usual.
    public void setAside(SystemId newId) throws IOException, InterruptedException {
        WorkFile work = work();
        // The data that is set aside is deleted later, so it must be known to belong to this
        // cluster.
        Optional<Finding> unknown =
                new DataDirectory(root).systemId() == null
                        ? store().replacementObstacle()
                        : Optional.empty();
        if (unknown.isPresent()) {
            throw new IOException(unknown.get().text());
        }
        store().keepHostFiles();
        createEmptyNewDirectories(work);
        work.recordNewData(newId, "");
        work.enter(Stage.SWAPPING);
    }

    // The steps after the new primary has started.

    /// Hands the new data over to the failover policy.
    public void join() throws IOException {
        work().enter(Stage.JOINED);
    }

    /// Commits a transaction that changes no data, without waiting for a standby.
    ///
    /// @return the WAL position after it
    public String commitEmptyTransaction() throws SQLException, InterruptedException {
        try (Connection connection = Sql.open(logins().local())) {
            Sql.execute(connection, "SET synchronous_commit = local");
            // Replay reports the ends of records, so a position inside the commit record will do.
            String position =
                    Queries.text(
                            connection, "SELECT pg_current_wal_insert_lsn() + 1, txid_current()");
            // The WAL writer flushes such a commit within a few of its cycles.
            String flushed = "SELECT pg_current_wal_flush_lsn() >= " + Sql.literal(position);
            boolean _ =
                    Wait.until(FLUSH_TIMEOUT, POLL, () -> "t".equals(Sql.one(connection, flushed)));
            return position;
        }
    }

    /// Rebuilds the planner statistics on the primary.
    ///
    /// @return what is left for the operator; empty for nothing
    public String analyze(Plan plan) throws IOException, SQLException, InterruptedException {
        return new Statistics(settings(), logins()).rebuild(plan.to().version());
    }

    /// Frees the space of old data whose table files the new version uses.
    public void freeOldData() throws IOException {
        new OldData(work(), store()).free();
    }

    /// Deletes the old data and the record.
    ///
    /// @param resumed whether the old version has run again since the upgrade. Old data that is
    ///   intact may then have the only copy of some commits, and is kept
    public void cleanUp(boolean resumed) throws IOException {
        CatalogBundle.delete(root);
        WorkFile work = recorded();
        if (work != null
                && resumed
                && new DataDirectory(work.data().oldData()).systemId() != null) {
            new OldData(work, store()).retire();
        } else if (work != null) {
            new OldData(work, store()).delete("the upgrade is finished");
            work.remove(store());
        }
    }

    /// Forgets the upgrade, so that the data directory can belong to another cluster, such as a
    /// restored backup.
    public void forget() throws IOException {
        WorkFile work = recorded();
        BinDirOverride.delete(Volume.at(root));
        if (work != null) {
            new OldData(work, store()).retire();
        }
    }

    /// Puts the upgraded data that a rollback has kept back in place.
    public void recover(Plan plan) throws IOException, InterruptedException {
        WorkFile work = workFor(plan);
        Volume data = work.data();
        if (work.stage() != Stage.RECOVERING) {
            String kept = RolledBackData.latestName(data, plan.id());
            if (!work.stage().isUnchanged()
                    || new DataDirectory(data.keptData(kept)).systemId() == null) {
                throw new IOException(
                        data.keptData(kept) + " cannot take the place of the data directory");
            }
            work =
                    WorkFile.of(
                            data,
                            plan,
                            work.from().binDir(),
                            RolledBackData.formerLinks(data, kept));
            work.keptAs(kept);
            work.enter(Stage.RECOVERING);
        }
        new RolledBackData(work, store()).bringBack();
    }

    /// Kills the tools of an interrupted step, and the server that they run on the new data.
    public void killTools() throws IOException, InterruptedException {
        Installation.kill(actions, Volume.at(root).workDirectory(), Volume.at(root).newData());
    }

    /// Kills what an earlier agent has left writing to the data directory, such as a clone.
    public void killWriters() throws IOException, InterruptedException {
        DataWriters writers = new DataWriters(settings().dataDir, new CommandRunner());
        var _ =
                actions.perform(
                        Action.KILL_ORPHANED_PROGRAMS,
                        "an upgrade replaces the data",
                        () -> {
                            List<OsProcess> found = writers.alive();
                            boolean _ = writers.kill();
                            return found.stream()
                                    .map(process -> Long.toString(process.pid()))
                                    .toList();
                        });
        if (!writers.alive().isEmpty()) {
            throw new IOException("a process that writes to " + root + " cannot be killed");
        }
    }

    /// Returns to the old version.
    ///
    /// @param record needed by a member that joined after the upgrade, and so has no record of its
    ///   own
    public void restore(UpgradeRecord record) throws IOException, InterruptedException {
        WorkFile work = workFor(record.plan());
        if (work.stage() == Stage.NONE) {
            work.enter(Stage.JOINED);
        }
        if (work.stage() == Stage.SWAPPED || work.stage() == Stage.JOINED) {
            // The member may have to be cloned.
            store().keepHostFiles();
        }
        new Swap(work, store()).back();
        if (record.isLossless() && name.equals(record.successor())) {
            prepareFirstStart(record);
        }
        work.remove(store());
    }

    /// Deletes the work directories of an upgrade that has not changed the data.
    public void discard() throws IOException, InterruptedException {
        killTools();
        work().remove(store());
    }
}
