package io.tamada.pg.format;

import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;

/// Reads `backup_label` to find out whether the data is a base backup. PostgreSQL renames the file
/// when it first starts on that data.
public final class BackupLabel {

    private BackupLabel() {}

    /// Whether the data is a base backup. `pg_rewind` writes a label too.
    public static boolean isBackup(DataDirectory data) {
        try {
            return data.hasBackupLabel()
                    && !PostgresText.read(data.file("backup_label"))
                            .lines()
                            .contains("BACKUP METHOD: pg_rewind");
        } catch (IOException _) {
            return data.hasBackupLabel();
        }
    }

    /// Whether the data is a base backup that the agent has not restored or started itself. Its
    /// files then describe the original cluster, which may still be running.
    public static boolean isRestoredByUser(DataDirectory data) {
        return isBackup(data) && !Files.exists(SideFile.COPY_MARK.of(data.root()));
    }
}
