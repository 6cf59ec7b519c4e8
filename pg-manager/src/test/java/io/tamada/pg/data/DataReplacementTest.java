package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Which files are deleted or moved aside, with and without a recorded intent. Each new
/// [ServerParts] simulates a restarted agent.
class DataReplacementTest {

    @TempDir private Path folder;

    private ServerParts site() {
        Map<String, Object> section =
                Map.of(
                        "data_dir", folder.resolve("volume/data").toString(),
                        "pgpass", folder.resolve("pgpass").toString(),
                        "bin_dir", folder.resolve("no-programs").toString());
        return TestServer.site(
                PostgresSettings.of(
                        "test",
                        MemberName.of("one"),
                        ConfigDocument.of(section),
                        ConfigDocument.EMPTY));
    }

    private IntentFile intents() {
        ServerSettings settings = site().settings;
        return new IntentFile(site().data, () -> settings);
    }

    private Path file(String name) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, name.endsWith("PG_VERSION") ? "15" : name);
    }

    private void link(String name, String target) throws IOException {
        Path link = folder.resolve("volume/data").resolve(name);
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, folder.resolve(target));
    }

    private DataReplacement start(Intent.Kind kind, String... wal) throws Exception {
        DataReplacement replacement = site().store.plan(kind);
        replacement.start(Stream.of(wal).map(folder::resolve).toList(), List.of(), "of a test");
        return replacement;
    }

    @Test
    void leftovers_without_an_intent_are_left_alone() throws IOException {
        file("volume/data/PG_VERSION");
        file("volume/data/base/1/1259");
        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("no global/pg_control", "not changed");
        file("volume/data/global/pg_control.old");
        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("pg_upgrade --link");
    }

    @Test
    void a_restarted_agent_deletes_what_its_intent_covers() throws Exception {
        Path foreign = file("taken/segment");
        start(Intent.Kind.CLONE, "wal", "taken");
        Path copied = file("wal/segment");
        Path source = file("source-space/PG_15_202209061/5/1255");
        file("volume/data/PG_VERSION");
        link("pg_tblspc/16384", "source-space");

        assertThat(site().store.replacementObstacle()).isEmpty();
        start(Intent.Kind.CLONE);

        assertThat(site().data.isEmpty()).isTrue();
        assertThat(copied).doesNotExist();
        assertThat(foreign).exists();
        assertThat(source).exists();
    }

    @Test
    void a_cluster_in_the_directory_of_an_interrupted_clone_is_moved_aside_with_its_wal()
            throws Exception {
        start(Intent.Kind.CLONE, "wal");
        file("volume/data/backup_manifest.tmp");
        file("volume/data/global/pg_control");
        file("volume/data/base/1/1259");
        file("wal/segment");
        link("pg_wal", "wal");

        start(Intent.Kind.CLONE);

        assertThat(site().data.isEmpty()).isTrue();
        assertThat(folder.resolve("wal")).isEmptyDirectory();
        for (String name : List.of("global/pg_control", "base/1/1259", "pg_wal/segment")) {
            assertThat(folder.resolve("volume/data.kept").resolve(name)).exists();
        }
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "root ignores file permissions")
    void a_cluster_that_cannot_be_moved_aside_is_deleted_only_on_request() throws Exception {
        Path volume = Files.createDirectories(folder.resolve("volume/data")).getParent();
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("r-x------"));
        try {
            start(Intent.Kind.CLONE);
            Path control = file("volume/data/global/pg_control");

            assertThatThrownBy(() -> start(Intent.Kind.CLONE))
                    .hasMessageContainingAll("tamadactl reinit", intents().file().toString());
            assertThat(control).exists();

            DataReplacement requested = site().store.plan(Intent.Kind.CLONE);
            requested.allowDeletingAnyCluster();
            requested.start(List.of(), List.of(), "of a test");
            assertThat(control).doesNotExist();
        } finally {
            Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /// A step after the method may fail each time, and the copies would fill the disk.
    @Test
    void the_agents_own_complete_copy_is_not_kept() throws Exception {
        DataStore store = site().store;
        store.plan(Intent.Kind.CLONE).start(List.of(), List.of(), "of a test");
        Path control = file("volume/data/global/pg_control");
        store.copyComplete();

        start(Intent.Kind.CLONE);

        assertThat(control).doesNotExist();
        assertThat(folder.resolve("volume/data.kept")).doesNotExist();
    }

    @Test
    void a_method_that_keeps_data_resumes_on_its_own_files_but_not_on_those_of_an_operator()
            throws Exception {
        Path control = file("volume/data/global/pg_control");
        site().store.plan(Intent.Kind.CLONE).startInPlace();
        site().store.plan(Intent.Kind.CLONE).startInPlace();
        assertThat(control).exists();
        assertThat(site().store.withKeptFilesHint("it failed")).isEqualTo("it failed");

        Files.writeString(control, "of an operator");
        site().store.plan(Intent.Kind.CLONE).startInPlace();

        assertThat(control).doesNotExist();
        assertThat(folder.resolve("volume/data.kept/global/pg_control"))
                .hasContent("of an operator");
        assertThat(site().store.withKeptFilesHint("it failed")).contains("it failed", "data.kept");
    }

    @Test
    void an_intent_covers_the_files_that_a_method_has_left() throws Exception {
        start(Intent.Kind.CLONE);
        file("volume/data/backup.manifest");
        assertThat(site().store.replacementObstacle()).isEmpty();

        intents().delete();
        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("backup.manifest");
    }

    @Test
    void an_intent_does_not_cover_data_on_which_a_server_has_run_since() throws Exception {
        start(Intent.Kind.CLONE);
        file("volume/data/PG_VERSION");
        FileTime recorded = Files.getLastModifiedTime(folder.resolve("volume/data.intent"));
        Files.setLastModifiedTime(
                file("volume/data/postmaster.opts"),
                FileTime.from(recorded.toInstant().plusSeconds(1)));

        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("It was not changed");
    }

    @Test
    void an_intent_does_not_cover_another_directory_with_the_same_name() throws Exception {
        Path root = Files.createDirectories(folder.resolve("volume/data"));
        start(Intent.Kind.CLONE);
        Files.move(root, folder.resolve("before"));
        file("volume/data/PG_VERSION");

        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("It was not changed");
    }

    @Test
    void an_intent_for_a_missing_directory_does_not_cover_an_older_directory() throws Exception {
        file("before/PG_VERSION");
        Path control = file("before/global/pg_control");
        start(Intent.Kind.CLONE);
        Files.setLastModifiedTime(
                folder.resolve("volume/data.intent"),
                FileTime.from(Files.getLastModifiedTime(control).toInstant().plusSeconds(1)));
        Files.move(folder.resolve("before"), folder.resolve("volume/data"));

        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("will not be overwritten");
    }

    @Test
    void data_restored_after_a_failed_clone_is_not_covered() throws Exception {
        start(Intent.Kind.CLONE).abandon("it failed");
        file("volume/data/PG_VERSION");

        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("It was not changed");
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "root ignores file permissions")
    void the_intent_file_goes_beside_the_password_file_if_the_parent_is_read_only()
            throws Exception {
        Path volume = Files.createDirectories(folder.resolve("volume/data")).getParent();
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("r-x------"));
        try {
            start(Intent.Kind.CLONE);
            assertThat(site().store.state()).isEqualTo(new DataState.Filling(false));
        } finally {
            Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void other_versions_in_a_tablespace_stay() throws Exception {
        file("volume/data/PG_VERSION");
        Path ours = file("space/PG_15_202209061/5/16385");
        Path upgraded = file("space/PG_17_202406281/5/16385");
        link("pg_tblspc/16384", "space");

        start(Intent.Kind.CLONE);

        assertThat(ours).doesNotExist();
        assertThat(upgraded).exists();
    }

    @Test
    void the_note_of_an_earlier_release_is_honoured_when_the_data_is_replaced() throws Exception {
        file("volume/data/PG_VERSION");
        Path copied = file("space/PG_15_202209061/5/1255");
        Path note =
                Files.writeString(
                        folder.resolve("volume/data.copying"), folder.resolve("space") + "\n");

        start(Intent.Kind.CLONE);

        assertThat(copied).doesNotExist();
        assertThat(note).doesNotExist();
    }

    @Test
    void the_wal_link_outlives_a_failed_attempt_and_a_method_that_ignores_it() throws Exception {
        file("volume/data/PG_VERSION");
        Path old = file("wal/old");
        link("pg_wal", "wal");
        start(Intent.Kind.CLONE).abandon("it failed");

        DataReplacement again = start(Intent.Kind.CLONE);
        Path segment = file("volume/data/pg_wal/archive_status/new");
        site().store.restoreWalLink(again);

        assertThat(old).doesNotExist();
        assertThat(segment.toRealPath())
                .isEqualTo(folder.toRealPath().resolve("wal/archive_status/new"));
    }

    /// At the top of a file system it belongs to root and can't be opened.
    @Test
    void lost_and_found_is_left_alone() throws Exception {
        Path version = file("volume/data/PG_VERSION");
        Path found = Files.createDirectory(version.resolveSibling("lost+found"));
        Files.setPosixFilePermissions(found, Set.of());

        start(Intent.Kind.CLONE);

        assertThat(found).exists();
        assertThat(version).doesNotExist();
        Files.setPosixFilePermissions(found, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void every_failed_bootstrap_is_kept_up_to_a_limit() throws Exception {
        Path live = file("space/PG_15_202209061/5/16385");
        for (int attempt = 1; attempt <= 5; attempt++) {
            assertThat(DataRemoval.tooManyFailures(site().data)).isEmpty();
            Intent intent = start(Intent.Kind.BOOTSTRAP, "wal").intent();
            file("wal/" + attempt);
            link("pg_wal", "wal");
            link("pg_tblspc/16384", "space");

            DataRemoval.moveAside(site().data, intent);
            intents().delete();

            assertThat(site().data.root()).doesNotExist();
            assertThat(folder.resolve("wal")).isEmptyDirectory();
        }
        assertThat(folder.resolve("volume/data.failed/pg_wal/1")).exists();
        assertThat(folder.resolve("volume/data.failed.2/pg_wal/2")).exists();
        assertThat(live).exists();
        assertThat(DataRemoval.tooManyFailures(site().data).orElseThrow().text())
                .contains("data.failed.5");
    }

    @Test
    void an_intent_does_not_cover_a_volume_that_was_mounted_later() throws Exception {
        Files.createDirectories(folder.resolve("volume/data"));
        start(Intent.Kind.CLONE, "wal");
        Path record = folder.resolve("volume/data.intent");
        Files.writeString(
                record, Files.readString(record).replaceFirst("(?m)^(mount.*/wal=).*", "$1/other"));
        Path segment = file("wal/segment");

        start(Intent.Kind.CLONE);

        assertThat(segment).exists();
    }

    @Test
    void an_intent_file_that_is_deleted_while_it_is_read_causes_no_warning() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(IntentFile.class.getName());
        log.setFilter(line -> !warnings.add(line.getMessage()));
        IntentFile intents = intents();
        intents.write(Intent.of(Intent.Kind.CLONE, "15", Map.of()));
        Path record = folder.resolve("volume/data.intent");
        Path copy = Files.move(record, folder.resolve("copy"));
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> task =
                    thread.submit(() -> {
                        for (int i = 0; i < 5000; i++) {
                            Files.delete(Files.createLink(record, copy));
                        }
                        return null;
                    });
            while (!task.isDone()) {
                var _ = intents.read();
            }
            task.get();
        } finally {
            log.setFilter(null);
        }
        assertThat(warnings).isEmpty();
    }
}
