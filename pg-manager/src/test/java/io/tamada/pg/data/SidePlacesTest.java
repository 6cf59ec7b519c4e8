package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.action.Actions;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Where the files of a repair go when the parent of the data directory is read-only.
@Isolated("changes user.home")
@DisabledIfSystemProperty(
        named = "user.name",
        matches = "root",
        disabledReason = "root ignores file permissions")
class SidePlacesTest {

    private final String realHome = System.getProperty("user.home");
    @TempDir private Path folder;
    private Path home;
    private Path root;

    @BeforeEach
    void closeTheParent() throws IOException {
        home = Files.createDirectory(folder.resolve("home"));
        System.setProperty("user.home", home.toString());
        root = Files.createDirectories(folder.resolve("volume/data"));
        Files.setPosixFilePermissions(
                root.getParent(), PosixFilePermissions.fromString("r-x------"));
    }

    @AfterEach
    void openTheParent() throws IOException {
        System.setProperty("user.home", realHome);
        Files.setPosixFilePermissions(
                root.getParent(), PosixFilePermissions.fromString("rwx------"));
    }

    private DataStore storeWithPasswordFileIn(Path directory) {
        Map<String, Object> section =
                Map.of(
                        "data_dir", root.toString(),
                        "pgpass", directory.resolve("pgpass").toString(),
                        "bin_dir", folder.resolve("bin").toString());
        return DataStore.of(
                ServerSettings.of(
                        "test",
                        MemberName.of("one"),
                        ConfigDocument.of(section),
                        ConfigDocument.EMPTY),
                new Actions(() -> false));
    }

    @Test
    void the_intent_file_is_kept_when_two_locations_are_the_same_directory() throws Exception {
        DataStore store =
                storeWithPasswordFileIn(Files.createSymbolicLink(folder.resolve("link"), home));

        store.plan(Intent.Kind.CLONE).start(List.of(), List.of(), "of a test");

        assertThat(store.state()).isEqualTo(new DataState.Filling(false));
    }

    @Test
    void keys_are_kept_in_the_home_directory_rather_than_beside_the_password_file()
            throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        Files.writeString(root.resolve("server.key"), "own");
        // The configuration names no other files.
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("bin")).resolve("postgres"),
                Path.of("/bin/true"));

        storeWithPasswordFileIn(temporary).keepHostFiles();

        assertThat(home).isDirectoryRecursivelyContaining("glob:**.host-files/server.key");
        assertThat(temporary).isEmptyDirectory();
    }
}
