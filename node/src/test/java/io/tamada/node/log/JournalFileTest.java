package io.tamada.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.JournalEntry;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.upgrade.UpgradeView;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.JournalReplay;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFileTest {

    private static final String PASSWORD = "very-secret";

    @TempDir private Path directory;

    private JournalSettings settings(Map<String, Object> more) {
        Map<String, Object> journal = new HashMap<>(more);
        journal.put("dir", directory.resolve("logs").toString());
        return JournalSettings.of(ConfigDocument.of(Map.of("journal", journal)), "node/1", data());
    }

    private Path data() {
        return directory.resolve("data");
    }

    private JournalSettings configured(Map<String, Object> document) {
        return JournalSettings.of(ConfigDocument.of(document), "a", data());
    }

    private Path file() {
        return directory.resolve("logs").resolve("node_1.journal");
    }

    private static JournalFile start(JournalSettings settings) {
        return JournalFile.start(settings, new Redactor(Set.of(PASSWORD)));
    }

    private static RecordedDecision decision(long sequence, String because) {
        Observation seen = observation();
        Step step = new HaPolicy().decide(seen);
        return new RecordedDecision(
                new JournalEntry(
                        sequence,
                        Instant.EPOCH.plusSeconds(sequence),
                        "seen",
                        step.decision().rule().label(),
                        step.says(),
                        List.of(because),
                        "done",
                        1,
                        Map.of("former_leader", "pg0")),
                seen);
    }

    private static Observation observation() {
        ConfigDocument none = ConfigDocument.of(Map.of());
        return new Observation(
                MemberSettings.of(
                        MemberName.of("node1"),
                        "http://127.0.0.1:8008/patroni",
                        "postgres://127.0.0.1:5432/postgres"),
                ClusterSettings.of(none),
                none,
                new StoreAnswer.Silent("no answer"),
                InMemoryStore.CAPABILITIES,
                new LocalPostgres.NoData("the directory is empty"),
                null,
                false,
                TaskView.IDLE,
                List.of(),
                true,
                Duration.ZERO,
                PostgresFacts.builder().build(),
                UpgradeView.NONE,
                null,
                null,
                false,
                Evidence.NONE,
                Memory.EMPTY,
                0,
                Instant.EPOCH);
    }

    /// The end of a journal waits for what is to be written, but not for ever.
    private void awaitWritten(long sequence) {
        Eventually.await(
                "the entry is written",
                () -> Files.readString(file()).contains("\"sequence\":" + sequence + ","));
    }

    private static List<Long> sequences(List<JournalEntry> entries) {
        return entries.stream().map(JournalEntry::sequence).toList();
    }

    @Test
    void the_journal_of_an_earlier_run_is_continued_even_if_truncated() throws IOException {
        Files.createDirectory(directory.resolve("logs"));
        try (JournalFile journal = start(settings(Map.of()))) {
            journal.note(decision(1, "first"));
            journal.note(decision(2, "second, with " + PASSWORD));
            awaitWritten(2);
        }
        Files.writeString(file(), Files.readString(file()) + "{\"sequence\":3,\"at\":\"19");
        try (JournalFile journal = start(settings(Map.of()))) {
            assertThat(sequences(journal.earlier(1000))).containsExactly(1L, 2L);
            journal.note(decision(3, "third"));
            awaitWritten(3);
        }
        try (JournalFile journal = start(settings(Map.of()))) {
            List<JournalEntry> earlier = journal.earlier(1000);
            assertThat(sequences(earlier)).containsExactly(1L, 2L, 3L);
            assertThat(earlier.getLast().facts()).containsEntry("former_leader", "pg0");
        }
        assertThat(file()).content().doesNotContain(PASSWORD).contains("second, with");
    }

    @Test
    void files_are_bounded_in_size_and_number_and_the_one_before_is_read_too() throws IOException {
        Files.createDirectory(directory.resolve("logs"));
        String reason = "x".repeat(900);
        try (JournalFile journal = start(settings(Map.of("file_size", 10_000, "file_num", 2)))) {
            for (int i = 1; i <= 100; i++) {
                journal.note(decision(i, reason));
            }
            awaitWritten(100);
        }
        List<Path> files = new ArrayList<>();
        try (var all = Files.list(directory.resolve("logs"))) {
            all.forEach(files::add);
        }
        assertThat(files).hasSize(3).allMatch(each -> each.toFile().length() <= 10_000);
        try (JournalFile journal = start(settings(Map.of()))) {
            List<Long> earlier = sequences(journal.earlier(12));
            assertThat(earlier).hasSizeBetween(9, 12).endsWith(99L, 100L).isSorted();
        }
    }

    @Test
    void a_missing_directory_is_tolerated_and_used_once_it_exists() {
        try (JournalFile journal = start(settings(Map.of()))) {
            assertThat(journal.earlier(1000)).isEmpty();
            journal.note(decision(1, "lost"));
            long[] next = {1};
            Eventually.await(
                    "an entry is written",
                    () -> {
                        Files.createDirectories(directory.resolve("logs"));
                        journal.note(decision(++next[0], "kept"));
                        return Files.exists(file()) && Files.size(file()) > 0;
                    });
        }
    }

    @Test
    void decisions_can_be_replayed_from_a_journal_with_observations() throws IOException {
        Files.createDirectory(directory.resolve("logs"));
        try (JournalFile journal = start(settings(Map.of("observations", true)))) {
            journal.note(decision(1, "first"));
            awaitWritten(1);
        }
        String torn = Files.readString(file()) + "{\"sequence\":2,";
        assertThat(new JournalReplay(new HaPolicy()::decide).replay(torn))
                .singleElement()
                .matches(JournalReplay.Replayed::isSame);
    }

    @Test
    void the_default_location_is_the_log_directory_or_else_next_to_the_data_directory() {
        assertThat(configured(Map.of("log", Map.of("dir", "/var/log/tamada"))).file())
                .isEqualTo(Path.of("/var/log/tamada/a.journal"));
        JournalSettings plain = configured(Map.of());
        assertThat(plain.file()).isEqualTo(directory.resolve("data.journal"));
        assertThat(plain.fileSizeBytes() * (plain.fileNum() + 1)).isEqualTo(10_000_000);
    }

    @Test
    void the_journal_is_never_inside_the_data_directory() {
        for (String section : List.of("log", "journal")) {
            Map<String, Object> inside = Map.of("dir", data().resolve("log").toString());
            assertThat(configured(Map.of(section, inside)).file())
                    .isEqualTo(directory.resolve("data.journal"));
        }
    }

    @Test
    void the_journal_is_private_next_to_the_data_directory_or_with_observations() {
        JournalSettings plain = configured(Map.of());
        try (JournalFile journal = start(plain)) {
            journal.note(decision(1, "first"));
            Eventually.await("the entry is written", () -> Files.size(plain.file()) > 0);
        }
        assertThat(plain.file())
                .satisfies(file ->
                        assertThat(Files.getPosixFilePermissions(file))
                                .isEqualTo(PosixFilePermissions.fromString("rw-------")));
        assertThat(settings(Map.of("observations", true)).mode()).isEqualTo(0600);
        assertThat(settings(Map.of()).mode()).isEqualTo(-1);
        assertThat(settings(Map.of("observations", true, "mode", 0640)).mode()).isEqualTo(0640);
    }

    /// Opening a pipe that has no other end blocks, as on a frozen disk.
    @Test
    void a_frozen_disk_blocks_neither_the_start_nor_a_decision_nor_the_end() throws Exception {
        Path pipe = directory.resolve("data.journal");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        var older = Thread.getAllStackTraces().keySet();
        try (JournalFile journal = start(configured(Map.of()))) {
            assertThat(journal.earlier(1000)).isEmpty();
            RecordedDecision decision = decision(1, "dropped");
            for (int i = 0; i < 2000; i++) {
                journal.note(decision);
            }
        }
        List<Thread> writers =
                Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().contains("journal-writer"))
                        .filter(thread -> !older.contains(thread))
                        .toList();
        assertThat(writers).isNotEmpty();
        // This lets the writer end, and leaves it no directory to write to.
        Path thawed = Files.move(pipe, directory.resolve("thawed"));
        Files.createSymbolicLink(pipe, directory.resolve("none/journal"));
        new RandomAccessFile(thawed.toFile(), "rw").close();
        // It would otherwise create the file again while the directory is deleted.
        Eventually.await("the writer ends", () -> writers.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void a_failure_is_a_warning_only_in_a_directory_that_the_user_has_chosen() throws IOException {
        Files.createDirectory(directory.resolve("data.journal"));
        assertThat(levelOfFailure(configured(Map.of()))).isEqualTo(Level.FINE);
        assertThat(levelOfFailure(settings(Map.of()))).isEqualTo(Level.WARNING);
    }

    private static Level levelOfFailure(JournalSettings settings) {
        Logger logger = Logger.getLogger(JournalFile.class.getName());
        List<Level> levels = new CopyOnWriteArrayList<>();
        logger.setLevel(Level.ALL);
        logger.setFilter(each -> {
            if (each.getParameters() != null && settings.file().equals(each.getParameters()[0])) {
                levels.add(each.getLevel());
            }
            return false;
        });
        try (JournalFile journal = start(settings)) {
            journal.note(decision(1, "lost"));
            Eventually.await("the failure is logged", () -> !levels.isEmpty());
            return levels.getFirst();
        } finally {
            logger.setFilter(null);
            logger.setLevel(null);
        }
    }

    @Test
    void the_entries_of_a_run_that_could_not_read_the_file_still_come_last() throws IOException {
        Files.createDirectory(directory.resolve("logs"));
        try (JournalFile journal = start(settings(Map.of()))) {
            List.of(70, 71, 1, 2).forEach(sequence -> journal.note(decision(sequence, "any")));
            awaitWritten(2);
        }
        try (JournalFile journal = start(settings(Map.of()))) {
            assertThat(sequences(journal.earlier(1000))).containsExactly(70L, 71L, 72L, 73L);
        }
    }
}
