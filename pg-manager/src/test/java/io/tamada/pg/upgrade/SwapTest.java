package io.tamada.pg.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Exchanges directories that only look like data, with a separate WAL directory and a tablespace.
class SwapTest {

    private static final MemberName ME = MemberName.of("a");
    private static final Plan PLAN =
            new Plan(
                    "id",
                    new Programs(15, "/15"),
                    new Programs(17, "/17"),
                    new SystemId("1111111111"),
                    Map.of(ME, Role.LEADER),
                    0);

    @TempDir private Path folder;
    private Path data;
    private LocalUpgrade upgrade;
    private Map<String, String> before;

    @BeforeEach
    void build() throws IOException {
        data = folder.resolve("data");
        upgrade =
                new LocalUpgrade(
                        "demo",
                        ME,
                        data,
                        () ->
                                ConfigDocument.of(
                                        Map.of(
                                                "data_dir",
                                                data.toString(),
                                                "pgpass",
                                                folder.resolve("pgpass").toString())));
        fill(data, folder.resolve("wal"), 15);
        before = files();
        WorkFile work = WorkFile.of(Volume.at(data), PLAN, "/15");
        work.enter(Stage.BUILDING);
        fill(work.data().newData(), Volume.at(folder.resolve("wal")).newData(), 17);
        work.recordNewData(null, RawControl.of(work.data().newData()));
        work.enter(Stage.SWAPPING);
    }

    private void fill(Path directory, Path wal, int version) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("global")).resolve("pg_control"),
                "control of " + version);
        Files.writeString(Files.createDirectories(wal).resolve("segment"), "WAL of " + version);
        Files.writeString(
                Files.createDirectories(folder.resolve("extra/PG_" + version + "_1"))
                        .resolve("table"),
                "table of " + version);
        Files.createSymbolicLink(directory.resolve("pg_wal"), wal);
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("pg_tblspc")).resolve("7"),
                folder.resolve("extra"));
    }

    /// The content of every file and the target of every link, apart from the notes for the agent.
    private Map<String, String> files() throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path :
                    paths.filter(each ->
                                    !UpgradeFileOperations.isDirectory(each)
                                            && !each.toString().matches(".*\\.(programs|intent)"))
                            .toList()) {
                all.put(
                        folder.relativize(path).toString(),
                        Files.isSymbolicLink(path)
                                ? folder.relativize(Files.readSymbolicLink(path)).toString()
                                : Files.readString(path));
            }
        }
        return all;
    }

    @Test
    void the_journal_has_the_exchange_and_the_deletion() throws IOException {
        List<ServerAction> journal = new ArrayList<>();
        try (var _ = upgrade.onAction(journal::add)) {
            upgrade.swap();
            upgrade.cleanUp(false);
        }

        Path old = folder.resolve("data.upgrade/old");
        assertThat(journal)
                .extracting(action -> action.id() + " " + action.text())
                .anyMatch(line ->
                        line.startsWith("move_version") && line.endsWith(data + " to " + old))
                .anyMatch(line ->
                        line.startsWith("delete_old_version") && line.contains(old.toString()));
    }

    /// Does the first renames of a swap, as an agent that was then killed.
    private void interrupt(int renames) throws IOException {
        List<String> moves =
                List.of(
                        "data/global/pg_control data/global/pg_control.old",
                        "data data.upgrade/old",
                        "data.upgrade/new data",
                        "wal wal.upgrade/old",
                        "wal.upgrade/new wal");
        for (String move : moves.subList(0, renames)) {
            Files.move(
                    folder.resolve(move.substring(0, move.indexOf(' '))),
                    folder.resolve(move.substring(move.indexOf(' ') + 1)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void an_interrupted_swap_is_completed(int renames) throws IOException {
        interrupt(renames);
        upgrade.swap();
        assertThat(folder.resolve("data.upgrade/old/pg_wal/segment")).hasContent("WAL of 15");
        assertThat(folder.resolve("data.upgrade/old/global/pg_control")).doesNotExist();
        upgrade.cleanUp(false);
        assertThat(files())
                .isEqualTo(
                        Map.of(
                                "data/global/pg_control",
                                "control of 17",
                                "data/pg_wal",
                                "wal",
                                "data/pg_tblspc/7",
                                "extra",
                                "wal/segment",
                                "WAL of 17",
                                "extra/PG_17_1/table",
                                "table of 17"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void an_interrupted_swap_is_undone(int renames) throws Exception {
        interrupt(renames);
        upgrade.restore(UpgradeRecord.of(PLAN));
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void old_data_is_never_restored_once_a_server_has_run_on_its_table_files() throws Exception {
        upgrade.swap();
        Files.writeString(data.resolve("global/pg_control"), "in production");
        upgrade.restore(UpgradeRecord.of(PLAN));
        assertThat(files())
                .isEqualTo(
                        Map.of(
                                "data.upgraded-id/global/pg_control",
                                "in production",
                                "data.upgraded-id/pg_wal",
                                "wal.upgraded-id",
                                "data.upgraded-id/pg_tblspc/7",
                                "extra.upgraded-id",
                                "wal.upgraded-id/segment",
                                "WAL of 17",
                                "extra.upgraded-id/PG_17_1/table",
                                "table of 17"));
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void a_member_that_is_cloned_after_a_rollback_keeps_its_certificate() throws Exception {
        upgrade.swap();
        upgrade.join();
        Files.writeString(data.resolve("server.crt"), "own");
        upgrade.restore(UpgradeRecord.of(PLAN));
        assertThat(data).isEmptyDirectory();
        assertThat(folder.resolve("data.host-files/server.crt")).hasContent("own");
    }

    @Test
    void a_member_that_is_cloned_by_the_upgrade_keeps_its_certificate() throws Exception {
        Files.writeString(data.resolve("global/pg_control"), "1234567890");
        Files.writeString(data.resolve("server.crt"), "own");
        upgrade.setAside(new SystemId("2222222222"));
        upgrade.swap();
        assertThat(data).isEmptyDirectory();
        assertThat(folder.resolve("data.host-files/server.crt")).hasContent("own");
    }

    @Test
    void kept_data_is_brought_back_with_its_wal_and_tablespace() throws Exception {
        upgrade.swap();
        upgrade.join();
        upgrade.restore(UpgradeRecord.of(PLAN));
        upgrade.recover(PLAN);
        upgrade.swap();
        upgrade.cleanUp(true);
        assertThat(files())
                .isEqualTo(
                        Map.of(
                                "data/global/pg_control",
                                "control of 17",
                                "data/pg_wal",
                                "wal",
                                "data/pg_tblspc/7",
                                "extra",
                                "wal/segment",
                                "WAL of 17",
                                "extra/PG_17_1/table",
                                "table of 17"));
    }

    @Test
    void old_wal_is_freed_unless_the_archiver_still_needs_it() throws Exception {
        Files.writeString(folder.resolve("wal/waiting"), "needed");
        Files.createFile(
                Files.createDirectory(folder.resolve("wal/archive_status"))
                        .resolve("waiting.ready"));
        upgrade.swap();
        upgrade.freeOldData();
        assertThat(folder.resolve("wal.upgrade/old")).isEmptyDirectory();
        upgrade.cleanUp(false);
        assertThat(folder.resolve("wal.unarchived-id/waiting")).hasContent("needed");
    }

    @Test
    void forgetting_an_upgrade_deletes_no_data() throws Exception {
        upgrade.swap();
        upgrade.forget();
        assertThat(upgrade.state(false)).isEqualTo(LocalState.of(null, null));
        assertThat(folder.resolve("data.retired-id/old/pg_wal/segment")).hasContent("WAL of 15");
        assertThat(folder.resolve("data.retired-id/old/pg_tblspc/7/PG_15_1/table"))
                .hasContent("table of 15");
    }
}
