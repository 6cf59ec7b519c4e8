package io.tamada.pg.upgrade;

import io.tamada.dcs.upgrade.MemberCheck;
import io.tamada.dcs.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.dcs.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.bootstrap.DataReplacement;
import io.tamada.pg.config.ServerSettings;
import io.tamada.pg.config.ShellWords;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.ServerIdentity;
import io.tamada.pg.process.ServerRecord;
import io.tamada.pg.server.Binaries;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.ToolLogin;
import io.tamada.pg.storage.AtomicFile;
import io.tamada.pg.storage.DataDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Carries out the steps of a major upgrade on this member's files. The caller runs one step at a
/// time, and stops and starts the server.
public final class LocalUpgrade {

    private static final System.Logger LOG = System.getLogger(LocalUpgrade.class.getName());
    private static final Duration POLL = Duration.ofMillis(20);

    /// The driver receives each chunk as text, and the agent's heap is small.
    private static final int CHUNK = 1 << 18;

    private final String scope;
    private final MemberName name;
    private final Supplier<ConfigDocument> postgresql;
    private final Path root;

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

    private PostgresInstance instance() {
        return new PostgresInstance(
                ServerSettings.of(scope, name, postgresql.get(), ConfigDocument.EMPTY),
                new CommandRunner(),
                new KeptSession(_ -> {
                    throw new SQLException("an upgrade keeps no session");
                }));
    }

    private @Nullable WorkFile recorded() throws IOException {
        return WorkFile.read(Volume.at(root));
    }

    private WorkFile work() throws IOException {
        WorkFile work = recorded();
        if (work == null) {
            throw new IOException(Volume.at(root).work() + " is missing");
        }
        return work;
    }

    private WorkFile workFor(Plan plan) throws IOException, InterruptedException {
        WorkFile work = recorded();
        if (work != null) {
            return work;
        }
        Installation own = programs(instance());
        return WorkFile.of(
                Volume.at(root),
                plan,
                own.version() == plan.from().version()
                        ? own.binDir().toString()
                        : plan.from().binDir());
    }

    static Installation programs(PostgresInstance instance) {
        Path configured = instance.settings.binDir;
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

    // ---- observing

    /// Returns the recorded stage. Without an upgrade this costs two system calls.
    public Stage stage() throws IOException {
        WorkFile work = recorded();
        return work == null ? Stage.NONE : work.stage();
    }

    public LocalState state() throws IOException, InterruptedException {
        WorkFile work = recorded();
        SystemId id = ControlBytes.systemId(root);
        return new LocalState(
                work == null ? null : work.summary(),
                id,
                id == null ? programs(instance()).version() : 0,
                server());
    }

    public LocalState.Server server() {
        return OsProcess.workingIn(root, ServerIdentity.PROGRAMS).isEmpty()
                        && !ServerRecord.isRunning(root)
                ? LocalState.Server.STOPPED
                : isStandby() ? LocalState.Server.STANDBY : LocalState.Server.PRIMARY;
    }

    /// Whether the data is marked to start as a standby.
    public boolean isStandby() {
        return new DataDirectory(root).hasStandbySignal();
    }

    /// Whether the old data is here, with programs that can start it.
    public boolean isWayBack() throws IOException, InterruptedException {
        WorkFile work = recorded();
        return work != null
                && work.stage() == Stage.PARKED
                && work.checkpoint() != null
                && work.summary().oldId().equals(ControlBytes.systemId(root))
                && new Installation(Path.of(work.from().binDir())).version()
                        == work.from().version();
    }

    /// Finds the obstacles to an upgrade, with a temporary cluster beside the data directory.
    ///
    /// @param members the names of all members
    /// @param leaderUrl the address of the primary; null on the primary itself
    public synchronized MemberCheck check(
            Path binDir, Set<String> members, @Nullable String leaderUrl)
            throws InterruptedException {
        return new UpgradeCheck(instance(), new Installation(binDir), members, hook() != null)
                .run(leaderUrl);
    }

    /// Removes the temporary cluster of a check whose agent was killed.
    public synchronized void tidy() throws IOException, InterruptedException {
        UpgradeCheck.removeScratch(Volume.at(root));
    }

    // ---- before the new primary starts

    /// Creates the empty new cluster while the old primary runs.
    public void prepare(Plan plan) throws IOException, SQLException, InterruptedException {
        WorkFile work = workFor(plan);
        PostgresInstance instance = instance();
        work.enter(Stage.PREPARED);
        Installation.kill(work.data().work(), work.data().next());
        new Swap(work, instance).discardNew();
        Volume wal = work.wal();
        try (Connection connection = Sql.open(instance.local().withTimeout(Queries.TIMEOUT))) {
            work.installUser(
                    NewCluster.create(
                            connection,
                            plan.to(),
                            work.data().next(),
                            wal == null ? null : wal.next(),
                            true));
        }
        work.enter(Stage.PREPARED);
    }

    /// Waits until the running standby has replayed a checkpoint record.
    ///
    /// @return false if it has not by the deadline
    public boolean awaitReplay(Checkpoint checkpoint, Deadline by)
            throws SQLException, InterruptedException {
        try (Connection connection = Sql.open(instance().local())) {
            while (!"t"
                    .equals(
                            Sql.one(
                                    connection,
                                    "SELECT pg_last_wal_replay_lsn() > '"
                                            + checkpoint.at()
                                            + "'"))) {
                if (by.hasPassed()) {
                    return false;
                }
                Thread.sleep(POLL);
            }
            return true;
        }
    }

    /// Records where the stopped server has ended.
    public void park(Plan plan) throws IOException, InterruptedException {
        WorkFile work = workFor(plan);
        ControlData control =
                plan.oldId().equals(ControlBytes.systemId(root))
                        ? instance().control.read(Binaries.QUICK)
                        : null;
        ControlData.State clean =
                name.equals(plan.leader())
                        ? ControlData.State.SHUT_DOWN
                        : ControlData.State.SHUT_DOWN_IN_RECOVERY;
        work.checkpoint(
                control != null && control.state() == clean
                        ? new Checkpoint(control.timeline().value(), control.checkpoint())
                        : null);
        if (name.equals(plan.held())) {
            // The user may change bin_dir before a rollback.
            ChosenPrograms.write(work.data(), work.from(), plan.to().version());
        }
        work.enter(Stage.PARKED);
    }

    /// Runs `pg_upgrade`, and writes what the standbys need. After a failure only [#restore] is
    /// possible.
    public void convert() throws IOException, InterruptedException {
        WorkFile work = work();
        Path next = work.data().next();
        FileTime stoppedAt = Files.getLastModifiedTime(root.resolve(ControlBytes.FILE));
        beginBuilding(work);
        Installation programs = new Installation(Path.of(work.to().binDir()));
        long begun = System.nanoTime();
        new PgUpgrade(instance(), Path.of(work.from().binDir()), programs, next, work.installUser())
                .convert();
        LOG.log(
                System.Logger.Level.INFO,
                "pg_upgrade took {0} ms",
                Long.toString(Duration.ofNanos(System.nanoTime() - begun).toMillis()));
        new Catalogs(work).write(stoppedAt, programs.control(next));
        OwnFiles.carry(root, next);
        built(work);
    }

    /// From here on, the tablespace directories of the new version belong to this upgrade.
    private static void beginBuilding(WorkFile work) throws IOException {
        for (Volume tablespace :
                work.stage().isUnchanged() ? work.tablespaces() : List.<Volume>of()) {
            List<Path> foreign = Trees.ofVersion(tablespace.path(), work.to().version());
            if (!foreign.isEmpty()) {
                throw new IOException(foreign.getFirst() + " already exists");
            }
        }
        work.enter(Stage.BUILDING);
    }

    private static void built(WorkFile work) throws IOException {
        work.built(ControlBytes.systemId(work.data().next()), ControlBytes.of(work.data().next()));
        work.enter(Stage.SWAPPING);
    }

    /// Puts the new data in place of the old.
    public void swap() throws IOException {
        new Swap(work(), instance()).forward();
    }

    private @Nullable String hook() {
        return postgresql.get().at("post_upgrade") instanceof String command && !command.isBlank()
                ? command
                : null;
    }

    /// Runs `postgresql.post_upgrade`, if it is set.
    public void announce(String action, int version) throws IOException, InterruptedException {
        String hook = hook();
        if (hook != null) {
            PostgresInstance instance = instance();
            CommandResult result =
                    instance.runner.run(
                            Command.of(ShellWords.split(hook))
                                    .plus(List.of(action, Integer.toString(version), scope)),
                            instance.settings.startTimeout);
            if (!result.succeeded()) {
                throw new IOException(result.problem("post_upgrade"));
            }
        }
    }

    // ---- on a standby

    /// Builds the new data from this standby's table files and the primary's system catalogs.
    ///
    /// @throws SQLException if the primary cannot be read
    /// @throws IOException if the table files cannot be kept
    public void link(String primaryUrl) throws IOException, SQLException, InterruptedException {
        WorkFile work = work();
        PostgresInstance instance = instance();
        Path next = emptyNext(work, instance);
        beginBuilding(work);
        Volume wal = work.wal();
        if (wal != null) {
            Trees.link(next.resolve("pg_wal"), wal.next());
        }
        Catalogs catalogs = new Catalogs(work);
        try (Connection primary = Sql.open(UpgradeCheck.source(instance, primaryUrl))) {
            try (FileChannel file = catalogs.create(next.resolve(Catalogs.FILE))) {
                download(primary, Channels.newOutputStream(file));
            }
            // After a failover the segment may have another timeline.
            String segment = catalogs.unpack();
            if (Sql.one(
                            primary,
                            "SELECT 1 FROM pg_ls_dir('pg_wal', false, false) AS f WHERE substr(f, 9) = substr("
                                    + Sql.literal(segment)
                                    + ", 9)")
                    == null) {
                throw new IOException("the primary no longer has WAL segment " + segment);
            }
        }
        OwnFiles.carry(root, next);
        boolean _ =
                AtomicFile.write(
                        next.resolve("standby.signal"), "", AtomicFile.permissionsIn(next));
        Installation.run(
                new Installation(Path.of(work.to().binDir()))
                        .command("initdb", "--sync-only", next.toString()));
        built(work);
    }

    private static void download(Connection primary, OutputStream out)
            throws IOException, SQLException, InterruptedException {
        try (Statement statement = primary.createStatement()) {
            byte[] chunk;
            long offset = 0;
            do {
                try (ResultSet rows =
                        statement.executeQuery(
                                "SELECT pg_read_binary_file('"
                                        + Catalogs.FILE
                                        + "', "
                                        + offset
                                        + ", "
                                        + CHUNK
                                        + ", true)")) {
                    chunk = rows.next() ? rows.getBytes(1) : null;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (chunk == null) {
                    throw new IOException("the primary has no file " + Catalogs.FILE);
                }
                out.write(chunk);
                offset += chunk.length;
            } while (chunk.length == CHUNK);
        }
    }

    private Path emptyNext(WorkFile work, PostgresInstance instance) throws IOException {
        new Swap(work, instance).discardNew();
        for (Volume volume : work.volumes()) {
            Trees.create(volume.next(), root);
        }
        return work.data().next();
    }

    /// Prepares to replace the old data with an empty directory, which the member then fills as
    /// usual.
    public void setAside(SystemId newId) throws IOException {
        WorkFile work = work();
        PostgresInstance instance = instance();
        // What is set aside is deleted later, so it must be known to be the cluster's.
        String unknown =
                ControlBytes.systemId(root) == null ? DataReplacement.obstacle(instance) : null;
        if (unknown != null) {
            throw new IOException(unknown);
        }
        emptyNext(work, instance);
        work.built(newId, "");
        work.enter(Stage.SWAPPING);
    }

    // ---- afterwards

    /// Hands the new data over to the failover policy.
    public void join() throws IOException {
        work().enter(Stage.JOINED);
    }

    /// Rebuilds the planner statistics on the primary.
    ///
    /// @return advice about extensions that have a newer version; empty if there is none
    public String analyze(Plan plan) throws IOException, SQLException, InterruptedException {
        PostgresInstance instance = instance();
        Sql.Target local = instance.local().withTimeout(Queries.TIMEOUT);
        try (ToolLogin login =
                ToolLogin.to(instance, local.address(), local.role(), local.database())) {
            Installation.run(
                    programs(instance)
                            .command(
                                    "vacuumdb",
                                    "--all",
                                    "--analyze-in-stages",
                                    "--maintenance-db=" + login.conninfo())
                            .plus(
                                    plan.to().version() >= 18
                                            ? List.of("--missing-stats-only")
                                            : List.of())
                            .with(login.environment()));
        }
        return Queries.inEachDatabase(
                        local,
                        "SELECT quote_ident(name) FROM pg_available_extensions WHERE installed_version <> default_version")
                .entrySet()
                .stream()
                .map(each ->
                        "run ALTER EXTENSION "
                                + each.getKey()
                                + " UPDATE in "
                                + String.join(", ", each.getValue()))
                .collect(Collectors.joining("; "));
    }

    /// Deletes the old data and the record.
    public void cleanUp() throws IOException {
        Files.deleteIfExists(root.resolve(Catalogs.FILE));
        WorkFile work = recorded();
        if (work != null) {
            new Swap(work, instance()).deleteOld();
            work.remove();
        }
    }

    /// Kills the tools of an interrupted step, and the server that they run on the new data.
    public void killTools() throws IOException, InterruptedException {
        Installation.kill(Volume.at(root).work(), Volume.at(root).next());
    }

    /// Returns to the old version.
    ///
    /// @param plan needed only by a member that joined after the upgrade, and so has no record
    public void restore(@Nullable Plan plan) throws IOException, InterruptedException {
        WorkFile work = plan == null ? work() : workFor(plan);
        if (work.stage() == Stage.NONE) {
            work.enter(Stage.JOINED);
        }
        new Swap(work, instance()).back();
    }
}
