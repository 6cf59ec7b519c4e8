package io.tamada.pg.config.file;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Makes a standby refuse logical decoding, by setting `output_plugin_libraries` to an empty list.
///
/// The setting is stored in `standby.signal`, which `postgresql.conf` then includes. PostgreSQL
/// otherwise ignores the content of that file, and deletes it at every promotion. So a primary
/// never reads the setting, not even after a manual promotion or the restore of a backup.
public final class DecodingGate {

    /// PostgreSQL has this parameter since 17.11 and 18.6. It does not prevent advancing a slot.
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

    /// Whether `standby.signal` contains the setting that blocks logical decoding.
    public boolean isBlocking() throws IOException {
        try {
            return data.file(FILE).toFile().length() > 0
                    && PostgresText.read(data.file(FILE)).lines().contains(SETTING);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Blocks logical decoding, and thereby marks the server as a standby. The server must be
    /// stopped.
    public void block() throws IOException {
        DurableFiles.write(data.file(FILE), CLOSED, DurableFiles.permissionsIn(data.root()));
    }

    /// Allows logical decoding again by emptying `standby.signal`. Never creates that file, because
    /// the server may just have been promoted.
    public void unblock() throws IOException {
        if (!isBlocking()) {
            return;
        }
        try (FileChannel file = FileChannel.open(data.file(FILE), StandardOpenOption.WRITE)) {
            file.truncate(0).force(true);
        } catch (NoSuchFileException _) {
            // A promotion has deleted the file, and the setting with it.
        }
    }

    /// Returns the line that includes the setting, for the `postgresql.conf` in this directory.
    String includeLine(Path configDir) {
        return "include_if_exists "
                + ConfigFiles.quoted(
                        configDir.equals(data.root()) ? FILE : data.file(FILE).toString());
    }
}
