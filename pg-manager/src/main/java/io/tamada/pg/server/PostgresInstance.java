package io.tamada.pg.server;

import io.tamada.pg.Credentials;
import io.tamada.pg.config.AutoConf;
import io.tamada.pg.config.ConfigFiles;
import io.tamada.pg.config.ParameterTrial;
import io.tamada.pg.config.ServerSettings;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.LocalAddress;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.DataDirectory;
import io.tamada.pg.storage.IntentFile;
import io.tamada.pg.storage.PgVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One server on this machine: its settings and what follows from them. Replaced as a whole when
/// the settings change.
public final class PostgresInstance {

    static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

    public final ServerSettings settings;
    public final DataDirectory data;
    public final CommandRunner runner;
    public final Binaries binaries;
    public final ControlFile control;
    public final Postmaster postmaster;
    public final ConfigFiles files;
    public final IntentFile intents;
    public final AutoConf autoConf;
    public final ParameterTrial trial;
    public final KeptSession sql;

    /// @param sql outlives a change of the settings
    public PostgresInstance(ServerSettings settings, CommandRunner runner, KeptSession sql) {
        this.sql = sql;
        this.settings = settings;
        this.runner = runner;
        data = new DataDirectory(settings.dataDir);
        binaries = new Binaries(settings);
        trial = new ParameterTrial(binaries, runner);
        control = new ControlFile(data, binaries, runner);
        postmaster = new Postmaster(data, binaries.name("postgres"));
        files = new ConfigFiles(settings, data);
        intents = new IntentFile(data, settings.pgpass);
        autoConf = new AutoConf(data);
    }

    /// The version whose rules count: that of the programs if they fit the data, else that of the
    /// data.
    public PgVersion version() throws InterruptedException {
        PgVersion installed = binaries.version(runner);
        PgVersion ofData = data.version();
        return !ofData.isKnown() || installed.major() == ofData.major() ? installed : ofData;
    }

    /// Null when the server can be started here, else what to do about it.
    public @Nullable String obstacle() throws InterruptedException {
        if (runsAsRoot()) {
            return "PostgreSQL can't run as root: start the agent as the user that owns the data directory";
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
            return "the data directory "
                    + data.root()
                    + " is of PostgreSQL "
                    + ofData.majorText()
                    + ", but the programs are of "
                    + installed.majorText()
                    + ": set postgresql.bin_dir to those of "
                    + ofData.majorText()
                    + " or upgrade the data";
        }
        return null;
    }

    /// Null when the data directory can be written, or made; else what to do about it.
    public @Nullable String unwritable() {
        Path directory = data.root();
        if (Files.exists(directory)) {
            return Files.isWritable(directory) ? null : "data directory " + directory + notOurs();
        }
        Path parent = directory.getParent();
        while (parent != null && !Files.exists(parent)) {
            parent = parent.getParent();
        }
        return parent != null && Files.isWritable(parent)
                ? null
                : "data directory " + directory + " can't be made: " + parent + notOurs();
    }

    private static String notOurs() {
        return " is not writable for user "
                + System.getProperty("user.name")
                + ": change its owner";
    }

    private static boolean runsAsRoot() {
        try {
            return Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return "root".equals(System.getProperty("user.name"));
        }
    }

    /// A parameter's value as the stopped server would have it; empty when it can't tell.
    public String configured(String parameter) throws InterruptedException {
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
        return result.succeeded() ? result.out().strip() : "";
    }

    /// How to reach the local server, as it listens right now.
    public Sql.Target local() {
        return target(localAddress(settings.useUnixSocket), settings.superuser, settings.database);
    }

    /// The running server's address; the configured one may wait for a restart.
    public ServerAddress localAddress(boolean overSocket) {
        PostmasterFile file = PostmasterFile.read(data.root());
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

    /// Who may read another server's files: before PostgreSQL 11 the superuser alone.
    public Credentials rewindRole() {
        PgVersion version = data.version();
        return version.isKnown() && !version.atLeast(110_000)
                ? settings.superuser
                : settings.rewind;
    }

    /// How to reach another server.
    public Sql.Target target(ServerAddress address, Credentials role, String database) {
        return new Sql.Target(
                address,
                database,
                role,
                "Tamada " + settings.name,
                Sql.Replication.NO,
                false,
                ANSWER_TIMEOUT,
                STATEMENT_TIMEOUT);
    }

    /// How far the running server is: `starting`, `stopping`, `ready` or `standby`, the word in its
    /// pid file. Before PostgreSQL 10 there is none, and the server is asked.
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

    /// Where the server's own output goes until it has its log files.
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
