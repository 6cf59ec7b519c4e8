package io.tamada.pg;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;

/// Locates the PostgreSQL versions that are unpacked for the tests, and the machine's own version.
public final class UnpackedServer {

    private UnpackedServer() {}

    /// The settings that make a member use it; without it the test is skipped, saying so.
    public static Map<String, ?> settings(String major) {
        return Map.of(
                "bin_dir",
                programs("postgresql-" + major, "usr/lib/postgresql/" + major + "/bin").toString());
    }

    /// Like [#settings], without the `--no-sync` that `pg_basebackup` 9.6 lacks.
    public static Map<String, ?> settingsWithSyncedBackup(String major) {
        Map<String, Object> settings = new HashMap<>(settings(major));
        settings.put("basebackup", List.of());
        return settings;
    }

    /// The folder of an unpacked server's programs; without it the test is skipped, saying so.
    public static Path programs(String server, String folder) {
        String unpacked = System.getenv("TAMADA_SERVERS");
        Path programs = Path.of(unpacked == null ? "/nowhere" : unpacked, server, folder);
        Assumptions.assumeTrue(
                Files.isDirectory(programs),
                server + " is not on this machine: dev/servers/install " + server);
        return programs;
    }

    /// Where all of the machine's own programs are: the PATH may lead to links to some of them.
    public static Path ofThisMachine() {
        String path = Objects.requireNonNull(System.getenv("PATH"));
        for (String directory : path.split(File.pathSeparator, -1)) {
            Path postgres = Path.of(directory, "postgres");
            if (Files.isExecutable(postgres)) {
                try {
                    return Objects.requireNonNull(postgres.toRealPath().getParent());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        throw new IllegalStateException("no PostgreSQL on the PATH");
    }
}
