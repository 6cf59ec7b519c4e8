package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.KvMachine;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupId;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftDirectoryTest {

    private static final Address SELF = new Address("127.0.0.1", 7);

    @TempDir Path base;

    @Test
    void a_damaged_snapshot_is_set_aside_as_a_whole() throws Exception {
        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            SnapshotFile.write(
                    Files.createDirectories(folder.snapshot().resolve("snapshot_10")),
                    CommandCodec.toBytes(new KvMachine()::save));
            Files.createFile(folder.snapshot().resolve("snapshot_10/__raft_snapshot_meta"));
            Path state = folder.snapshot().resolve("snapshot_10").resolve(SnapshotFile.NAME);
            byte[] bytes = Files.readAllBytes(state);
            bytes[bytes.length - 1] ^= 1;
            Files.write(state, bytes);
            assertThat(folder.damage()).contains("checksum mismatch");

            Path aside = folder.setAside();
            assertThat(folder.damage()).isNull();
            assertThat(folder.isJoining()).isTrue();
            assertThat(folder.isFresh()).as("it could found a group").isFalse();
            assertThat(aside.resolve("snapshot").resolve("snapshot_10")).isDirectory();
            assertThat(folder.snapshot()).doesNotExist();
        }
    }

    @Test
    void a_directory_that_others_can_read_is_restricted_to_its_owner() throws Exception {
        Path directory;
        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            directory = folder.meta().resolveSibling(".");
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

        RaftDirectory.open(base, SELF).close();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwx------");
    }

    @Test
    void superseded_data_outlasts_later_damage() throws Exception {
        GroupId id = new GroupId(0x2a);
        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            Files.writeString(Files.createDirectories(folder.meta()).resolve("term"), "7");
            folder.saveGroupId(id);
            folder.markSuperseded(id);
        }
        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            assertThat(folder.damage()).contains("another group");
            assertThat(folder.groupId()).isEqualTo(GroupId.NONE);
            Path kept = folder.setAside();
            assertThat(folder.damage()).isNull();
            assertThat(folder.groupId()).isEqualTo(GroupId.NONE);

            Files.createDirectories(folder.meta());
            folder.setAside();
            assertThat(kept).hasFileName("group-000000000000002a");
            assertThat(kept.resolve("meta/term")).hasContent("7");
        }
    }

    @Test
    void data_that_was_only_partly_set_aside_before_a_crash_is_not_used() throws Exception {
        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            Files.createDirectories(folder.meta());
            assertThat(folder.damage()).isNull();
            Files.createFile(folder.log().resolveSibling("given-up"));
            assertThat(folder.damage()).isNotNull();
            assertThat(folder.setAside().resolve("meta")).isDirectory();
            assertThat(folder.damage()).isNull();
        }
    }

    @Test
    void a_huge_file_is_treated_like_a_damaged_one() throws Exception {
        Path meta;
        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            meta = Files.createDirectories(folder.meta());
        }
        for (Path file : List.of(meta.resolve("raft_meta"), meta.resolveSibling("format"))) {
            try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
                sparse.setLength(3L << 30);
            }
        }

        try (RaftDirectory folder = RaftDirectory.open(base, SELF)) {
            assertThat(folder.damage()).contains("raft_meta is too large");
        }
    }
}
