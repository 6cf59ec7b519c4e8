package io.tamada.pg.upgrade;

import io.tamada.ha.model.SystemId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Reads the control file without `pg_controldata`, which works only for its own version.
final class ControlBytes {

    static final String FILE = "global/pg_control";

    /// The name that `pg_upgrade` gives the file, so that the old data cannot be started.
    static final String DISABLED = FILE + ".old";

    /// The significant part of the file.
    private static final int BYTES = 512;

    private ControlBytes() {}

    /// Returns the content as text; empty if the file is missing.
    static String of(Path data) throws IOException {
        return HexFormat.of().formatHex(read(data));
    }

    /// The identifier is the first field in every version. Returns null if the file is missing.
    static @Nullable SystemId systemId(Path data) throws IOException {
        byte[] bytes = read(data);
        String id =
                bytes.length < Long.BYTES
                        ? ""
                        : Long.toUnsignedString(
                                ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong());
        return SystemId.isValid(id) ? new SystemId(id) : null;
    }

    private static byte[] read(Path data) throws IOException {
        try (InputStream in = Files.newInputStream(data.resolve(FILE))) {
            return in.readNBytes(BYTES);
        } catch (NoSuchFileException e) {
            return new byte[0];
        }
    }
}
