package io.tamada.pg.config.file;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// The setting with which a standby refuses logical consumers.
///
/// It is in `standby.signal`, which `postgresql.conf` then includes. PostgreSQL ignores the content
/// of that file, and deletes it at any promotion. So the setting is never read for a primary, also
/// not after a promotion by hand, or the restore of a backup.
public final class DecodingGate {

    /// PostgreSQL has it since 17.11 and 18.6. It does not apply to the advance of a slot.
    public static final String PARAMETER = "output_plugin_libraries";

    private static final String FILE = "standby.signal";

    private static final String SETTING = PARAMETER + " = ''";

    private static final String CLOSED =
            """
            # Written by Tamada. This former primary may have commits that no other member has.
            %s
            """
                    .formatted(SETTING);

    private final DataDirectory data;

    public DecodingGate(DataDirectory data) {
        this.data = data;
    }

    public boolean isClosed() throws IOException {
        try {
            return data.file(FILE).toFile().length() > 0
                    && PostgresText.read(data.file(FILE)).lines().contains(SETTING);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// The server must be stopped, and is marked as a standby.
    public void close() throws IOException {
        DurableFiles.write(data.file(FILE), CLOSED, DurableFiles.permissionsIn(data.root()));
    }

    /// Never creates the file, because the server may have been promoted just now.
    public void open() throws IOException {
        if (!isClosed()) {
            return;
        }
        try (FileChannel file = FileChannel.open(data.file(FILE), StandardOpenOption.WRITE)) {
            file.truncate(0).force(true);
        } catch (NoSuchFileException _) {
            // The promotion has opened it.
        }
    }

    /// Returns the line for the `postgresql.conf` in this directory.
    String inclusion(Path configDir) {
        return "include_if_exists "
                + ConfigFiles.quoted(
                        configDir.equals(data.root()) ? FILE : data.file(FILE).toString());
    }
}
