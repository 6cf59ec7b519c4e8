package io.tamada.pg.upgrade;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Carries over what `pg_upgrade` leaves behind: the configuration, certificates, logs and
/// everything else that PostgreSQL does not own.
final class UserFiles {

    private UserFiles() {}

    /// Replaces the configuration files that `initdb` has written, whose rules trust local users.
    static void carryOver(Path old, Path next) throws IOException {
        for (Path entry : DataDirectory.entries(next)) {
            if (entry.toString().endsWith(".conf")) {
                Files.delete(entry);
            }
        }
        for (Path entry : DataDirectory.entries(old)) {
            String name = entry.getFileName().toString();
            if (isCarried(name) && !UpgradeFileOperations.exists(next.resolve(name))) {
                hardLink(entry, next.resolve(name));
            }
        }
        DurableFiles.sync(next);
    }

    private static boolean isCarried(String name) {
        SideFile ours = SideFile.ofEntry(name);
        if (ours == null) {
            return !DataDirectory.isTransient(name);
        }
        SideFile.Fates fates = ours.fates();
        return fates != null && fates.upgrade() == SideFile.Fate.KEPT;
    }

    /// Hard links take no time, however large the logs are.
    private static void hardLink(Path from, Path to) throws IOException {
        if (UpgradeFileOperations.isDirectory(from)) {
            UpgradeFileOperations.create(to, from);
            FileTrees.forEachEntry(from, entry -> hardLink(entry, to.resolve(entry.getFileName())));
            DurableFiles.sync(to);
        } else if (Files.isSymbolicLink(from)) {
            Files.createSymbolicLink(to, Files.readSymbolicLink(from));
        } else if (Files.isRegularFile(from)) {
            try {
                Files.createLink(to, from);
            } catch (FileSystemException e) {
                // The kernel refuses links to files of other users.
                Files.copy(from, to);
                DurableFiles.sync(to);
            }
        }
    }
}
