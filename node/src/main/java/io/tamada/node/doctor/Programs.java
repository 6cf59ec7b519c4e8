package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.PackagedBinaries;
import io.tamada.pg.sql.PgVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Locates and runs the configured PostgreSQL executables.
public final class Programs {

    private final ConfigDocument local;
    private final String searchPath;

    /// @param environment the process environment
    public Programs(LocalConfiguration local, Map<String, String> environment) {
        this.local = local.document();
        this.searchPath = environment.getOrDefault("PATH", "");
    }

    public String nameOf(String program) {
        return Objects.toString(local.at("postgresql", "bin_name", program), program);
    }

    /// Returns `bin_dir` or its default; blank if the `PATH` is searched.
    public String directory() {
        String given = Objects.toString(local.at("postgresql", "bin_dir"), "");
        Path data = Path.of(Objects.toString(local.at("postgresql", "data_dir"), ""));
        return given.isBlank()
                ? Objects.toString(
                        PackagedBinaries.OF_HOST.choose(nameOf("postgres"), searchPath, data), "")
                : given;
    }

    /// Returns the path of an executable, or null if it is not found.
    public @Nullable Path find(String program) {
        String directory = directory();
        return search(directory.isBlank() ? searchPath : directory, nameOf(program));
    }

    /// Whether a command can start this program, which is a path or a name on the `PATH`.
    boolean canRun(String program) {
        return program.contains("/")
                ? isProgram(Path.of(program))
                : search(searchPath, program) != null;
    }

    private static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    private static @Nullable Path search(String directories, String name) {
        return Arrays.stream(directories.split(":"))
                .filter(each -> !each.isBlank())
                .map(each -> Path.of(each).resolve(name))
                .filter(Programs::isProgram)
                .findFirst()
                .orElse(null);
    }

    /// Returns the version of an executable; unknown if it cannot be run or prints none.
    PgVersion version(Path program) throws InterruptedException {
        CommandResult result =
                new CommandRunner()
                        .run(Command.of(program.toString(), "--version"), Binaries.SHORT_TIMEOUT);
        return result.succeeded() ? PgVersion.parse(result.out()) : PgVersion.UNKNOWN;
    }
}
