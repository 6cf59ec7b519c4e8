package io.tamada.pg.data;

import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Identifies a data directory on a running host by values that no copy of it shares.
final class DataLocation {

    private DataLocation() {}

    /// Returns identifiers of the directory itself and of its path in the nearest existing parent.
    /// The first survives a new container on the same volume, the second the removal of the
    /// directory.
    static Set<String> of(Path root) {
        Path parent = root.getParent();
        while (parent != null && !Files.exists(parent)) {
            parent = parent.getParent();
        }
        Set<String> ids = new HashSet<>();
        for (Path existing : Stream.of(root, parent).filter(Objects::nonNull).toList()) {
            try {
                Map<String, Object> file = Files.readAttributes(existing, "unix:dev,ino");
                String place =
                        "%s %s %s %s"
                                .formatted(
                                        OsProcess.bootId(),
                                        file.get("dev"),
                                        file.get("ino"),
                                        existing.relativize(root));
                ids.add(
                        Long.toHexString(
                                UUID.nameUUIDFromBytes(place.getBytes(StandardCharsets.UTF_8))
                                        .getLeastSignificantBits()));
            } catch (IOException e) {
                // It does not exist yet.
            }
        }
        return ids;
    }
}
