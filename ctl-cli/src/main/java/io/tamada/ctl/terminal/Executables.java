package io.tamada.ctl.terminal;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds external executables, such as the editor and the pager.
public final class Executables {

    private Executables() {}

    /// Returns the command in the environment variable, or else the first of these names that is in
    /// `PATH`.
    public static Optional<String> find(
            String variable, List<String> names, Map<String, String> environment) {
        String chosen = environment.getOrDefault(variable, "");
        if (!chosen.isBlank()) {
            return Optional.of(chosen);
        }
        List<Path> directories =
                Arrays.stream(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .filter(f -> !f.isEmpty())
                        .map(Path::of)
                        .toList();
        return names.stream()
                .filter(n -> directories.stream().anyMatch(f -> Files.isExecutable(f.resolve(n))))
                .findFirst();
    }
}
