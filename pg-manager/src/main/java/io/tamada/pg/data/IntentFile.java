package io.tamada.pg.data;

import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores an [Intent] on disk, so that it survives a crash of the agent or the host.
///
/// The file is `DATA_DIR.intent`, because the tools require an empty data directory. If it cannot
/// be written there, it is in another of the [SidePlaces].
final class IntentFile {

    private static final System.Logger LOG = System.getLogger(IntentFile.class.getName());

    private final DataDirectory data;
    private final Supplier<ServerSettings> settings;

    /// @param settings returns the current settings
    IntentFile(DataDirectory data, Supplier<ServerSettings> settings) {
        this.data = data;
        this.settings = settings;
    }

    private List<Path> places(SideFile file) {
        return SidePlaces.of(file, settings.get()).all();
    }

    /// Returns the tablespace locations that an earlier release noted for a base backup that did
    /// not finish.
    List<Path> legacyTablespaces() throws IOException {
        Path note = SideFile.OLD_INTENT.of(data.root());
        return Files.exists(note)
                ? InputReader.stored(note).lines().map(Path::of).toList()
                : List.of();
    }

    void forgetLegacyTablespaces() throws IOException {
        Files.deleteIfExists(SideFile.OLD_INTENT.of(data.root()));
    }

    /// Writes the intent, and returns when it is durable. The intent covers the directory's current
    /// control file.
    ///
    /// @throws IOException if no location is writable; the operation must not start then
    void write(Intent intent) throws IOException {
        Properties p = new Properties();
        p.setProperty("operation", intent.kind().name());
        p.setProperty("version", intent.version());
        p.setProperty("timeline", Integer.toString(intent.timeline()));
        p.setProperty("inode", inode());
        p.setProperty("boot", OsProcess.bootId());
        p.setProperty("control", controlFileHash());
        intent.walDirectories().forEach(path -> p.setProperty("wal." + p.size(), path.toString()));
        intent.tablespaces()
                .forEach(path -> p.setProperty("tablespace." + p.size(), path.toString()));
        intent.links().forEach((name, path) -> p.setProperty("link." + name, path.toString()));
        Stream.of(Set.of(data.root()), intent.walDirectories(), intent.tablespaces())
                .flatMap(Set::stream)
                .forEach(path -> p.setProperty("mount." + path, Mounts.of(path).point()));
        StringWriter text = new StringWriter();
        p.store(
                text,
                "Tamada has unfinished work on "
                        + data.root()
                        + ". Delete this file if you replace that data by hand.");
        write(SideFile.INTENT, text.toString());
        clearMethodNote();
    }

    /// Returns the path of the intent file, or its default path if it does not exist.
    Path file() throws IOException {
        for (Path file : places(SideFile.INTENT)) {
            if (RuntimeFiles.isOwn(file)) {
                return file;
            }
        }
        return SideFile.INTENT.of(data.root());
    }

    /// Whether the control file is the one that the directory had when the record was written.
    boolean coversControlFile() throws IOException {
        String hash = controlFileHash();
        Path file = file();
        return !hash.isEmpty()
                && Files.exists(file)
                && hash.equals(load(file).getProperty("control"));
    }

    /// Returns an empty string if the file is missing or unreadable.
    private String controlFileHash() {
        try {
            ByteBuffer content = ControlFile.bytes(data);
            if (content == null) {
                return "";
            }
            byte[] bytes = new byte[content.remaining()];
            content.get(bytes);
            return UUID.nameUUIDFromBytes(bytes).toString();
        } catch (IOException _) {
            return "";
        }
    }

    /// Writes a note that a custom replica or bootstrap method is running, which lasts until the
    /// intent next changes. The note is needed because the method may replace the directory, and
    /// the intent does not apply to the new one.
    ///
    /// @param place the [#mountLocation] of the directory when the method began
    void recordMethodStart(String place) throws IOException {
        write(SideFile.METHOD_NOTE, place);
    }

    void clearMethodNote() throws IOException {
        delete(places(SideFile.METHOD_NOTE));
    }

    /// Returns the real path of the data directory, and its mount point on a second line.
    static String mountLocation(Path root) {
        return Mounts.target(root) + "\n" + Mounts.of(root).point();
    }

    private boolean isOwnVolumeMountedLater(Path note) {
        try {
            String before = InputReader.stored(note);
            return StartRecord.read(data, settings.get().name) != null
                    && before.startsWith(Mounts.target(data.root()) + "\n")
                    && !before.equals(mountLocation(data.root()));
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the note that [#recordMethodStart] has left; null for none. The note is ignored if a
    /// volume with this member's own data was mounted afterwards, because that data is not the
    /// method's result.
    @Nullable Path unfinishedMethod() {
        for (Path file : places(SideFile.METHOD_NOTE)) {
            try {
                if (RuntimeFiles.isOwn(file)) {
                    return isOwnVolumeMountedLater(file) ? null : file;
                }
            } catch (IOException _) {
                // The method has just ended.
            }
        }
        return null;
    }

    private void write(SideFile file, String text) throws IOException {
        SidePlaces places = SidePlaces.of(file, settings.get());
        Path written = places.write(place -> write(place, text));
        // Delete older files in the other locations, which would hide this one. Two locations may
        // refer to the same file.
        for (Path place : places.all()) {
            if (Files.exists(place) && !Files.isSameFile(place, written)) {
                delete(List.of(place));
            }
        }
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        boolean _ = DurableFiles.write(file, text, DurableFiles.OWNER_ONLY);
    }

    void delete() throws IOException {
        clearMethodNote();
        delete(places(SideFile.INTENT));
    }

    private static void delete(List<Path> files) throws IOException {
        for (Path file : files) {
            if (RuntimeFiles.isOwn(file) && Files.deleteIfExists(file)) {
                DurableFiles.sync(file.resolveSibling("."));
            }
        }
    }

    /// The recorded intent; null when there is none, or when it no longer describes the directory.
    @Nullable Intent read() {
        for (Path file : places(SideFile.INTENT)) {
            try {
                if (RuntimeFiles.isOwn(file)) {
                    return read(file);
                }
            } catch (IOException | IllegalArgumentException e) {
                // The task that has finished the work may have just deleted the file.
                boolean deleted =
                        e instanceof NoSuchFileException gone
                                && file.toString().equals(gone.getFile());
                LOG.log(
                        deleted ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                        "Ignoring intent file {0}: {1}",
                        file,
                        e.toString());
            }
        }
        return null;
    }

    private static Properties load(Path file) throws IOException {
        Properties p = new Properties();
        p.load(new StringReader(InputReader.stored(file)));
        return p;
    }

    private @Nullable Intent read(Path file) throws IOException {
        Properties p = load(file);
        Intent intent =
                new Intent(
                        Intent.Kind.valueOf(p.getProperty("operation", "")),
                        p.getProperty("version", ""),
                        directories(p, "wal."),
                        directories(p, "tablespace."),
                        paths(p, "link."),
                        Integer.parseInt(p.getProperty("timeline", "0")));
        String inode = p.getProperty("inode", "");
        FileTime recorded = Files.getLastModifiedTime(file);
        boolean replaced =
                inode.isEmpty()
                        ? !isOnSameMount(p, data.root()) || wasCreatedBefore(recorded)
                        : !inode().isEmpty() && !inode.equals(inode());
        boolean sameBoot = OsProcess.bootId().equals(p.getProperty("boot"));
        return !replaced && stillApplies(intent.kind(), recorded, sameBoot) ? intent : null;
    }

    /// Whether the data directory is older than the intent. An intent without an inode was written
    /// before the directory existed. It covers the directory that its operation creates, but not an
    /// older one that was moved here. A file system without creation times returns the modification
    /// time.
    private boolean wasCreatedBefore(FileTime recorded) throws IOException {
        try {
            BasicFileAttributes root = Files.readAttributes(data.root(), BasicFileAttributes.class);
            return root.creationTime().compareTo(recorded) < 0;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Whether the intent still describes the data. Data on which a server has since been started
    /// is no longer a leftover.
    private boolean stillApplies(Intent.Kind kind, FileTime recorded, boolean sameBoot)
            throws IOException {
        Path options = data.file("postmaster.opts");
        boolean started =
                Files.exists(options) && Files.getLastModifiedTime(options).compareTo(recorded) > 0;
        return switch (kind) {
            case NONE, CLONE, BOOTSTRAP -> !started;
            case RECOVERY -> data.hasData();
            // After a host crash, the files do not show which writes reached the disk.
            case REWIND ->
                    !started
                            && !data.isEmpty()
                            && (!sameBoot || RewindTraces.isPartial(data, recorded));
        };
    }

    private static Set<Path> directories(Properties p, String prefix) {
        return paths(p, prefix).values().stream()
                .filter(path -> isOnSameMount(p, path))
                .collect(Collectors.toSet());
    }

    /// Whether a directory is still on the recorded mount point. An intent does not cover a volume
    /// that was mounted later. Releases up to 0.4.0 recorded no mount points.
    private static boolean isOnSameMount(Properties p, Path directory) {
        String recorded = p.getProperty("mount." + directory, "");
        return recorded.isEmpty() || recorded.equals(Mounts.of(directory).point());
    }

    private static Map<String, Path> paths(Properties p, String prefix) {
        return p.stringPropertyNames().stream()
                .filter(name -> name.startsWith(prefix))
                .collect(
                        Collectors.toMap(
                                name -> name.substring(prefix.length()),
                                name -> Path.of(p.getProperty(name))));
    }

    private String inode() throws IOException {
        return Files.exists(data.root())
                ? Files.getAttribute(data.root(), "unix:ino").toString()
                : "";
    }
}
