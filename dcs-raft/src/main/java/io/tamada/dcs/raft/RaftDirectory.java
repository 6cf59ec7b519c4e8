package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupId;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's directory below `data_dir`, locked while the node runs.
final class RaftDirectory implements AutoCloseable {

    private static final String FORMAT = "tamada raft node, format 1\n";
    private static final Pattern ANY_FORMAT = Pattern.compile("tamada raft node, format [0-9]+\n");
    private static final Pattern OWN_FILE =
            Pattern.compile(
                    "lock|format|log|meta|snapshot|promised|joining|given-up|superseded|damaged|trial|group-.*|\\..*");
    private static final int HEAD_BYTES = 64;

    private final Path directory;
    private final FileChannel lockChannel;
    private final AcknowledgedState acknowledged;

    private RaftDirectory(Path directory, FileChannel lockChannel) {
        this.directory = directory;
        this.lockChannel = lockChannel;
        this.acknowledged = new AcknowledgedState(directory.resolve("promised"));
    }

    /// Creates the directory if necessary, and locks it.
    ///
    /// @throws IllegalArgumentException if that fails; the message includes the fix
    static RaftDirectory open(Path dataDir, Address self) {
        Path directory =
                dataDir.resolve("raft-" + self.host().replace(':', '_') + "_" + self.port());
        try {
            DurableFiles.createDirectories(directory);
            restrictToOwner(directory);
            RaftDirectory opened = new RaftDirectory(directory, locked(directory));
            try {
                opened.checkFormat();
                if (opened.isFresh()) {
                    // The group ID belongs to the data, which has been removed.
                    Files.deleteIfExists(opened.groupIdFile());
                    Files.deleteIfExists(opened.superseded());
                    opened.acknowledged.reset(false);
                }
                return opened;
            } catch (IOException | RuntimeException e) {
                opened.close();
                throw e;
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "raft: cannot use "
                            + directory
                            + " ("
                            + e
                            + "); set raft.data_dir to a directory that this user can write to",
                    e);
        }
    }

    /// Restricts the directory to its owner. The library creates its files with the umask, so the
    /// directory's mode is their only protection, and a copied or restored directory may have a
    /// wider one.
    private static void restrictToOwner(Path directory) {
        try {
            var permissions = Files.getPosixFilePermissions(directory);
            if (permissions.retainAll(PosixFilePermissions.fromString("rwx------"))) {
                Files.setPosixFilePermissions(directory, permissions);
            }
        } catch (IOException _) {
            // The directory belongs to another user, or its file system does not support
            // permissions.
        }
    }

    private static FileChannel locked(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        directory.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException _) {
            // This process already holds the lock.
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw new IllegalArgumentException(
                "raft: "
                        + directory
                        + " is in use by another process with the same raft.self_addr; stop that process or change raft.self_addr");
    }

    private void checkFormat() throws IOException {
        Path file = directory.resolve("format");
        String found = Files.exists(file) ? head(file) : "";
        if (found.equals(FORMAT)) {
            return;
        }
        if (ANY_FORMAT.matcher(found).matches()) {
            throw new IllegalArgumentException(
                    "raft: "
                            + directory
                            + " was written by another version ("
                            + found.strip()
                            + "); run that version or set raft.data_dir to another directory");
        }

        // The directory is new, or its format file was lost.
        try (Stream<Path> files = Files.list(directory)) {
            Path foreign =
                    files.filter(path -> !OWN_FILE.matcher(path.getFileName().toString()).matches())
                            .findFirst()
                            .orElse(null);
            if (foreign != null) {
                throw new IllegalArgumentException(
                        "raft: "
                                + directory
                                + " contains the unexpected file "
                                + foreign.getFileName()
                                + "; remove that file or set raft.data_dir to another directory");
            }
        }
        write(file, FORMAT);
    }

    AcknowledgedState acknowledged() {
        return acknowledged;
    }

    /// Records the newest snapshot, after one was taken or loaded.
    void snapshotStored() {
        try {
            Path newest = SnapshotFile.newest(snapshot());
            if (newest != null) {
                acknowledged.stored(DataCheck.identify(newest));
            }
        } catch (IOException _) {
            // A newer snapshot is replacing this one, and will be recorded instead.
        }
    }

    Path log() {
        return directory.resolve("log");
    }

    Path meta() {
        return directory.resolve("meta");
    }

    Path snapshot() {
        return directory.resolve("snapshot");
    }

    /// True if no node has ever run in this directory and no existing group has been found.
    boolean isFresh() {
        return !isJoining() && data().noneMatch(Files::exists);
    }

    private Stream<Path> data() {
        return Stream.of(meta(), log(), snapshot());
    }

    /// Describes the damage to the node's data, or returns null if the data is complete.
    @Nullable String damage() {
        if (Files.exists(setAsideMarker())) {
            return "an earlier attempt to move it aside was interrupted";
        }
        if (isSuperseded()) {
            return "its Raft group was replaced by another group";
        }
        try {
            DataCheck.verify(this);
            return null;
        } catch (FileSystemException | FileNotFoundException _) {
            // Failure to open a file means wrong permissions or too many open files, not damage.
            // The code that uses the file reports it.
            return null;
        } catch (IOException | UncheckedIOException e) {
            return Errors.text(e);
        }
    }

    /// Moves damaged data to a subdirectory, replacing its previous content. The node then joins
    /// like one that has lost its data. Must be called again after a crash.
    ///
    /// Superseded data is intact, so it goes to a directory named after its group, which is never
    /// replaced.
    ///
    /// @return the directory with the moved data
    Path setAside() throws IOException {
        write(setAsideMarker(), "this node's data was damaged and is being set aside\n");
        beginJoining();
        Path aside = directory.resolve(isSuperseded() ? "group-" + idIn(superseded()) : "damaged");
        DurableFiles.createDirectories(aside);
        for (Path from : data().filter(Files::exists).toList()) {
            Path to = aside.resolve(directory.relativize(from));
            delete(to);
            DurableFiles.move(from, to);
        }
        if (isSuperseded()) {
            Files.deleteIfExists(groupIdFile());
            sync();
            Files.delete(superseded());
        }
        Files.delete(setAsideMarker());
        sync();
        return aside;
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /// Marks the data as superseded. From the next start it is treated as damaged, and the node
    /// belongs to no group.
    ///
    /// @param id the group that the data belongs to
    void markSuperseded(GroupId id) throws IOException {
        write(superseded(), id + "\n");
    }

    boolean isSuperseded() {
        return Files.exists(superseded());
    }

    private Path superseded() {
        return directory.resolve("superseded");
    }

    private Path setAsideMarker() {
        return directory.resolve("given-up");
    }

    /// True from [#beginJoining] to [#joined]: the node may have lost votes and entries that it
    /// acknowledged.
    boolean isJoining() {
        return Files.exists(joining()) || acknowledged.isJoining();
    }

    void beginJoining() throws IOException {
        write(joining(), "this node has not caught up with its group yet\n");
        acknowledged.reset(true);
    }

    void joined() throws IOException {
        acknowledged.joined();
        Files.deleteIfExists(joining());
        sync();
    }

    private Path joining() {
        return directory.resolve("joining");
    }

    /// Returns the ID of the group that the data belongs to. If the file is missing or torn, the
    /// result is [GroupId#NONE], and the file is later written again from the log.
    GroupId groupId() {
        return isSuperseded() ? GroupId.NONE : idIn(groupIdFile());
    }

    /// Reads the start of a file that holds one short line. A damaged file may be large, so the
    /// rest is not read.
    private static String head(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(HEAD_BYTES), StandardCharsets.US_ASCII);
        }
    }

    private static GroupId idIn(Path file) {
        try {
            return GroupId.parse(head(file).strip()).orElse(GroupId.NONE);
        } catch (IOException _) {
            return GroupId.NONE;
        }
    }

    void saveGroupId(GroupId id) throws IOException {
        write(groupIdFile(), id + "\n");
    }

    private Path groupIdFile() {
        return directory.resolve("group-id");
    }

    /// Whether this many bytes can be written here now.
    boolean hasFreeSpaceFor(int bytes) {
        Path trial = directory.resolve("trial");
        try {
            try (FileChannel out =
                    FileChannel.open(
                            trial,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE)) {
                ByteBuffer zeros = ByteBuffer.allocate(bytes);
                while (zeros.hasRemaining()) {
                    out.write(zeros);
                }
                out.force(false);
            } finally {
                Files.deleteIfExists(trial);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void write(Path file, String text) throws IOException {
        boolean _ = DurableFiles.write(file, text, DurableFiles.OWNER_ONLY);
    }

    private void sync() throws IOException {
        DurableFiles.sync(directory);
    }

    @Override
    public void close() {
        try {
            lockChannel.close();
        } catch (IOException _) {
            // The lock is released when the process exits.
        }
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
