package io.tamada.pg.data;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.BackupLabel;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;

/// Marks data that was cloned or restored, and has not caught up with a leader since. A
/// `backup_label` shows that too, but only until the first start.
record CopyMark(DataDirectory data) {

    /// Whether the data is such a copy. Rewound data is not, because it has all WAL that the leader
    /// had at the time of the rewind.
    boolean isSet() {
        return Files.exists(SideFile.COPY_MARK.of(data.root())) || BackupLabel.isBackup(data);
    }

    void set() throws IOException {
        DurableFiles.write(
                SideFile.COPY_MARK.of(data.root()), "", DurableFiles.permissionsIn(data.root()));
    }

    /// Sets the mark if the data has the label of a backup. Call this before a start, because
    /// PostgreSQL then renames `backup_label`.
    void setIfBackup() throws IOException {
        if (BackupLabel.isBackup(data)) {
            set();
        }
    }

    /// Removes the mark, without flushing the directory. A failure leaves it for the next call.
    ///
    /// @return whether it was removed
    boolean clear() {
        return SideFile.COPY_MARK.of(data.root()).toFile().delete();
    }
}
