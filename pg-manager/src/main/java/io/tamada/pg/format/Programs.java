package io.tamada.pg.format;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.HostException;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.sql.PgVersion;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Runs PostgreSQL's binaries to find out their version, their parameters, and whether they can run
/// on a data directory.
public final class Programs {

    private final DataDirectory data;
    private final Binaries binaries;
    private final CommandRunner runner;

    public Programs(DataDirectory data, Binaries binaries, CommandRunner runner) {
        this.data = data;
        this.binaries = binaries;
        this.runner = runner;
    }

    /// Returns the version of the binaries if their major version matches the data, otherwise the
    /// version of the data.
    public PgVersion version() throws InterruptedException {
        PgVersion installed = binaries.version(runner);
        PgVersion ofData = data.version();
        return !ofData.isKnown() || installed.major() == ofData.major() ? installed : ofData;
    }

    /// Returns nothing if the server can be started, otherwise the problem and its remedy.
    public Optional<Finding> obstacle() throws InterruptedException {
        if (OwnUser.isRoot()) {
            return Optional.of(
                    AlarmCode.START_FAILED.finding(
                            "PostgreSQL cannot run as root",
                            "start the agent as the user that owns the data directory"));
        }
        Optional<Finding> missing =
                binaries.missing("postgres").or(() -> binaries.missing("pg_controldata"));
        if (missing.isPresent()) {
            return missing;
        }
        return checkMajorVersion(data, binaries.versionNow(runner));
    }

    /// Finds data that this version of the binaries cannot start.
    public static Optional<Finding> checkMajorVersion(DataDirectory data, PgVersion installed) {
        PgVersion ofData = data.version();
        if (ofData.isKnown() && installed.isKnown() && installed.major() != ofData.major()) {
            return Optional.of(
                    AlarmCode.START_FAILED.finding(
                            "data directory %s was initialized by PostgreSQL %s, but the binaries are version %s"
                                    .formatted(
                                            data.root(), ofData.majorText(), installed.majorText()),
                            "set postgresql.bin_dir to the binaries of version %s or upgrade the data"
                                    .formatted(ofData.majorText())));
        }
        return Optional.empty();
    }

    /// Returns why a server that is stopped now could not be started again; empty if `postgres` can
    /// be run.
    public Optional<Finding> checkCanRun() throws InterruptedException {
        Optional<Finding> missing = binaries.missing("postgres");
        if (missing.isPresent()) {
            return missing;
        }
        CommandResult result =
                runner.run(
                        Command.of(binaries.path("postgres"), "--version"), Binaries.SHORT_TIMEOUT);
        return result.isInconclusive()
                ? Optional.of(AlarmCode.START_FAILED.finding(result.problem("postgres"), ""))
                : Optional.empty();
    }

    /// Returns the parameters that PostgreSQL reads only at startup, in lower case. The result
    /// lacks those of libraries, and is empty if `postgres` cannot be run.
    public Set<String> startupParameters() throws InterruptedException {
        return describeConfig()
                .out()
                .lines()
                .map(line -> line.split("\t", -1))
                .filter(columns -> columns.length > 1 && columns[1].equals("postmaster"))
                .map(columns -> columns[0].toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /// Whether the binaries know a parameter.
    ///
    /// @throws HostException if PostgreSQL could not be asked
    public boolean hasParameter(String name) throws HostException, InterruptedException {
        CommandResult result = describeConfig();
        if (result.isInconclusive()) {
            throw new HostException(result.problem("postgres --describe-config"));
        }
        return result.out().lines().anyMatch(line -> line.startsWith(name + "\t"));
    }

    private CommandResult describeConfig() throws InterruptedException {
        return runner.run(
                Command.of(binaries.path("postgres"), "--describe-config"), Binaries.SHORT_TIMEOUT);
    }

    /// Returns a parameter's value from the configuration files; empty if PostgreSQL rejects them
    /// or the name.
    ///
    /// @throws HostException if PostgreSQL could not be asked
    public String configured(Path conf, String parameter)
            throws HostException, InterruptedException {
        CommandResult result =
                runner.run(
                        Command.of(
                                binaries.path("postgres"),
                                "-D",
                                data.root().toString(),
                                "--config-file=" + conf,
                                "-C",
                                parameter),
                        Binaries.SHORT_TIMEOUT);
        if (result.isInconclusive()) {
            throw new HostException(result.problem("postgres -C " + parameter));
        }
        return result.succeeded() ? result.out().strip() : "";
    }
}
