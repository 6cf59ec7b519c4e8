package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The states of a data directory, and what the journal says about their changes.
class DataStoreTest {

    @TempDir private Path folder;
    private final List<ServerAction> journal = new ArrayList<>();
    private Path root;
    private DataStore store;

    @BeforeEach
    void open() {
        root = folder.resolve("data");
        Map<String, Object> section =
                Map.of(
                        "data_dir",
                        root.toString(),
                        "pgpass",
                        folder.resolve("pgpass").toString(),
                        "bin_dir",
                        folder.resolve("no-programs").toString());
        Actions actions = new Actions(() -> false);
        var _ = actions.reportTo(journal::add);
        store =
                DataStore.of(
                        ServerSettings.of(
                                "test",
                                MemberName.of("one"),
                                ConfigDocument.of(section),
                                ConfigDocument.EMPTY),
                        actions);
    }

    private Path file(String name) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "15");
    }

    private void cluster() throws IOException {
        file("PG_VERSION");
        file("global/pg_control");
    }

    @Test
    void without_an_intent_the_state_follows_from_the_files() throws IOException {
        assertThat(store.state()).isEqualTo(new DataState.Empty());
        file("tamada.history");
        file("patroni.dynamic.json.restored");
        assertThat(store.state()).isInstanceOf(DataState.PartialCluster.class);
        assertThat(store.fillObstacle()).isEmpty();
        cluster();
        assertThat(store.state()).isEqualTo(new DataState.CompleteCluster());
        assertThat(store.noDataResult()).isNull();
    }

    @Test
    void a_directory_with_the_agents_configuration_is_not_taken_for_data() throws IOException {
        file("tamada.yml");

        assertThat(store.state()).isInstanceOf(DataState.Foreign.class);
        assertThat(store.fillObstacle().orElseThrow().text()).contains("tamada.yml");
    }

    @Test
    void a_clone_is_not_started_until_it_is_committed() throws Exception {
        DataReplacement clone = store.plan(Intent.Kind.CLONE);
        clone.start(List.of(), List.of(), "of a test");
        cluster();
        assertThat(store.state().startObstacle().orElseThrow().text())
                .contains("interrupted clone");
        assertThat(store.noDataResult()).isEqualTo(new LocalPostgres.NoData(null));

        store.commitClone(clone);
        store.observe();

        assertThat(store.state()).isEqualTo(new DataState.CompleteCluster());
        assertThat(store.isCopy()).isTrue();
    }

    /// The engine may have seen the server just before the task stopped it.
    @Test
    void a_late_report_of_a_running_server_does_not_remove_the_intent_of_a_clone()
            throws Exception {
        cluster();
        try (var _ = store.filling()) {
            store.plan(Intent.Kind.CLONE).start(List.of(), List.of(), "of a test");
            store.onServerRunning();
        }

        assertThat(store.state()).isEqualTo(new DataState.Filling(false));
    }

    @Test
    void the_journal_names_what_was_deleted_and_nothing_else() throws Exception {
        cluster();
        DataReplacement clone = store.plan(Intent.Kind.CLONE);
        clone.start(List.of(), List.of(), "of a test");
        clone.abandon("nothing was written");

        assertThat(journal)
                .singleElement()
                .satisfies(entry -> {
                    assertThat(entry.id()).isEqualTo("delete_data");
                    assertThat(entry.text()).endsWith(root.toString());
                    assertThat(entry.because()).isEqualTo("of a test");
                });
    }

    @Test
    void a_version_is_deleted_with_a_copy_of_lost_and_found() throws IOException {
        file("lost+found/1");

        store.delete(Action.DELETE_OLD_VERSION, "of a test", List.of(root));

        assertThat(root).doesNotExist();
    }
}
