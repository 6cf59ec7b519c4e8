package io.tamada.pg.rewind;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.action.Action;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.SidePlaces;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.os.TreeFlush;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directories with the WAL of commits that a rewind or a clone has discarded.
///
/// None is inside the data directory or the WAL directory: `pg_rewind` would delete it, and a base
/// backup needs them empty. The candidate locations include all those of the intent record, and
/// neither operation begins unless one of these is writable.
final class SavedWal {

    private static final System.Logger LOG = System.getLogger(SavedWal.class.getName());

    /// The suffix of a directory whose commits may have been acknowledged to clients. Only an
    /// operator deletes it.
    private static final String LOST = ".lost";

    /// The suffix of a directory whose commits were probably never acknowledged. It is deleted if
    /// newer WAL, a rewind or a clone needs the space.
    private static final String UNCONFIRMED = ".unconfirmed";

    private static final String INCOMPLETE = ".incomplete";
    private static final String LIST = "transactions.txt";

    private static final int UNCONFIRMED_MAX = 3;
    private static final long UNCONFIRMED_BYTES_MAX = 1L << 30;

    /// The space that is left free for the list of commits, and for the server, which may share the
    /// disk.
    private static final long RESERVE_BYTES = 64L << 20;

    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

    /// Returns how many bytes the repair needs on the volume of a path.
    interface SpaceNeeded {
        long on(Path path);
    }

    private final ServerSettings settings;
    private final DataStore store;
    private final DataDirectory data;

    SavedWal(ServerSettings settings, DataStore store) {
        this.settings = settings;
        this.store = store;
        data = store.directory();
    }

    /// Returns how many commits are listed in a directory of [#lost]; 0 if its list is unreadable.
    static long count(Path directory) {
        try (Stream<String> lines = Files.lines(directory.resolve(LIST))) {
            return lines.skip(1).takeWhile(line -> !line.isEmpty()).count();
        } catch (IOException | UncheckedIOException _) {
            return 0;
        }
    }

    /// Returns the directories with commits that clients may have seen acknowledged.
    List<Path> lost() throws IOException {
        return find(LOST);
    }

    /// Saves the WAL of the commits durably in the first location that can hold it, unless an
    /// earlier attempt has done so.
    ///
    /// @param acknowledged whether the commits may have been acknowledged to clients
    /// @param repair the space that must stay free for the rewind or clone; ignored for
    ///   acknowledged commits
    /// @return the directory with the saved WAL
    Path save(LostCommits commits, boolean acknowledged, SpaceNeeded repair)
            throws IOException, InterruptedException {
        String stem = prefix() + commits.name();
        String kind = acknowledged ? LOST : UNCONFIRMED;
        List<Path> files = commits.files();
        for (Path earlier : find(kind)) {
            if (earlier.endsWith(stem + kind)
                    && files.stream().allMatch(file -> Files.exists(copy(file, earlier)))) {
                // The earlier attempt may have ended after the rename, but before the flush.
                TreeFlush.flush(List.of(earlier));
                return earlier;
            }
        }
        long bytes = size(files);
        if (!acknowledged) {
            makeRoom(bytes);
        }
        for (Path left : find(INCOMPLETE)) {
            FileTrees.delete(left);
        }
        SidePlaces.Writer writer =
                place -> {
                    check(place, bytes + RESERVE_BYTES);
                    if (!acknowledged) {
                        check(place, 2 * bytes + RESERVE_BYTES + repair.on(place));
                    }
                    if (!isUsable(DurableFiles.createDirectories(place))) {
                        throw new IOException("it belongs to another user");
                    }
                    write(
                            commits,
                            files,
                            place.resolve(stem + INCOMPLETE),
                            place.resolve(stem + kind));
                };
        try {
            return byPreference().write(writer).resolve(stem + kind);
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    private static void write(LostCommits commits, List<Path> files, Path work, Path directory)
            throws IOException {
        try {
            DurableFiles.createDirectories(work);
            commits.list(work.resolve(LIST));
            for (Path file : files) {
                Files.copy(file, copy(file, work));
            }
            FileTrees.forEachEntry(
                    work, file -> Files.setPosixFilePermissions(file, DurableFiles.OWNER_ONLY));
            TreeFlush.flush(List.of(work));
            if (!Files.exists(directory)) {
                DurableFiles.move(work, directory);
                return;
            }
            // An earlier copy may have segments that the server has removed since.
            for (Path file : DataDirectory.entries(work)) {
                if (!Files.exists(copy(file, directory))) {
                    DurableFiles.move(file, copy(file, directory));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            FileTrees.delete(work);
        }
    }

    private static Path copy(Path file, Path directory) {
        return directory.resolve(file.getFileName());
    }

    /// Returns why not even one segment could be saved; empty if one can. Changes nothing.
    Optional<Finding> obstacle() {
        try {
            var _ = places().write(place -> check(place, data.segmentSize() + RESERVE_BYTES));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(ServerAlarms.REWIND_FAILED.finding(Errors.text(e), ""));
        }
    }

    private void check(Path place, long bytes) throws IOException {
        Path existing = Mounts.nearestExisting(place);
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new IOException("it is not writable");
        }
        String type = fileSystem(place);
        if (!isConfigured(place)
                && IN_MEMORY.contains(type)
                && !type.equals(fileSystem(data.walDirectory()))) {
            throw new IOException("it is in memory");
        }
        long free = existing.toFile().getUsableSpace();
        if (free < bytes) {
            throw new IOException(
                    "%s MB are needed, and %s MB are free".formatted(bytes >> 20, free >> 20));
        }
    }

    /// Deletes the oldest unconfirmed commits until these bytes fit within the limits.
    private void makeRoom(long bytes) throws IOException {
        if (bytes > UNCONFIRMED_BYTES_MAX) {
            throw new IOException("it is larger than " + (UNCONFIRMED_BYTES_MAX >> 20) + " MB");
        }
        List<Path> earlier = find(UNCONFIRMED);
        earlier.sort(Comparator.comparingLong(directory -> -directory.toFile().lastModified()));
        long total = bytes;
        int count = 1;
        for (Path directory : earlier) {
            total += size(DataDirectory.entries(directory));
            if (++count > UNCONFIRMED_MAX || total > UNCONFIRMED_BYTES_MAX) {
                delete(directory, "newer WAL needs the room");
            }
        }
    }

    /// Deletes the saved WAL of unacknowledged commits, the oldest first, if a rewind or a clone
    /// needs the space. It is kept if the space would not be enough even then.
    void makeRoomFor(SpaceNeeded repair) throws IOException {
        List<Path> copies = find(UNCONFIRMED);
        copies.sort(Comparator.comparingLong(directory -> directory.toFile().lastModified()));
        for (Path directory : copies) {
            long needed = repair.on(directory);
            long free = directory.toFile().getUsableSpace();
            if (needed > 0
                    && free < needed + RESERVE_BYTES
                    && free + sizeOnVolumeOf(directory) >= needed) {
                delete(directory, "a repair needs the room");
            }
        }
    }

    /// Returns the size of the unconfirmed commits that share a volume with this path.
    private long sizeOnVolumeOf(Path path) throws IOException {
        long total = 0;
        Set<Path> counted = new HashSet<>();
        for (Path directory : find(UNCONFIRMED)) {
            if (Mounts.shareVolume(path, directory) && counted.add(directory.toRealPath())) {
                total += size(DataDirectory.entries(directory));
            }
        }
        return total;
    }

    private void delete(Path directory, String why) throws IOException {
        LOG.log(System.Logger.Level.INFO, "Deleting {0}, because {1}", directory, why);
        store.delete(Action.DELETE_UNCONFIRMED_WAL, why, List.of(directory));
    }

    private static long size(List<Path> files) {
        return files.stream().mapToLong(file -> file.toFile().length()).sum();
    }

    /// Returns this member's directories with the given suffix. Other members may use the same
    /// configured location.
    private List<Path> find(String kind) throws IOException {
        Pattern own =
                Pattern.compile(
                        Pattern.quote(prefix()) + "timeline-[-0-9A-Fa-f]+" + Pattern.quote(kind));
        List<Path> found = new ArrayList<>();
        for (Path place : places().survivingRepair()) {
            if (isUsable(place)) {
                for (String name : DataDirectory.names(place, own.asMatchPredicate())) {
                    Path directory = place.resolve(name);
                    if (Files.isDirectory(directory) && !DataDirectory.isEmpty(directory)) {
                        found.add(directory);
                    }
                }
            }
        }
        return found;
    }

    private String prefix() {
        return settings.name.value().replace('/', '_') + "-";
    }

    /// A default location may be in a world-writable directory. It is used only if the agent's user
    /// owns it then.
    private boolean isUsable(Path place) throws IOException {
        try {
            return Files.isDirectory(place)
                    && Files.isReadable(place)
                    && (isConfigured(place)
                            || Files.getAttribute(place, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                                    .equals(OwnUser.id())
                            || !isShared(place.resolveSibling(".")));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static boolean isShared(Path directory) throws IOException {
        return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
    }

    private boolean isConfigured(Path place) {
        return place.equals(settings.repair.keepDivergedWal());
    }

    private SidePlaces places() {
        return new SidePlaces(
                data,
                Stream.concat(
                                Stream.ofNullable(settings.repair.keepDivergedWal()),
                                SidePlaces.ofLarge(SideFile.DIVERGED_WAL, settings).all().stream())
                        .distinct()
                        .toList());
    }

    /// Returns the locations in order of preference. A container's own file system is deleted with
    /// the container, so it comes last.
    private SidePlaces byPreference() {
        Comparator<Path> order =
                Comparator.comparing(
                        place -> !isConfigured(place) && fileSystem(place).equals("overlay"));
        return new SidePlaces(data, places().all().stream().sorted(order).toList());
    }

    /// Returns the type of the file system that has the path, or would get it; empty if unknown.
    private static String fileSystem(Path path) {
        try {
            return Files.getFileStore(Mounts.nearestExisting(path)).type();
        } catch (IOException _) {
            return "";
        }
    }
}
