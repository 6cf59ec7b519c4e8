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
    void leftoversWithoutARecordAreLeftAlone() throws IOException {
        file("volume/data/PG_VERSION");
        file("volume/data/base/1/1259");
        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("no global/pg_control", "not changed");
        file("volume/data/global/pg_control.old");
        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("pg_upgrade --link");
    }

    @Test
    void aRestartedAgentDeletesWhatItsRecordCovers() throws Exception {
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
    void aClusterInTheDirectoryOfAnInterruptedCloneIsMovedAsideWithItsWal() throws Exception {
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
    void aClusterThatCannotBeMovedAsideIsDeletedOnlyOnRequest() throws Exception {
        Path volume = Files.createDirectories(folder.resolve("volume/data")).getParent();
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("r-x------"));
        try {
            start(Intent.Kind.CLONE);
            Path control = file("volume/data/global/pg_control");

            assertThatThrownBy(() -> start(Intent.Kind.CLONE))
                    .hasMessageContainingAll("tamadactl reinit", intents().file().toString());
            assertThat(control).exists();

            DataReplacement requested = site().store.plan(Intent.Kind.CLONE);
            requested.deletesAnyCluster();
            requested.start(List.of(), List.of(), "of a test");
            assertThat(control).doesNotExist();
        } finally {
            Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /// A step after the method may fail each time, and the copies would fill the disk.
    @Test
    void theAgentsOwnCompleteCopyIsNotKept() throws Exception {
        DataStore store = site().store;
        store.plan(Intent.Kind.CLONE).start(List.of(), List.of(), "of a test");
        Path control = file("volume/data/global/pg_control");
        store.copyComplete();

        start(Intent.Kind.CLONE);

        assertThat(control).doesNotExist();
        assertThat(folder.resolve("volume/data.kept")).doesNotExist();
    }

    @Test
    void aMethodThatKeepsDataResumesOnItsOwnFilesButNotOnThoseOfAnOperator() throws Exception {
        Path control = file("volume/data/global/pg_control");
        site().store.plan(Intent.Kind.CLONE).startInPlace();
        site().store.plan(Intent.Kind.CLONE).startInPlace();
        assertThat(control).exists();
        assertThat(site().store.withKeptFiles("it failed")).isEqualTo("it failed");

        Files.writeString(control, "of an operator");
        site().store.plan(Intent.Kind.CLONE).startInPlace();

        assertThat(control).doesNotExist();
        assertThat(folder.resolve("volume/data.kept/global/pg_control"))
                .hasContent("of an operator");
        assertThat(site().store.withKeptFiles("it failed")).contains("it failed", "data.kept");
    }

    @Test
    void aRecordCoversTheFilesThatAMethodHasLeft() throws Exception {
        start(Intent.Kind.CLONE);
        file("volume/data/backup.manifest");
        assertThat(site().store.replacementObstacle()).isEmpty();

        intents().delete();
        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("backup.manifest");
    }

    @Test
    void aRecordDoesNotCoverDataOnWhichAServerHasRunSince() throws Exception {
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
    void aRecordDoesNotCoverAnotherDirectoryOfThatName() throws Exception {
        Path root = Files.createDirectories(folder.resolve("volume/data"));
        start(Intent.Kind.CLONE);
        Files.move(root, folder.resolve("before"));
        file("volume/data/PG_VERSION");

        assertThat(site().store.replacementObstacle().orElseThrow().text())
                .contains("It was not changed");
    }

    @Test
    void aRecordFromBeforeThereWasADirectoryDoesNotCoverAnOlderOne() throws Exception {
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
    void dataRestoredAfterAFailedCloneIsNotCovered() throws Exception {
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
    void theRecordGoesBesideThePasswordFileWhereTheParentIsReadOnly() throws Exception {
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
    void otherVersionsInATablespaceStay() throws Exception {
        file("volume/data/PG_VERSION");
        Path ours = file("space/PG_15_202209061/5/16385");
        Path upgraded = file("space/PG_17_202406281/5/16385");
        link("pg_tblspc/16384", "space");

        start(Intent.Kind.CLONE);

        assertThat(ours).doesNotExist();
        assertThat(upgraded).exists();
    }

    @Test
    void theNoteOfAnEarlierReleaseIsHonouredWhenTheDataIsReplaced() throws Exception {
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
    void theWalLinkOutlivesAFailedAttemptAndAMethodThatIgnoresIt() throws Exception {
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
    void lostAndFoundIsLeftAlone() throws Exception {
        Path version = file("volume/data/PG_VERSION");
        Path found = Files.createDirectory(version.resolveSibling("lost+found"));
        Files.setPosixFilePermissions(found, Set.of());

        start(Intent.Kind.CLONE);

        assertThat(found).exists();
        assertThat(version).doesNotExist();
        Files.setPosixFilePermissions(found, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void everyFailedBootstrapIsKeptUpToALimit() throws Exception {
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
    void aRecordDoesNotCoverAVolumeThatWasMountedLater() throws Exception {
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
    void aRecordThatIsDeletedWhileItIsReadCausesNoWarning() throws Exception {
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
