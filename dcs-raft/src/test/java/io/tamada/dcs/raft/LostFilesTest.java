package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A voter that has lost acknowledged data does not vote until it has caught up.
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class LostFilesTest {
    /// The files whose loss takes no entry and no vote.
    private static final List<String> DISPENSABLE =
            List.of("lock", "format", "group-id", "promised");

    @TempDir private Path folder;

    enum Harm {
        MISSING,
        EMPTY,
        CUT_SHORT,
        GARBLED;

        void strike(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            switch (this) {
                case MISSING -> Files.delete(file);
                case EMPTY -> Files.write(file, new byte[0]);
                case CUT_SHORT ->
                        Files.write(file, Arrays.copyOf(bytes, Math.max(0, bytes.length - 3)));
                case GARBLED -> {
                    for (int at = Math.max(0, bytes.length - 3); at < bytes.length; at++) {
                        bytes[at] ^= (byte) 0xa5;
                    }
                    Files.write(file, bytes);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_voter_rejoins_after_any_of_its_files_is_lost_or_damaged(Harm harm) throws Exception {
        try (RaftGroup group = RaftGroup.quick(RaftGroup.freeAddresses(3), folder)) {
            for (String name :
                    List.of(
                            "lock",
                            "format",
                            "group-id",
                            "promised",
                            "raft_meta",
                            ".log",
                            "state",
                            "snapshot_meta")) {
                group.write(2, "before " + name);
                group.snapshot(2);
                long included = group.node(2).appliedIndex();
                group.write(2, "after " + name);
                RaftGroup.await("it has the entry", () -> group.node(2).appliedIndex() > included);
                group.stop(2);
                harm.strike(files(group.directory(2), name).getLast());

                try (RaftDirectory directory = RaftDirectory.open(folder, group.address(2))) {
                    assertThat(directory.damage() == null)
                            .as(name)
                            .isEqualTo(DISPENSABLE.contains(name));
                }
                group.start(2);
                RaftGroup.await("it votes again after the loss of " + name, group.node(2)::canVote);
                assertThat(keys(group, 2)).contains("before " + name, "after " + name);
            }
        }
    }

    /// The library's files have no checksum.
    @Test
    void every_changed_byte_of_a_vote_or_a_snapshot_is_noticed() throws Exception {
        try (RaftGroup group = RaftGroup.quick(RaftGroup.freeAddresses(1), folder)) {
            group.write(0, "a");
            group.snapshot(0);
            group.stop(0);

            for (Path file : files(group.directory(0), "_meta")) {
                byte[] bytes = Files.readAllBytes(file);
                for (int at = 0; at < bytes.length; at++) {
                    byte[] changed = bytes.clone();
                    changed[at] ^= 1;
                    Files.write(file, changed);
                    try (RaftDirectory directory = RaftDirectory.open(folder, group.address(0))) {
                        assertThat(directory.damage()).as("byte %d of %s", at, file).isNotNull();
                    }
                }
                Files.write(file, bytes);
            }
        }
    }

    @Test
    void the_loss_of_the_log_is_noticed_in_a_directory_of_an_earlier_release() throws Exception {
        try (RaftGroup group = RaftGroup.quick(RaftGroup.freeAddresses(1), folder)) {
            Eventually.await(
                    "the group's ID", () -> Files.exists(group.directory(0).resolve("group-id")));
            group.stop(0);
            Files.delete(group.directory(0).resolve("promised"));
            Files.delete(group.firstSegment(0));

            try (RaftDirectory directory = RaftDirectory.open(folder, group.address(0))) {
                assertThat(directory.damage()).isEqualTo("the log is missing");
            }
        }
    }

    @Test
    void without_an_intact_majority_the_voter_waits_and_raises_an_alarm() throws Exception {
        try (RaftGroup group = RaftGroup.quick(RaftGroup.freeAddresses(3), folder)) {
            group.stop(1);
            group.write(0, "acknowledged");
            group.stop(0);
            group.stop(2);
            Files.delete(group.firstSegment(2));
            group.start(1);
            group.start(2);

            Eventually.await(
                    "the alarm",
                    () -> {
                        assertThat(group.store(1).range(in(1))).isInstanceOf(Range.Unknown.class);
                        return group.node(2).problems().stream()
                                .anyMatch(problem ->
                                        problem.code().id().equals("dcs_voter_without_data"));
                    });

            group.start(0);
            RaftGroup.await("it votes again", group.node(2)::canVote);
            assertThat(keys(group, 2)).contains("acknowledged");
            assertThat(group.node(2).problems()).isEmpty();
        }
    }

    private static List<String> keys(RaftGroup group, int member) throws InterruptedException {
        return ((Range.Seen) group.store(member).range(in(30)))
                .entries().stream().map(Entry::key).toList();
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(directory.resolve("damaged")))
                    .filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
