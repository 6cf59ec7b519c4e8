package io.tamada.pg.upgrade;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records in `DATA_DIR.programs` which PostgreSQL binaries the data needs after an upgrade or a
/// rollback, because the user's `bin_dir` still names those of the other version.
public final class BinDirOverride {

    private static final System.Logger LOG = System.getLogger(BinDirOverride.class.getName());

    private BinDirOverride() {}

    private static Path file(Volume data) {
        return SideFile.PROGRAMS.of(data.path());
    }

    /// @param newest the target version of the upgrade
    /// @param cluster the system identifier of the cluster that needs these binaries
    static void write(Volume data, Programs programs, int newest, @Nullable SystemId cluster)
            throws IOException {
        boolean _ =
                DurableFiles.write(
                        file(data),
                        programs.version()
                                + " "
                                + newest
                                + " "
                                + programs.binDir()
                                + "\n"
                                + Objects.toString(cluster, ""),
                        DurableFiles.OWNER_ONLY);
    }

    /// Returns the system identifier of the cluster that needs the recorded binaries. It is null if
    /// none are recorded, and empty if release 0.2.0 has recorded them.
    static @Nullable String cluster(Volume data) throws IOException {
        return Files.exists(file(data))
                ? InputReader.stored(file(data)).lines().skip(1).findFirst().orElse("")
                : null;
    }

    static void delete(Volume data) throws IOException {
        Files.deleteIfExists(file(data));
        DurableFiles.sync(data.path().resolveSibling("."));
    }

    /// Returns the directory to use instead of the configured one; null if that one applies.
    ///
    /// @param configured `postgresql.bin_dir` of the local configuration; null if it is not set
    public static @Nullable String overrideFor(Path dataDirectory, @Nullable String configured) {
        try {
            Path file = file(Volume.at(dataDirectory));
            if (!Files.exists(file)) {
                return null;
            }
            String[] words =
                    InputReader.stored(file).lines().findFirst().orElse("").strip().split(" ", 3);
            if (words.length < 3 || !Files.isExecutable(Path.of(words[2], "postgres"))) {
                return null;
            }
            int version = Integer.parseInt(words[0]);
            int given =
                    configured == null || configured.isBlank()
                            ? 0
                            : new Installation(Path.of(configured)).version();
            int ofData = Installation.major(new DataDirectory(dataDirectory).version());
            // A still later version comes from a manual upgrade.
            boolean applies = ofData == 0 ? given <= Integer.parseInt(words[1]) : ofData == version;
            return applies && given != version ? words[2] : null;
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Ignoring the programs recorded for {0}: {1}",
                    dataDirectory,
                    e.toString());
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
