package io.tamada.pg.upgrade;

import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A directory whose content an upgrade replaces, with the directories beside it that hold the
/// other version. They are on the same file system, so each move is atomic.
///
/// @param path not a symbolic link
record Volume(Path path) {

    private static final int LINKS_MAX = 40;

    /// Follows symbolic links, even to a directory that is missing in the middle of a swap.
    static Volume at(Path given) throws IOException {
        Path path = given.toAbsolutePath().normalize();
        for (int i = 0; i < LINKS_MAX && Files.isSymbolicLink(path); i++) {
            path =
                    path.resolveSibling(".")
                            .toRealPath()
                            .resolve(Files.readSymbolicLink(path))
                            .normalize();
        }
        return new Volume(path);
    }

    Path workDirectory() {
        return SideFile.UPGRADE_WORK.of(path);
    }

    Path newData() {
        return workDirectory().resolve("new");
    }

    Path oldData() {
        return workDirectory().resolve("old");
    }

    /// Where a rollback keeps the upgraded data.
    Path keptData(String id) {
        return SideFile.ROLLED_BACK.of(path, id);
    }
}
