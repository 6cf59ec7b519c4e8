package io.tamada.node.log;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import io.tamada.pg.internal.SideFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The parsed `journal` section.
///
/// The journal is `NAME.journal` in `journal.dir` or `log.dir`, and otherwise `DATA_DIR.journal`,
/// because every member has a data directory of its own. It is never inside that directory, which
/// is copied to other members and must be empty for a clone.
///
/// @param isDirectoryConfigured whether the user has configured the directory, and so expects a
///   file there
/// @param mode the file permissions; -1 for the default of [RotatingFile]
/// @param fileNum the number of rotated files to keep
/// @param observations whether to also write the input of each decision
public record JournalSettings(
        Path file,
        boolean isDirectoryConfigured,
        int mode,
        int fileNum,
        long fileSizeBytes,
        boolean observations) {

    private static final int OWNER_ONLY = 0600;

    /// The default file size when the journal is next to the data directory. Such a file holds more
    /// entries than are read at startup.
    private static final long BESIDE_DATA_BYTES = 2_000_000;

    /// Parses the settings. Invalid values are treated as unset, because validation has already
    /// reported them.
    ///
    /// @param document the whole configuration of the agent
    /// @param member the member name, which is used in the file name
    /// @param dataDir the absolute path of the data directory
    public static JournalSettings of(ConfigDocument document, String member, Path dataDir) {
        ConfigDocument journal = document.section("journal");
        Path named = namedFile(document, member, dataDir);
        boolean chosen = named != null;
        Key.Amount files = AgentKeys.JOURNAL_FILE_NUM;
        Key.Amount size = AgentKeys.JOURNAL_FILE_SIZE;
        Key.Flag flag = AgentKeys.JOURNAL_OBSERVATIONS;
        boolean observations = Values.bool(journal.at(flag.leaf())).orElse(flag.defaultValue());
        long mode = Values.integer(journal.at("mode")).orElse(-1);
        // Observations contain the dynamic configuration, which can contain passwords.
        int defaultMode = chosen && !observations ? -1 : OWNER_ONLY;
        long fileNum = Values.integer(journal.at(files.leaf())).orElse(files.defaultValue());
        long defaultSize = chosen ? size.defaultValue() : BESIDE_DATA_BYTES;
        return new JournalSettings(
                named != null ? named : SideFile.JOURNAL.of(dataDir),
                chosen,
                mode < 0 || mode > 511 ? defaultMode : (int) mode,
                (int) (files.allows(fileNum) ? fileNum : files.defaultValue()),
                Math.max(size.min(), Values.bytes(journal.at(size.leaf())).orElse(defaultSize)),
                observations);
    }

    /// Returns null if the configuration names no directory outside the data directory.
    private static @Nullable Path namedFile(ConfigDocument document, String member, Path dataDir) {
        String directory = text(document.section("journal"));
        if (directory.isBlank()) {
            directory = text(document.section("log"));
        }
        Path file = Path.of(directory, member.replaceAll("[^A-Za-z0-9_.-]", "_") + ".journal");
        return directory.isBlank() || file.toAbsolutePath().normalize().startsWith(dataDir)
                ? null
                : file;
    }

    private static String text(ConfigDocument section) {
        return section.at("dir") instanceof String directory ? directory : "";
    }
}
