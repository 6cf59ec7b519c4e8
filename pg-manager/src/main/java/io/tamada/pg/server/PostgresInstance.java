package io.tamada.pg.server;

import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.IntentFile;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.hba.InitialRules;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.HostException;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.LocalAddress;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.SessionOptions;
import io.tamada.pg.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The settings of the local server and the components derived from them. Replaced as a whole when
/// the settings change.
public final class PostgresInstance {

    static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

    public final ServerSettings settings;
    public final DataDirectory data;
    public final CommandRunner runner;
    public final DataWriters writers;
    public final Binaries binaries;
    public final ControlFile control;
    public final Postmaster postmaster;
    public final ConfigFiles files;
    public final IntentFile intents;
    public final AutoConf autoConf;

    public final KeptSession sql;

    /// @param sql outlives a change of the settings
    public PostgresInstance(ServerSettings settings, CommandRunner runner, KeptSession sql) {
        this(settings, runner, sql, null);
    }

    /// Returns an instance apart from the manager's, without a persistent session.
    public static PostgresInstance detached(ServerSettings settings) {
        return new PostgresInstance(
                settings,
                new CommandRunner(),
                new KeptSession(_ -> {
                    throw new SQLException("this instance keeps no session");
                }));
    }

    /// Returns the same server with other settings.
    public PostgresInstance with(ServerSettings changed) {
        return new PostgresInstance(changed, runner, sql, postmaster);
    }

    private PostgresInstance(
            ServerSettings settings,
            CommandRunner runner,
            KeptSession sql,
            @Nullable Postmaster earlier) {
        this.sql = sql;
        this.settings = settings;
        this.runner = runner;
        writers = new DataWriters(settings.dataDir, runner);
        data = new DataDirectory(settings.dataDir);
        binaries = new Binaries(settings);

        control = new ControlFile(data, binaries, runner);
        postmaster = earlier != null ? earlier : new Postmaster(data, binaries.name("postgres"));
        postmaster.addProgram(binaries.name("postgres"));
        files = new ConfigFiles(settings, data);
        intents = new IntentFile(data, settings.pgpass);
        autoConf = new AutoConf(data);
    }

    /// Returns the version of the binaries if their major version matches the data, otherwise the
    /// version of the data.
    public PgVersion version() throws InterruptedException {
        PgVersion installed = binaries.version(runner);
        PgVersion ofData = data.version();
        return !ofData.isKnown() || installed.major() == ofData.major() ? installed : ofData;
    }

    /// Returns null if the server can be started, otherwise the problem and its remedy.
    public @Nullable String obstacle() throws InterruptedException {
        if (OwnUser.isRoot()) {
            return "PostgreSQL cannot run as root: start the agent as the user that "
                    + "owns the data directory";
        }
        String missing = binaries.missing("postgres");
        if (missing == null) {
            missing = binaries.missing("pg_controldata");
        }
        if (missing != null) {
            return missing;
        }
        PgVersion ofData = data.version();
        PgVersion installed = binaries.versionNow(runner);
        if (ofData.isKnown() && installed.isKnown() && installed.major() != ofData.major()) {
            return "data directory "
                    + data.root()
                    + " was initialized by PostgreSQL "
                    + ofData.majorText()
                    + ", but the binaries are version "
                    + installed.majorText()
                    + ": set postgresql.bin_dir to the binaries of version "
                    + ofData.majorText()
                    + " or upgrade the data";
        }
        return null;
    }

    /// Returns why a server that is stopped now could not be started again; null if programs can be
    /// started.
    public @Nullable String unstartable() throws InterruptedException {
        String missing = binaries.missing("postgres");
        if (missing != null) {
            return missing;
        }
        CommandResult result =
                runner.run(Command.of(binaries.path("postgres"), "--version"), Binaries.QUICK);
        return result.isInconclusive() ? result.problem("postgres") : null;
    }

    /// Returns null if the data directory is writable or can be created, otherwise the problem and
    /// its remedy.
    public @Nullable String unwritable() {
        Path directory = data.root();
        if (Files.exists(directory)) {
            return Files.isWritable(directory) ? null : "data directory " + directory + notOurs();
        }
        Path parent = Mounts.nearestExisting(directory);
        return Files.isWritable(parent)
                ? null
                : "cannot create data directory " + directory + ": " + parent + notOurs();
    }

    /// Returns why the data directory's content forbids populating it; null if it is a cluster or a
    /// part of one, has only PostgreSQL's files, or was left by a recorded clone or bootstrap.
    public @Nullable String foreignContent() {
        return data.hasData() || data.hasRemains() || intents.kind().fills()
                ? null
                : data.foreignContent();
    }

    private static String notOurs() {
        return " is not writable for user "
                + System.getProperty("user.name")
                + ": change its owner";
    }

    /// Returns a parameter's value from the configuration files; empty if PostgreSQL rejects them
    /// or the name.
    ///
    /// @throws HostException if PostgreSQL could not be asked
    public String configured(String parameter) throws HostException, InterruptedException {
        CommandResult result =
                runner.run(
                        Command.of(
                                binaries.path("postgres"),
                                "-D",
                                data.root().toString(),
                                "--config-file=" + files.conf(),
                                "-C",
                                parameter),
                        Binaries.QUICK);
        if (result.isInconclusive()) {
            throw new HostException(result.problem("postgres -C " + parameter));
        }
        return result.succeeded() ? result.out().strip() : "";
    }

    /// Returns the connection target for the local server's current address.
    public Sql.Target local() {
        return local(usesSocket());
    }

    /// Whether the agent prefers the Unix-domain socket for its own server.
    public boolean usesSocket() {
        return usesSocket(files::activeHba);
    }

    /// The same under other access rules, which are read only if they matter.
    public boolean usesSocket(Supplier<List<String>> hba) {
        return settings.useUnixSocket
                || (settings.superuser.password() == null
                        && InitialRules.keepAgentOnSocket(hba.get()));
    }

    public Sql.Target local(boolean overSocket) {
        return target(localAddress(overSocket), true, settings.superuser, settings.database);
    }

    /// Returns the running server's address. The configured one may be pending a restart.
    public ServerAddress localAddress(boolean overSocket) {
        PostmasterFile file = postmaster.file();
        String port =
                file == null || file.port() == 0
                        ? settings.listen.port()
                        : Integer.toString(file.port());
        if (overSocket && file != null && file.socketDirectory().startsWith("/")) {
            return new ServerAddress(file.socketDirectory(), port);
        }
        if (file != null
                && file.port() != 0
                && file.listenAddress().isEmpty()
                && !file.status().isEmpty()
                && file.socketDirectory().startsWith("/")) {
            return new ServerAddress(file.socketDirectory(), port);
        }
        String listens =
                file == null || file.listenAddress().isEmpty()
                        ? settings.listen.host()
                        : file.listenAddress();
        return new ServerAddress(LocalAddress.reachable(listens), port);
    }

    /// Returns the role that may read another server's files. Before PostgreSQL 11 only the
    /// superuser may.
    public Credentials rewindRole() {
        PgVersion version = data.version();
        return version.isKnown() && !version.atLeast(110_000)
                ? settings.superuser
                : settings.rewind;
    }

    /// Returns the connection target for another server.
    public Sql.Target target(ServerAddress address, Credentials role, String database) {
        return target(address, false, role, database);
    }

    private Sql.Target target(
            ServerAddress address, boolean isLocal, Credentials role, String database) {
        return new Sql.Target(
                address,
                isLocal,
                database,
                role,
                "Tamada " + settings.name,
                Sql.Replication.NO,
                false,
                ANSWER_TIMEOUT,
                STATEMENT_TIMEOUT,
                SessionOptions.againstTriggers(data.version().number(), isSuperuser(role)));
    }

    /// Returns `PGOPTIONS` for a PostgreSQL tool that logs in with this role.
    public String toolOptions(Credentials role) {
        return SessionOptions.ofTool(data.version().number(), isSuperuser(role));
    }

    private boolean isSuperuser(Credentials role) {
        return Objects.equals(role.username(), settings.superuser.username());
    }

    /// Returns the status in the PID file: `starting`, `stopping`, `ready` or `standby`. Before
    /// PostgreSQL 10 the file has no status, so the server is queried.
    public String status(PostmasterFile file) {
        PgVersion version = data.version();
        if (!file.status().isEmpty() || !version.isKnown() || version.atLeast(100_000)) {
            return file.status();
        }
        try {
            sql.execute("SELECT 1");
            return "ready";
        } catch (SQLException e) {
            return Sql.isStarting(e) || file.port() == 0 ? "starting" : "";
        }
    }

    /// Returns the file that receives the server's output until its logging collector starts.
    public Path serverLog() {
        if (settings.serverLog != null) {
            return settings.serverLog;
        }
        Path sibling = data.root().resolveSibling(data.root().getFileName() + ".log");
        boolean usable =
                Files.exists(sibling)
                        ? Files.isWritable(sibling) && Files.isRegularFile(sibling)
                        : Files.isWritable(sibling.toAbsolutePath().getParent());
        return usable ? sibling : data.file("postmaster.log");
    }
}
