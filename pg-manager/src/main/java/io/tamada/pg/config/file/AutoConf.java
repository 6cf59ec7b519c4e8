package io.tamada.pg.config.file;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Edits `postgresql.auto.conf`. Settings written there by `ALTER SYSTEM` or a tool override the
/// agent's file, so the parameters that the agent manages are removed from it.
public final class AutoConf {

    private static final System.Logger LOG = System.getLogger(AutoConf.class.getName());

    private final DataDirectory data;

    public AutoConf(DataDirectory data) {
        this.data = data;
    }

    /// Returns false if the file cannot be read.
    public boolean setsAny(Set<String> names) {
        try {
            return read().lines().stream().map(AutoConf::name).anyMatch(names::contains);
        } catch (IOException e) {
            return false;
        }
    }

    /// @return true when the file changed
    public boolean remove(Set<String> names) throws IOException {
        PostgresText text = read();
        List<String> removed =
                text.lines().stream()
                        .map(AutoConf::name)
                        .filter(names::contains)
                        .distinct()
                        .toList();
        if (removed.isEmpty()) {
            return false;
        }
        DurableFiles.write(
                file(),
                text.edited(line -> names.contains(name(line)) ? null : line).bytes(),
                DurableFiles.permissionsIn(data.root()));
        LOG.log(
                System.Logger.Level.WARNING,
                "Removed {0} from {1}: this setting is managed by the agent; change"
                        + " it in the cluster configuration",
                String.join(", ", removed),
                file());
        return true;
    }

    private PostgresText read() throws IOException {
        return Files.exists(file()) ? PostgresText.read(file()) : PostgresText.EMPTY;
    }

    private static String name(String line) {
        ConfLine setting = ConfLine.of(line);
        return setting == null ? "" : setting.name().toLowerCase(Locale.ROOT);
    }

    private Path file() {
        return data.file("postgresql.auto.conf");
    }
}
