package io.tamada.dcs.raft;

import io.tamada.dcs.raft.log.SegmentLog;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupId;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's own folder below `data_dir`, locked while the node runs.
final class DataFolder implements AutoCloseable {

    private static final String FORMAT = "tamada raft node, format 1\n";
    private static final int GROUP_ID_BYTES_MAX = 64;

    private final Path folder;
    private final FileChannel lockChannel;

    private DataFolder(Path folder, FileChannel lockChannel) {
        this.folder = folder;
        this.lockChannel = lockChannel;
    }

    /// Makes the folder if it isn't there, and locks it.
    ///
    /// @throws IllegalArgumentException when that is impossible, with what to do
    static DataFolder open(Path dataDir, Address self) {
        Path folder = dataDir.resolve("raft-" + self.host().replace(':', '_') + "_" + self.port());
        try {
            boolean made = !Files.exists(folder);
            Files.createDirectories(folder);
            if (made) {
                protect(folder);
            }
            DataFolder opened = new DataFolder(folder, locked(folder));
            try {
                opened.checkFormat();
                if (opened.isFresh()) {
                    // The ID belongs to the data, which somebody has removed.
                    Files.deleteIfExists(opened.groupIdFile());
                    Files.deleteIfExists(opened.superseded());
                }
                return opened;
            } catch (IOException | RuntimeException e) {
                opened.close();
                throw e;
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "raft: cannot use "
                            + folder
                            + " ("
                            + e
                            + "): set raft.data_dir to a folder that this user may write",
                    e);
        }
    }

    private static void protect(Path folder) throws IOException {
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private static FileChannel locked(Path folder) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        folder.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException _) {
            // Held by this very process.
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw new IllegalArgumentException(
                "raft: "
                        + folder
                        + " is in use by another process with the same raft.self_addr: stop that one, or give this one its own");
    }

    private void checkFormat() throws IOException {
        Path file = folder.resolve("format");
        if (Files.exists(file)) {
            String found = Files.readString(file);
            if (!found.equals(FORMAT)) {
                throw new IllegalArgumentException(
                        "raft: "
                                + folder
                                + " was written by another version ("
                                + found.strip()
                                + "): run that version, or set raft.data_dir to another folder");
            }
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            Path foreign = files.filter(path -> !path.endsWith("lock")).findFirst().orElse(null);
            if (foreign != null) {
                throw new IllegalArgumentException(
                        "raft: "
                                + folder
                                + " holds "
                                + foreign.getFileName()
                                + ", which is not ours: set raft.data_dir to another folder, or remove that file");
            }
        }
        write(file, FORMAT);
    }

    Path log() {
        return folder.resolve("log");
    }

    Path meta() {
        return folder.resolve("meta");
    }

    Path snapshot() {
        return folder.resolve("snapshot");
    }

    /// True when no node has ever run on this folder, and it isn't known either that there is a
    /// group to join.
    boolean isFresh() {
        return !isJoining() && data().noneMatch(Files::exists);
    }

    private Stream<Path> data() {
        return Stream.of(meta(), log(), snapshot());
    }

    /// What is damaged in the data that a node has left here; null when all of it can be read.
    @Nullable String damage() {
        if (Files.exists(givenUp())) {
            return "it was being set aside";
        }
        if (isSuperseded()) {
            return "another group has replaced the one that it belongs to";
        }
        try {
            SegmentLog.check(log());
            SnapshotFile.check(snapshot());
            return null;
        } catch (FileSystemException | FileNotFoundException _) {
            // A file that can't be opened is another user's, or there are too many open ones: that
            // is no damage. Who uses it says what is wrong.
            return null;
        } catch (IOException | UncheckedIOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// Moves damaged data into a folder beside it, in the place of what lay there, for a node that
    /// then joins as one that has lost all. After a crash it is to be called again.
    ///
    /// Superseded data is intact, so it gets a folder for its group that nothing else replaces.
    ///
    /// @return where it lies
    Path setAside() throws IOException {
        beginJoining();
        write(givenUp(), "this node's data was damaged and is being set aside\n");
        Path aside = folder.resolve(isSuperseded() ? "group-" + idIn(superseded()) : "damaged");
        Files.createDirectories(aside);
        for (Path from : data().filter(Files::exists).toList()) {
            Path to = aside.resolve(folder.relativize(from));
            delete(to);
            Files.move(from, to);
        }
        if (isSuperseded()) {
            Files.deleteIfExists(groupIdFile());
            sync();
            Files.delete(superseded());
        }
        Files.delete(givenUp());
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

    /// From the next start on the data is treated as damaged, and the node belongs to no group.
    ///
    /// @param id the group that the data belongs to
    void markSuperseded(GroupId id) throws IOException {
        write(superseded(), id + "\n");
    }

    boolean isSuperseded() {
        return Files.exists(superseded());
    }

    private Path superseded() {
        return folder.resolve("superseded");
    }

    private Path givenUp() {
        return folder.resolve("given-up");
    }

    /// True from [#beginJoining] to [#joined]: the node may have forgotten what it promised.
    boolean isJoining() {
        return Files.exists(joining());
    }

    void beginJoining() throws IOException {
        write(joining(), "this node has not caught up with its group yet\n");
    }

    void joined() throws IOException {
        Files.deleteIfExists(joining());
        sync();
    }

    private Path joining() {
        return folder.resolve("joining");
    }

    /// The group that the data belongs to. A copy that is missing or torn reads as [GroupId#NONE],
    /// and is written again from the log.
    GroupId groupId() {
        return isSuperseded() ? GroupId.NONE : idIn(groupIdFile());
    }

    private static GroupId idIn(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(GROUP_ID_BYTES_MAX), StandardCharsets.US_ASCII);
            return GroupId.parse(text.strip()).orElse(GroupId.NONE);
        } catch (IOException _) {
            return GroupId.NONE;
        }
    }

    void saveGroupId(GroupId id) throws IOException {
        write(groupIdFile(), id + "\n");
    }

    private Path groupIdFile() {
        return folder.resolve("group-id");
    }

    /// Whether so many bytes can be written here now.
    boolean hasRoomFor(int bytes) {
        Path trial = folder.resolve("trial");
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

    private void write(Path file, String text) throws IOException {
        try (FileChannel out =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            out.write(StandardCharsets.UTF_8.encode(text));
            out.force(true);
        }
        sync();
    }

    private void sync() throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public void close() {
        try {
            lockChannel.close();
        } catch (IOException _) {
            // The lock ends with the process at the latest.
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
