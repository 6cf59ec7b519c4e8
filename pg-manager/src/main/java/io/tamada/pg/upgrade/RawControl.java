package io.tamada.pg.upgrade;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;

/// Reads the control file without `pg_controldata`, which works only for its own version.
final class RawControl {

    static final String FILE = "global/pg_control";

    /// The name that `pg_upgrade` gives the file, so that the old data cannot be started.
    static final String DISABLED = FILE + ".old";

    /// The significant part of the file.
    private static final int BYTES = 512;

    private RawControl() {}

    /// Returns the content as text; empty if the file is missing.
    static String of(Path data) throws IOException {
        return HexFormat.of().formatHex(read(data));
    }

    private static byte[] read(Path data) throws IOException {
        try (InputStream in = Files.newInputStream(data.resolve(FILE))) {
            return in.readNBytes(BYTES);
        } catch (NoSuchFileException e) {
            return new byte[0];
        }
    }
}
