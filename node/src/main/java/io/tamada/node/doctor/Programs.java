package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.PackagedBinaries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Locates and runs the configured PostgreSQL executables.
public final class Programs {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)(?:\\.(\\d+))?");

    private final ConfigDocument local;
    private final String searchPath;

    Programs(DiagnosticContext context) {
        this(context.local(), context.environment());
    }

    /// @param environment the process environment
    public Programs(LocalConfiguration local, Map<String, String> environment) {
        this.local = local.document();
        this.searchPath = environment.getOrDefault("PATH", "");
    }

    String nameOf(String program) {
        return Objects.toString(local.at("postgresql", "bin_name", program), program);
    }

    /// Returns `bin_dir` or its default; blank if the `PATH` is searched.
    String directory() {
        String given = Objects.toString(local.at("postgresql", "bin_dir"), "");
        Path data = Path.of(Objects.toString(local.at("postgresql", "data_dir"), ""));
        return given.isBlank()
                ? Objects.toString(
                        PackagedBinaries.OF_HOST.choose(nameOf("postgres"), searchPath, data), "")
                : given;
    }

    /// Returns the path of an executable, or null if it is not found.
    public @Nullable Path find(String program) {
        return Arrays.stream((directory().isBlank() ? searchPath : directory()).split(":"))
                .filter(each -> !each.isBlank())
                .map(each -> Path.of(each).resolve(nameOf(program)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }

    /// Returns the major version of an executable; empty if it cannot be run or prints no version.
    OptionalInt major(Path program) throws InterruptedException {
        Matcher version = VERSION.matcher(run(program, "--version").out());
        if (!version.find()) {
            return OptionalInt.empty();
        }
        int first = Integer.parseInt(version.group(1));
        return OptionalInt.of(first);
    }

    CommandResult run(Path program, String... arguments) throws InterruptedException {
        Command command =
                Command.of(program.toString())
                        .plus(java.util.List.of(arguments))
                        .with(Map.of("LANG", "C", "LC_ALL", "C"));
        return new CommandRunner().run(command, TIMEOUT);
    }
}
