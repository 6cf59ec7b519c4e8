package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Identifies a file or directory regardless of its path. The numbers can be reused once it has
/// been deleted or unmounted and no process uses it.
public record FileId(long device, long inode) {

    /// Returns what the path leads to now; null if it leads nowhere or cannot be followed.
    public static @Nullable FileId of(Path path) {
        try {
            Map<String, Object> file = Files.readAttributes(path, "unix:dev,ino");
            return file.get("dev") instanceof Long device && file.get("ino") instanceof Long inode
                    ? new FileId(device, inode)
                    : null;
        } catch (IOException e) {
            return null;
        }
    }
}
