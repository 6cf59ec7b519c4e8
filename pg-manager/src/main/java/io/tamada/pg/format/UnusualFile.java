package io.tamada.pg.format;

import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.OwnUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// An entry of a data directory that does not disturb the server, but may make `pg_rewind` or
/// `pg_basebackup` fail.
///
/// @param name the path within the data directory
public record UnusualFile(Path path, String name, Trait trait) {

    /// The tar format of a base backup has no room for a longer path or link target.
    public static final int NAME_BYTES_MAX = 99;

    private static final int FOUND_MAX = 100;

    public enum Trait {
        /// A symbolic link whose target exists, other than the link to the WAL directory.
        LINK,
        /// A socket, a named pipe or a device.
        SPECIAL,
        UNREADABLE,
        /// Not writable, and the agent cannot change that, because it belongs to another user.
        FOREIGN,
        /// A directory whose entries cannot be deleted.
        LOCKED
    }

    /// Searches all but the directories that only the server fills, which may have millions of
    /// files. An entry is listed once for each trait.
    public static List<UnusualFile> in(DataDirectory data) throws IOException {
        List<UnusualFile> found = new ArrayList<>();
        FileTrees.forEachEntry(data.root(), entry -> visit(data, entry, found));
        found.sort(Comparator.comparing(UnusualFile::name));
        return found;
    }

    public static boolean isTooLong(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX;
    }

    private static void visit(DataDirectory data, Path path, List<UnusualFile> found)
            throws IOException {
        String name = data.root().relativize(path).toString();
        String last = String.valueOf(path.getFileName());
        if (found.size() >= FOUND_MAX || last.matches(DataDirectory.NEVER_COPIED)) {
            return;
        }
        try {
            BasicFileAttributes file =
                    Files.readAttributes(
                            path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            List<Trait> traits = path.equals(data.walDirectory()) ? List.of() : traits(path, file);
            // The file may have been deleted in the meantime.
            if (!traits.isEmpty() && Files.exists(path)) {
                traits.forEach(trait -> found.add(new UnusualFile(path, name, trait)));
            }
            if (file.isDirectory()
                    && !traits.contains(Trait.UNREADABLE)
                    && !DataDirectory.isFilledByServer(name)
                    && !last.matches(DataDirectory.VERSION_DIRECTORY)) {
                FileTrees.forEachEntry(path, entry -> visit(data, entry, found));
            }
        } catch (NoSuchFileException _) {
            // The file was deleted during the search.
        }
    }

    private static List<Trait> traits(Path path, BasicFileAttributes file) throws IOException {
        if (file.isSymbolicLink() || file.isOther()) {
            return List.of(file.isOther() ? Trait.SPECIAL : Trait.LINK);
        }
        if (!Files.isReadable(path) || (file.isDirectory() && !Files.isExecutable(path))) {
            return List.of(Trait.UNREADABLE);
        }
        List<Trait> traits = new ArrayList<>();
        if (!Files.isWritable(path)) {
            if (!Files.getAttribute(path, "unix:uid").equals(OwnUser.id())) {
                traits.add(Trait.FOREIGN);
            }
            if (file.isDirectory() && !DataDirectory.isEmpty(path)) {
                traits.add(Trait.LOCKED);
            }
        }
        return List.copyOf(traits);
    }
}
