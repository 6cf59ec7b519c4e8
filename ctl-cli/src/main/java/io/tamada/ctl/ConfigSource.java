package io.tamada.ctl;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Locates the configuration: the given file or directory, otherwise the user's default file,
/// otherwise only the environment. Environment variables override the file.
///
/// @param environment the environment variables
/// @param home the user's home directory
/// @param providers the DCS backends, whose sections can be set by environment variables
public record ConfigSource(Map<String, String> environment, Path home, DcsProviders providers) {

    /// @param option the value of `--config-file`; null when it was not given
    /// @throws CtlError if the file is unreadable or invalid
    ConfigDocument read(@Nullable String option) {
        String named =
                option != null
                        ? option
                        : HostEnvironment.variable(environment, "PATRONICTL_CONFIG_FILE");
        Path file = named != null ? Path.of(named) : defaultFile();
        // An empty path would resolve to the working directory.
        if (named != null && (named.isEmpty() || !Files.isReadable(Path.of(named)))) {
            throw new CtlError(
                    "Provided config file %s not existing or no read rights. Check the -c/--config-file parameter"
                            .formatted(named));
        }
        return parse(file);
    }

    /// Returns the configuration of this host's member if the user has given neither a file nor a
    /// DCS, and otherwise `found`.
    ConfigDocument orMemberFile(ConfigDocument found, @Nullable String option, Path file) {
        if (option != null
                || HostEnvironment.variable(environment, "PATRONICTL_CONFIG_FILE") != null
                || defaultFile() != null
                || providers.sections().stream().anyMatch(found.root()::containsKey)
                || Files.notExists(file)) {
            return found;
        }
        if (!Files.isReadable(file)) {
            throw new CtlError(
                    "Cannot read %s; run tamadactl as postgres or root, or give a configuration with -c"
                            .formatted(file));
        }
        return parse(file);
    }

    private ConfigDocument parse(@Nullable Path file) {
        GivenSettings given = new ConfigurationReader(file, environment, providers).given();
        if (!given.findings().isEmpty()) {
            throw new CtlError(given.findings().getFirst().toString());
        }
        return given.document();
    }

    /// The user's default file: that of `tamadactl`, otherwise that of `patronictl`; null if
    /// neither exists.
    private @Nullable Path defaultFile() {
        String xdg = environment.getOrDefault("XDG_CONFIG_HOME", "");
        Path config = xdg.isEmpty() ? home.resolve(".config") : Path.of(xdg);
        Path library = home.resolve("Library").resolve("Application Support");
        String roaming = environment.getOrDefault("APPDATA", "");
        return Stream.of(
                        config.resolve("tamada/tamadactl.yaml"),
                        library.resolve("tamada/tamadactl.yaml"),
                        config.resolve("patroni/patronictl.yaml"),
                        library.resolve("patroni/patronictl.yaml"),
                        Path.of(roaming.isEmpty() ? home.toString() : roaming)
                                .resolve("patroni/patronictl.yaml"))
                .filter(Files::isReadable)
                .findFirst()
                .orElse(null);
    }

    public static String text(Path file) {
        try {
            return InputReader.text(file);
        } catch (InputReader.Refused e) {
            throw new CtlError(file + ": " + CtlError.text(e));
        } catch (IOException e) {
            throw new CtlError(
                    "%s: cannot read the file; check that it exists and is readable"
                            .formatted(file));
        }
    }
}
