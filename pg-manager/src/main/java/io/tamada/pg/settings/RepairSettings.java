package io.tamada.pg.settings;

import io.tamada.configuration.keys.PostgresKeys;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The settings for a standby whose data cannot follow the leader.
///
/// @param useRewind `use_pg_rewind`
/// @param rewindOptions options of `pg_rewind`
/// @param keepDivergedWal the directory in which diverged WAL is saved before it is discarded; null
///   for the default locations
public record RepairSettings(
        boolean useRewind,
        ProgramOptions rewindOptions,
        boolean removeDataOnRewindFailure,
        boolean removeDataOnDivergedTimelines,
        boolean removeDataOnMissingWal,
        @Nullable Path keepDivergedWal) {

    static RepairSettings of(SettingsTree tree, Path dataDir) {
        return new RepairSettings(
                tree.flag(PostgresKeys.USE_PG_REWIND),
                tree.options("rewind"),
                tree.flag(PostgresKeys.REMOVE_DATA_DIRECTORY_ON_REWIND_FAILURE),
                tree.flag(PostgresKeys.REMOVE_DATA_DIRECTORY_ON_DIVERGED_TIMELINES),
                tree.flag(PostgresKeys.REMOVE_DATA_DIRECTORY_ON_MISSING_WAL),
                divergedWalDirectory(tree, dataDir));
    }

    private static @Nullable Path divergedWalDirectory(SettingsTree tree, Path dataDir) {
        String given = tree.text("keep_diverged_wal");
        if (given == null || given.isBlank()) {
            return null;
        }
        Path directory = Path.of(given);
        if (!directory.isAbsolute() || directory.startsWith(dataDir)) {
            throw tree.invalidValue(
                    "keep_diverged_wal", given, "an absolute path outside the data directory");
        }
        return directory;
    }
}
