package io.tamada.pg.settings;

import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.sql.PgVersion;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Locates the PostgreSQL binaries on this host.
public final class Binaries {

    public static final Duration QUICK = Duration.ofSeconds(10);

    private final Supplier<ServerSettings> settings;
    private volatile @Nullable Known known;

    /// The version holds until the settings are replaced.
    private record Known(ServerSettings settings, PgVersion version) {}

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

    /// Returns null if the binary is executable, otherwise the problem and its remedy.
    public @Nullable String missing(String program) {
        String name = name(program);
        Path binDir = settings.get().binDir;
        if (binDir != null) {
            return Files.isExecutable(binDir.resolve(name))
                    ? null
                    : "executable "
                            + name
                            + " not found in "
                            + binDir
                            + ": set postgresql.bin_dir to the directory that contains the "
                            + "PostgreSQL binaries";
        }
        String path = System.getenv("PATH");
        for (String directory : (path == null ? "" : path).split(File.pathSeparator, -1)) {
            if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, name))) {
                return null;
            }
        }
        return "executable "
                + name
                + " not found on the PATH: install the PostgreSQL server package or "
                + "set postgresql.bin_dir";
    }

    /// The version of `postgres`; unknown when it cannot be run.
    public PgVersion version(CommandRunner runner) throws InterruptedException {
        Known last = known;
        return last != null && last.settings().equals(settings.get())
                ? last.version()
                : versionNow(runner);
    }

    /// Reads the version again, because the binaries may have been replaced.
    public PgVersion versionNow(CommandRunner runner) throws InterruptedException {
        ServerSettings current = settings.get();
        CommandResult result = runner.run(Command.of(path("postgres"), "--version"), QUICK);
        PgVersion found = result.succeeded() ? PgVersion.parse(result.out()) : PgVersion.UNKNOWN;
        if (found.isKnown()) {
            known = new Known(current, found);
        }
        return found;
    }
}
