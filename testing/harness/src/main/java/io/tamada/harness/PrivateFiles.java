package io.tamada.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Files that contain passwords.
public final class PrivateFiles {

    private PrivateFiles() {}

    /// Writes the file; a new one gets mode 0600.
    public static Path write(Path file, String text) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
        return Files.writeString(file, text);
    }
}
