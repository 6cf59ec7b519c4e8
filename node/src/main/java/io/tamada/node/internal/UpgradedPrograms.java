package io.tamada.node.internal;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.upgrade.BinDirOverride;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Replaces `bin_dir` with the directory that a major upgrade has chosen, as long as the
/// configuration still names the previous one.
public final class UpgradedPrograms {

    private static final String[] BIN_DIR = {"postgresql", "bin_dir"};

    private UpgradedPrograms() {}

    /// Returns the directory to use instead of the configured one; null if that one applies.
    public static @Nullable String replacementBinDir(LocalConfiguration given) {
        return given.document().at("postgresql", "data_dir") instanceof String data
                ? BinDirOverride.overrideFor(
                        Path.of(data), Objects.toString(given.document().at(BIN_DIR), null))
                : null;
    }

    static LocalConfiguration applied(LocalConfiguration given) {
        String binDir = replacementBinDir(given);
        return binDir == null
                ? given
                : given.patched(ConfigDocument.of(Map.of("postgresql", Map.of("bin_dir", binDir))));
    }

    /// Returns a notice that asks the user to update `bin_dir`, if it has been replaced.
    static Optional<Diagnostic> notice(LocalConfiguration given) {
        return Optional.ofNullable(replacementBinDir(given))
                .map(binDir ->
                        new Diagnostic(
                                Diagnostic.Severity.NOTICE,
                                given.locationOf(BIN_DIR),
                                String.join(".", BIN_DIR),
                                "since a major upgrade the agent uses the programs in "
                                        + binDir
                                        + "; set bin_dir to that directory"));
    }
}
