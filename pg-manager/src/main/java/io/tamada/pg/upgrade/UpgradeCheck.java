package io.tamada.pg.upgrade;

import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DetachedLauncher;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ReplicaMethod;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds everything on this member that would make an upgrade fail, or that the upgrade would not
/// carry over. The check continues after an obstacle, so that all are reported at once.
final class UpgradeCheck {

    private static final int OLDEST_SOURCE = 13;

    /// Earlier versions of `pg_upgrade` rename the table files.
    private static final int OLDEST_TARGET = 15;

    private static final List<String> PROGRAMS =
            List.of(
                    "postgres",
                    "initdb",
                    "pg_ctl",
                    "pg_upgrade",
                    "pg_controldata",
                    "pg_resetwal",
                    "pg_dump",
                    "pg_dumpall",
                    "pg_restore",
                    "psql",
                    "vacuumdb",
                    "pg_basebackup",
                    "pg_rewind",
                    "pg_waldump");
    private static final Duration POLL = Duration.ofMillis(20);
    private static final String MANUALLY = "use the manual procedure";
    private static final Pattern SYNC_COUNT =
            Pattern.compile("(?i)\\s*(?:first|any)?\\s*(\\d{1,9})\\s*\\(");

    private final ServerSettings settings;
    private final Logins logins;
    private final Actions actions;
    private final DataDirectory cluster;
    private final Installation old;
    private final Installation programs;
    private final Set<String> members;
    private final boolean hasHook;
    private final Consumer<String> progress;
    private final List<Finding> findings = new ArrayList<>();
    private int from;
    private int to;
    private StorageCheck.Space space = new StorageCheck.Space(0, 0, 0);
    private MemberCheck.SyncNeed sync = MemberCheck.SyncNeed.NONE;
    private String whyClone = "";
    private boolean delayed;

    UpgradeCheck(
            ServerSettings settings,
            Logins logins,
            Actions actions,
            Installation programs,
            Set<String> members,
            boolean hasHook,
            Consumer<String> progress) {
        this.progress = progress;
        this.settings = settings;
        this.logins = logins;
        this.actions = actions;
        cluster = new DataDirectory(settings.dataDir);
        this.old = LocalUpgrade.programs(settings);
        this.programs = programs;
        this.members = members;
        this.hasHook = hasHook;
    }

    private interface CheckStep {
        void run() throws IOException, SQLException, InterruptedException;
    }

    /// @param leaderUrl null on the primary
    MemberCheck run(@Nullable String leaderUrl) throws InterruptedException {
        checkPrograms();
        boolean runnable = findings.isEmpty();
        StorageCheck storage = new StorageCheck(cluster, from, to, findings);
        attempt("the directories cannot be checked", storage::checkDirectories);
        attempt("the unarchived WAL cannot be checked", this::checkSpool);
        attempt(
                "PostgreSQL cannot be queried",
                () -> {
                    try (Connection server = Sql.open(local())) {

                        if (leaderUrl == null) {
                            checkPrimary(server);
                            sync = syncNeed(server);
                        } else {
                            whyClone = whyClone(server, leaderUrl);
                            checkReplicaMethods();
                        }
                        Databases databases = Databases.read(local());
                        space =
                                storage.checkSpace(
                                        server, databases.catalogBytes(), !whyClone.isEmpty());
                        checkArchiver(server, leaderUrl == null);
                        checkEncryption(server);
                        if (runnable) {
                            attempt(
                                    "a cluster of the new version cannot be created",
                                    () -> rehearse(server, databases, leaderUrl == null));
                        }
                    }
                });
        return new MemberCheck(
                new UpgradeRecord.Programs(from, old.binDir().toString()),
                target(),
                whyClone,
                delayed,
                space.dataBytes(),
                space.freeBytes(),
                space.freeWalBytes(),
                sync,
                findings);
    }

    private UpgradeRecord.Programs target() {
        return new UpgradeRecord.Programs(to, programs.binDir().toString());
    }

    private Sql.Target local() {
        return logins.local().withTimeout(Queries.TIMEOUT);
    }

    private void attempt(String failure, CheckStep part) throws InterruptedException {
        try {
            part.run();
        } catch (SQLException e) {
            problem(failure + ": " + Sql.problem(e), "");
        } catch (IOException e) {
            problem(failure + ": " + (e instanceof FileSystemException ? e : Errors.text(e)), "");
        }
    }

    private void problem(String message, String remedy) {
        findings.add(MemberCheck.BLOCKED.finding(message, remedy));
    }

    private void warning(String message, String remedy) {
        findings.add(MemberCheck.RISK.finding(message, remedy));
    }

    private void checkPrograms() throws InterruptedException {
        from = Installation.major(cluster.version());
        to = programs.version();
        List<String> missing =
                PROGRAMS.stream()
                        .filter(name -> !Files.isExecutable(programs.binDir().resolve(name)))
                        .toList();
        if (!missing.isEmpty()) {
            problem(
                    programs.binDir() + " lacks " + String.join(", ", missing),
                    "install the server and client packages of the new version on every host");
        } else if (to <= from) {
            problem(
                    to == 0
                            ? programs.binDir().resolve("postgres") + " cannot be run"
                            : "the data has version "
                                    + from
                                    + ", and "
                                    + programs.binDir()
                                    + " has version "
                                    + to,
                    "specify the binaries of a later major version");
        } else if (from < OLDEST_SOURCE || to < OLDEST_TARGET || to > PostgresVersions.NEWEST) {
            problem(
                    "upgrades are supported from version %d or later to versions %d to %d"
                            .formatted(OLDEST_SOURCE, OLDEST_TARGET, PostgresVersions.NEWEST),
                    MANUALLY);
        }
        if (old.version() != from) {
            problem(
                    old.binDir() + " does not have the programs of version " + from,
                    "keep the old version installed and in postgresql.bin_dir");
        }
        if (!settings.binNames.isEmpty()) {
            problem(
                    "pg_upgrade needs the usual program names, but postgresql.bin_name is set",
                    MANUALLY);
        }
    }

    private void checkPrimary(Connection server) throws SQLException {
        String logical =
                "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";
        if (from < 17) {
            Queries.column(server, logical)
                    .forEach(slot ->
                            warning(
                                    "logical slot "
                                            + slot
                                            + " is not carried over from a version before 17",
                                    "let its consumer catch up first, and resynchronize it afterwards"));
            Queries.column(server, "SELECT subname FROM pg_subscription")
                    .forEach(name ->
                            warning(
                                    "subscription " + name + " loses its state and is disabled",
                                    "recreate it afterwards"));
        } else {
            Queries.column(server, logical + " AND NOT active")
                    .forEach(slot ->
                            problem(
                                    "logical slot "
                                            + slot
                                            + " has no consumer, but pg_upgrade requires that all its changes have been consumed",
                                    "start the consumer; only if it is gone for good, drop the slot"));
        }
        Queries.column(
                        server,
                        "SELECT application_name FROM pg_stat_replication r WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = r.pid AND slot_type = 'logical')")
                .stream()
                .filter(name -> !members.contains(name))
                .forEach(name ->
                        warning(
                                "'"
                                        + name
                                        + "' streams from this cluster but is not a member, and will stop",
                                "recreate standby clusters and WAL receivers afterwards"));
        if (!hasHook && !UpgradeTargetCluster.setting(server, "archive_mode").equals("off")) {
            problem(
                    "the new version would archive its WAL into the archive of the old one",
                    "set postgresql.post_upgrade to a command that prepares the archive, or to /bin/true if it needs none");
        }
    }

    private static MemberCheck.SyncNeed syncNeed(Connection server) throws SQLException {
        String names = UpgradeTargetCluster.setting(server, "synchronous_standby_names");
        Matcher count = SYNC_COUNT.matcher(names);
        return new MemberCheck.SyncNeed(
                names.isBlank() ? 0 : count.lookingAt() ? Integer.parseInt(count.group(1)) : 1,
                Queries.column(
                        server,
                        "SELECT application_name FROM pg_stat_replication WHERE sync_priority > 0"));
    }

    private void checkArchiver(Connection server, boolean primary)
            throws IOException, SQLException {
        String mode = UpgradeTargetCluster.setting(server, "archive_mode");
        int waiting = mode.equals("off") ? 0 : ArchiveBacklog.files(cluster.walDirectory()).size();
        boolean fails =
                waiting > 0
                        && "t"
                                .equals(
                                        Sql.one(
                                                server,
                                                "SELECT last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_archiver"));
        boolean unset =
                primary
                        && !mode.equals("off")
                        && Sql.one(
                                        server,
                                        "SELECT 1 FROM pg_settings WHERE name IN ('archive_command', 'archive_library') AND setting <> ''")
                                == null;
        if (fails || unset) {
            problem(
                    "the archiver does not work, and " + waiting + " WAL files are waiting",
                    "repair archive_command; the backups of the old version need them");
        } else if (primary && waiting > ArchiveBacklog.NORMAL) {
            warning(
                    "the archiver is " + waiting + " WAL files behind",
                    "the upgrade waits for it, while clients are still served");
        } else if (!primary && waiting > (mode.equals("always") ? ArchiveBacklog.NORMAL : 0)) {
            warning(
                    "this standby has " + waiting + " WAL files that are not archived",
                    "wait for them; otherwise they are kept in a directory named *.unarchived-ID");
        }
    }

    /// Percona documents that plain `pg_upgrade` corrupts such a cluster.
    private void checkEncryption(Connection server) throws SQLException {
        if (UpgradeTargetCluster.setting(server, "shared_preload_libraries").contains("pg_tde")) {
            problem(
                    "the cluster uses pg_tde, whose encrypted data pg_upgrade would corrupt",
                    "use the upgrade procedure of pg_tde");
        }
    }

    /// Checks that no WAL is waiting in the agent's spool. Nothing would archive it once the system
    /// identifier has changed.
    private void checkSpool() throws IOException, InterruptedException {
        int waiting =
                Archive.countNeededInSpool(
                        cluster,
                        new ControlFile(
                                cluster, new Binaries(() -> settings), new CommandRunner()));
        if (waiting > 0) {
            problem(
                    waiting + " WAL files from before a change of roles are not archived",
                    "resolve the alarm wal_not_archived; the backups of the old version need them");
        }
    }

    private void checkReplicaMethods() {
        if (settings.replicaMethods.stream()
                .noneMatch(ReplicaMethod.BaseBackupMethod.class::isInstance)) {
            warning(
                    "create_replica_methods lacks basebackup, so this member cannot be cloned until there is a backup of the new version",
                    "add basebackup, or take a backup as soon as the new primary runs");
        }
    }

    /// Returns the login with which a standby reads the primary's files.
    static Sql.Target source(Logins logins, String url) throws IOException {
        ServerAddress address = ServerAddress.ofUrl(url);
        if (address == null) {
            throw new IOException("the primary's address is invalid: " + url);
        }
        return logins.asRewind(address).withTimeout(Duration.ofSeconds(30));
    }

    private String whyClone(Connection server, String leaderUrl) throws IOException, SQLException {
        delayed =
                !UpgradeTargetCluster.setting(server, "recovery_min_apply_delay").equals("0")
                        || "t".equals(Sql.one(server, "SELECT pg_is_wal_replay_paused()"));
        if (delayed) {
            return "its WAL replay is delayed or paused";
        }
        try (RemoteSession primary = logins.open(source(logins, leaderUrl))) {
            primary.rows(
                    "SELECT pg_read_binary_file('PG_VERSION', 0, 1, true), pg_ls_dir('pg_tblspc', false, false)");
            return Objects.equals(primary.one(PageFormat.QUERY), Sql.one(server, PageFormat.QUERY))
                    ? ""
                    : "its data checksums or its page format differ from the primary's";
        } catch (SQLException e) {
            return "postgresql.authentication.rewind cannot read the primary's files: "
                    + Sql.problem(e);
        }
    }

    // The checks that need a temporary cluster.

    private static Path scratch(Volume data) {
        return SideFile.UPGRADE_CHECK.of(data.path());
    }

    static void removeScratch(Actions actions, Volume data)
            throws IOException, InterruptedException {
        if (UpgradeFileOperations.exists(scratch(data))) {
            Installation.kill(actions, scratch(data), scratch(data).resolve("new"));
            FileTrees.delete(scratch(data));
        }
    }

    private void rehearse(Connection server, Databases databases, boolean primary)
            throws IOException, SQLException, InterruptedException {
        Volume data = Volume.at(cluster.root());
        removeScratch(actions, data);
        Path next = UpgradeFileOperations.create(scratch(data), data.path()).resolve("new");
        try (ScratchDirectory temporary = ScratchDirectory.create("tamada-")) {
            Path sockets = temporary.path();
            String user =
                    UpgradeTargetCluster.create(settings, server, target(), next, null, false);
            progress.accept("checking the extensions");
            attempt(
                    "the extensions cannot be checked",
                    () ->
                            whileRunning(
                                    next,
                                    sockets,
                                    List.of("--shared_preload_libraries="),
                                    () -> checkExtensions(databases, sockets, user)));
            progress.accept("running pg_upgrade --check");
            attempt("the data is not compatible", () -> runPgUpgradeCheck(next, user, primary));
            if (primary) {
                checkSchema(next, sockets, user);
            }
            attempt(
                    "version " + to + " does not start with this member's configuration",
                    () -> {
                        UserFiles.carryOver(data.path(), next);
                        whileRunning(
                                next,
                                sockets,
                                List.of(
                                        "--config-file="
                                                + new ConfigFiles(() -> settings, cluster).conf()),
                                () -> {});
                    });
        } finally {
            removeScratch(actions, data);
        }
    }

    /// The standbys have the same catalogs as the primary, and so the same warnings.
    private void runPgUpgradeCheck(Path next, String user, boolean primary)
            throws IOException, InterruptedException {
        List<UpgradeWarning> warnings =
                new PgUpgrade(settings, logins, old.binDir(), programs, next, user).check();
        if (primary) {
            warnings.forEach(warning -> findings.add(warning.finding()));
        }
    }

    private void checkSchema(Path next, Path sockets, String user)
            throws SQLException, InterruptedException {
        List<String> errors = new ArrayList<>();
        try {
            whileRunning(
                    next,
                    sockets,
                    List.of(),
                    () ->
                            errors.addAll(
                                    SchemaTrial.errors(
                                            settings,
                                            logins,
                                            programs,
                                            next.resolveSibling("schema.sql"),
                                            sockets,
                                            user,
                                            progress)));
        } catch (IOException e) {
            errors.add(Errors.text(e));
        }
        errors.forEach(error ->
                findings.add(
                        MemberCheck.SCHEMA.finding(
                                "the schema did not load into version " + to + ": " + error,
                                "install the current minor release of the new version, or change or drop that object; otherwise the upgrade probably fails and is rolled back")));
    }

    private void checkExtensions(Databases databases, Path sockets, String user)
            throws SQLException {
        try (Connection next =
                Sql.open(
                        logins.target(
                                        new ServerAddress(sockets.toString(), "5432"),
                                        new Credentials(user, null, null, Map.of()),
                                        "postgres")
                                .withTimeout(Queries.TIMEOUT))) {
            List<String> available =
                    Queries.column(next, "SELECT name FROM pg_available_extensions");
            databases
                    .extensions()
                    .forEach((name, users) -> {
                        if (!available.contains(name)) {
                            problem(
                                    "extension " + name + " is not installed for version " + to,
                                    "install it, or drop it in " + String.join(", ", users));
                        }
                    });
        }
    }

    /// Runs a step while a temporary server is up. That server shares no address, archive or log
    /// with the real one.
    private void whileRunning(Path data, Path sockets, List<String> options, CheckStep part)
            throws IOException, SQLException, InterruptedException {
        Path log = data.resolveSibling("server.log");
        Files.deleteIfExists(log);
        List<String> argv =
                new ArrayList<>(
                        programs.command(
                                        "postgres",
                                        "-D",
                                        data.toString(),
                                        "--data_directory=" + data,
                                        "--listen_addresses=",
                                        "--port=5432",
                                        "--unix_socket_directories=" + sockets,
                                        "--external_pid_file=" + sockets.resolve("pid"),
                                        "--archive_mode=off",
                                        "--autovacuum=off",
                                        "--fsync=off",
                                        "--shared_buffers=16MB",
                                        "--huge_pages=off",
                                        "--logging_collector=off",
                                        "--log_destination=stderr",
                                        "--log_line_prefix=")
                                .argv());
        argv.addAll(options);
        OsProcess server = DetachedLauncher.launch(argv, data, log, Map.of());
        try {
            boolean _ =
                    Wait.until(
                            settings.startTimeout,
                            POLL,
                            () -> server == null || !server.isAlive() || isReady(data));
            if (server == null || !server.isAlive() || !isReady(data)) {
                throw new IOException(
                        PostgresText.read(log).lines().stream()
                                .filter(line ->
                                        !line.matches(
                                                ".*(starting PostgreSQL|listening on|is shut down).*"))
                                .limit(20)
                                .collect(Collectors.joining(" | ")));
            }
            part.run();
        } finally {
            if (server != null && server.signal(Signal.INT)) {
                boolean _ = server.awaitExit(Binaries.SHORT_TIMEOUT);
            }
        }
    }

    private static boolean isReady(Path data) throws IOException {
        PostmasterFile file = PostmasterFile.load(data);
        return file != null && file.status().equals("ready");
    }
}
