package io.tamada.pg.settings;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.sql.PgVersion;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Locates the PostgreSQL binaries on this host.
public final class Binaries {

    /// The timeout for a PostgreSQL program that should exit at once.
    public static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);

    /// The last result of `postgres --version`. It is static, because each configuration change,
    /// trial and rehearsal has its own settings, and so its own instance.
    private static volatile @Nullable ExecutableVersion lastReported;

    private final Supplier<ServerSettings> settings;
    private volatile @Nullable CachedVersion cached;

    /// A version that is cached until the settings are replaced.
    private record CachedVersion(ServerSettings settings, PgVersion version) {}

    /// The version that an executable has reported, with the attributes that identify that file.
    private record ExecutableVersion(Map<String, Object> file, PgVersion version) {}

    /// @param settings returns the current settings
    public Binaries(Supplier<ServerSettings> settings) {
        this.settings = settings;
    }

    /// Returns the path of a binary, or only its name if it is looked up on the PATH.
    public String path(String program) {
        String name = name(program);
        Path binDir = settings.get().binDir;
        return binDir == null ? name : binDir.resolve(name).toString();
    }

    public String name(String program) {
        return settings.get().binNames.getOrDefault(program, program);
    }

    /// Returns nothing if the binary is executable, otherwise the problem and its remedy.
    public Optional<Finding> missing(String program) {
        if (find(program) != null) {
            return Optional.empty();
        }
        Path binDir = settings.get().binDir;
        String notFound = "executable " + name(program) + " not found ";
        return Optional.of(
                binDir != null
                        ? AlarmCode.OTHER.finding(
                                notFound + "in " + binDir,
                                "set postgresql.bin_dir to the directory that contains the PostgreSQL binaries")
                        : AlarmCode.OTHER.finding(
                                notFound + "on the PATH",
                                "install the PostgreSQL server package or set postgresql.bin_dir"));
    }

    /// Returns the executable; null if there is none.
    public @Nullable Path find(String program) {
        Path binDir = settings.get().binDir;
        Stream<Path> directories =
                binDir != null
                        ? Stream.of(binDir)
                        : Stream.of(
                                        System.getenv()
                                                .getOrDefault("PATH", "")
                                                .split(File.pathSeparator))
                                .filter(directory -> !directory.isEmpty())
                                .map(Path::of);
        return directories
                .map(directory -> directory.resolve(name(program)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }

    /// The version of `postgres`; unknown when it cannot be run.
    public PgVersion version(CommandRunner runner) throws InterruptedException {
        ServerSettings current = settings.get();
        CachedVersion last = cached;
        if (last != null && last.settings().equals(current)) {
            return last.version();
        }
        ExecutableVersion earlier = lastReported;
        if (earlier == null || !earlier.file().equals(serverFile())) {
            return versionNow(runner);
        }
        cached = new CachedVersion(current, earlier.version());
        return earlier.version();
    }

    /// Reads the version again, because the binaries may have been replaced.
    public PgVersion versionNow(CommandRunner runner) throws InterruptedException {
        ServerSettings current = settings.get();
        Map<String, Object> file = serverFile();
        CommandResult result = runner.run(Command.of(path("postgres"), "--version"), SHORT_TIMEOUT);
        PgVersion found = result.succeeded() ? PgVersion.parse(result.out()) : PgVersion.UNKNOWN;
        if (found.isKnown()) {
            cached = new CachedVersion(current, found);
        }
        lastReported = found.isKnown() && file != null ? new ExecutableVersion(file, found) : null;
        return found;
    }

    /// Returns attributes that differ once `postgres` has been changed; null if it is missing.
    private @Nullable Map<String, Object> serverFile() {
        Path file = find("postgres");
        try {
            return file == null ? null : Files.readAttributes(file, "unix:dev,ino,ctime,size");
        } catch (IOException _) {
            return null;
        }
    }
}
