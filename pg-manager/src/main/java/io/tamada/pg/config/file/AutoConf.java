package io.tamada.pg.config.file;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Edits `postgresql.auto.conf`. Settings written there by `ALTER SYSTEM` or a tool override the
/// agent's file, so the parameters that the agent manages are removed from it.
public final class AutoConf {

    private static final System.Logger LOG = System.getLogger(AutoConf.class.getName());

    /// The name at the start of a line. The equals sign after it is optional.
    private static final Pattern NAME = Pattern.compile("\\s*([\\w.]+)");

    private final DataDirectory data;

    public AutoConf(DataDirectory data) {
        this.data = data;
    }

    /// Returns false if the file cannot be read.
    public boolean setsAny(Set<String> names) {
        try {
            return lines().stream().map(AutoConf::name).anyMatch(names::contains);
        } catch (IOException e) {
            return false;
        }
    }

    /// @return true when the file changed
    public boolean remove(Set<String> names) throws IOException {
        List<String> lines = lines();
        List<String> removed =
                lines.stream().map(AutoConf::name).filter(names::contains).distinct().toList();
        if (removed.isEmpty()) {
            return false;
        }
        String kept =
                lines.stream()
                        .filter(line -> !names.contains(name(line)))
                        .collect(Collectors.joining("\n", "", "\n"));
        DurableFiles.write(
                file(),
                kept.getBytes(StandardCharsets.ISO_8859_1),
                DurableFiles.permissionsIn(data.root()));
        LOG.log(
                System.Logger.Level.WARNING,
                "Removed {0} from {1}: this setting is managed by the agent; change"
                        + " it in the cluster configuration",
                String.join(", ", removed),
                file());
        return true;
    }

    /// This encoding preserves every byte of the other lines.
    private List<String> lines() throws IOException {
        return Files.exists(file())
                ? Files.readAllLines(file(), StandardCharsets.ISO_8859_1)
                : List.of();
    }

    private static String name(String line) {
        Matcher m = NAME.matcher(line);
        return m.lookingAt() ? m.group(1).toLowerCase(Locale.ROOT) : "";
    }

    private Path file() {
        return data.file("postgresql.auto.conf");
    }
}
