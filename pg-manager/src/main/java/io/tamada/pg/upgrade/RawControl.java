package io.tamada.pg.upgrade;

import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;

/// Reads the control file without `pg_controldata`, which works only for its own version.
final class RawControl {

    static final String FILE = "global/pg_control";

    /// The name that `pg_upgrade` gives the file, so that the old data cannot be started.
    static final String DISABLED = FILE + ".old";

    private RawControl() {}

    /// Returns the content as text; empty if the file is missing.
    static String of(Path data) throws IOException {
        ByteBuffer bytes = ControlFile.bytes(new DataDirectory(data));
        if (bytes == null) {
            return "";
        }
        byte[] content = new byte[bytes.remaining()];
        bytes.get(content);
        return HexFormat.of().formatHex(content);
    }
}
