package io.tamada.pg.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The files that the agent shares with the lease guard and with later agents of the same data
/// directory. They are in shared memory, not on a disk that may hang or be detached.
public final class RuntimeFiles {

    static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private RuntimeFiles() {}

    /// Returns the file with the deadlines of the lease.
    public static Path lease(Path dataDirectory) {
        Path directory =
                Files.isWritable(SHARED_MEMORY)
                        ? SHARED_MEMORY
                        : Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
        return directory.resolve(
                "tamada-lease-" + digest(dataDirectory.toAbsolutePath().toString()));
    }

    /// Returns the file with the [ServerIdentity]. The lease guard derives the same name.
    public static Path server(Path dataDirectory) {
        return Path.of(lease(dataDirectory) + ".server");
    }

    /// Returns the file with the timer of the watchdog. The lease guard derives the same name.
    public static Path watchdog(Path dataDirectory) {
        return Path.of(lease(dataDirectory) + ".watchdog");
    }

    /// Returns the file with the PID of the agent's own backend. The lease guard derives the same
    /// name.
    public static Path backend(Path dataDirectory) {
        return Path.of(lease(dataDirectory) + ".backend");
    }

    /// Returns the record of [DataWriters].
    static Path writer(Path directory) {
        return Path.of(lease(directory) + ".writer");
    }

    /// Whether this is a regular file of this user. Other users must not decide what is killed.
    public static boolean isOwn(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                        .equals(OwnUser.id());
    }

    private static String digest(String text) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
