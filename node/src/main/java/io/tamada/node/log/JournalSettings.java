package io.tamada.node.log;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Values;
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
        return new JournalSettings(
                directory.isBlank()
                        ? null
                        : Path.of(
                                directory, member.replaceAll("[^A-Za-z0-9_.-]", "_") + ".journal"),
                (int) number(journal, "mode", -1, 0, 511),
                (int) number(journal, "file_num", 4, 1, 10_000),
                Math.max(10_000, Values.bytes(journal.at("file_size")).orElse(25_000_000)),
                Values.bool(journal.at("observations")).orElse(false));
    }

    private static String text(ConfigDocument section) {
        return section.at("dir") instanceof String directory ? directory : "";
    }

    private static long number(ConfigDocument from, String key, long fallback, long min, long max) {
        long value = Values.integer(from.at(key)).orElse(fallback);
        return value < min || value > max ? fallback : value;
    }
}
