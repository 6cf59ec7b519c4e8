package io.tamada.pg.config.file;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.io.file.InputReader;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Metadata about a member's configuration files that their copies do not preserve: the file modes,
/// and which `include_dir` directories are empty. It is stored with the copies in the data
/// directory, so a clone gets it too.
///
/// @param empty the values of `include_dir` that add no file
/// @param modes by file name
record SourceFiles(List<String> empty, Map<String, String> modes) {

    private static final SourceFiles NONE = new SourceFiles(List.of(), Map.of());

    /// Returns the metadata as JSON.
    static String describe(Collection<Path> originals, List<String> empty) throws IOException {
        Map<String, String> modes = new TreeMap<>();
        for (Path file : originals) {
            if (Files.exists(file)) {
                modes.put(
                        String.valueOf(file.getFileName()),
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            }
        }
        return Json.compact(JsonBinding.write(new SourceFiles(empty, modes)));
    }

    /// Reads the metadata. It is empty if the source runs Patroni or an earlier release.
    static SourceFiles read(DataDirectory data) {
        try {
            String text = InputReader.stored(SideFile.CONFIGURATION_MODES.of(data.root()));
            return JsonBinding.readWithDefaults(Json.parse(text), NONE);
        } catch (IOException | JsonException _) {
            return NONE;
        }
    }

    Optional<Set<PosixFilePermission>> mode(Path file) {
        String mode = modes.getOrDefault(String.valueOf(file.getFileName()), "");
        return mode.matches("([r-][w-][x-]){3}")
                ? Optional.of(PosixFilePermissions.fromString(mode))
                : Optional.empty();
    }

    boolean isEmpty(String includeDirectory) {
        return empty.contains(includeDirectory);
    }
}
