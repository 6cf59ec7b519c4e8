package io.tamada.node.log;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Values;
import io.tamada.ha.settings.AgentKeys;
import io.tamada.ha.settings.Key;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The parsed `journal` section.
///
/// @param file the journal file, or null for none
/// @param mode the file permissions; -1 to use the umask
/// @param fileNum the number of rotated files to keep
/// @param observations whether to also write the input of each decision
public record JournalSettings(
        @Nullable Path file, int mode, int fileNum, long fileSizeBytes, boolean observations) {

    /// Parses the settings. Invalid values are treated as unset, because validation has already
    /// reported them.
    ///
    /// @param document the whole configuration of the agent
    /// @param member the member name, which is used in the file name
    public static JournalSettings of(ConfigDocument document, String member) {
        ConfigDocument journal = document.section("journal");
        String directory = text(journal);
        if (directory.isBlank()) {
            directory = text(document.section("log"));
        }
        Key.Amount files = AgentKeys.JOURNAL_FILE_NUM;
        Key.Amount size = AgentKeys.JOURNAL_FILE_SIZE;
        Key.Flag observations = AgentKeys.JOURNAL_OBSERVATIONS;
        long mode = Values.integer(journal.at("mode")).orElse(-1);
        long fileNum = Values.integer(journal.at(files.leaf())).orElse(files.defaultValue());
        return new JournalSettings(
                directory.isBlank()
                        ? null
                        : Path.of(
                                directory, member.replaceAll("[^A-Za-z0-9_.-]", "_") + ".journal"),
                mode < 0 || mode > 511 ? -1 : (int) mode,
                (int) (files.allows(fileNum) ? fileNum : files.defaultValue()),
                Math.max(
                        size.min(),
                        Values.bytes(journal.at(size.leaf())).orElse(size.defaultValue())),
                Values.bool(journal.at(observations.leaf())).orElse(observations.defaultValue()));
    }

    private static String text(ConfigDocument section) {
        return section.at("dir") instanceof String directory ? directory : "";
    }
}
