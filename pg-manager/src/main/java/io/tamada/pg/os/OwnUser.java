package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The operating system user of this process.
public final class OwnUser {
    private static volatile int id = -1;

    private OwnUser() {}

    /// Returns the effective user ID.
    public static int id() throws IOException {
        if (id < 0) {
            id = OsProcess.HAS_PROC ? owner(Path.of("/proc/self")) : ownerOfNewFile();
        }
        return id;
    }

    public static boolean isRoot() {
        try {
            return id() == 0;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException _) {
            return "root".equals(System.getProperty("user.name"));
        }
    }

    private static int ownerOfNewFile() throws IOException {
        Path file = Files.createTempFile("tamada-", null);
        try {
            return owner(file);
        } finally {
            Files.delete(file);
        }
    }

    private static int owner(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:uid");
    }
}
