package io.tamada.pg.config.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fits another member's `postgresql.base.conf` to this host. No setting is dropped: a path that
/// this host lacks fails the start, and PostgreSQL's error names it.
record InheritedConf(Path configDirectory, Path dataDirectory, SourceFiles source) {
    private static final System.Logger LOG = System.getLogger(InheritedConf.class.getName());

    private static final Pattern SETTING =
            Pattern.compile("\\s*(\\w+)\\s*=?\\s*(?:'([^']*)'|([^\\s#']+)).*\\r?");

    /// Returns the values of `include_dir` in this file that are known to add no file.
    static List<String> emptyDirectories(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .map(SETTING::matcher)
                .filter(setting ->
                        setting.matches() && setting.group(1).equalsIgnoreCase("include_dir"))
                .map(InheritedConf::value)
                .filter(directory -> includesNothing(file.resolveSibling(directory)))
                .toList();
    }

    private static boolean includesNothing(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*.conf")) {
            return !files.iterator().hasNext();
        } catch (IOException _) {
            return false;
        }
    }

    private static String value(Matcher setting) {
        return Objects.requireNonNullElse(setting.group(2), setting.group(3));
    }

    byte[] fitted(byte[] content) {
        List<String> lines = new ArrayList<>();
        // This encoding preserves every byte of the other lines.
        for (String line : new String(content, StandardCharsets.ISO_8859_1).split("\n", -1)) {
            String text =
                    new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
            String fitted = fitted(text);
            lines.add(
                    fitted.equals(text)
                            ? line
                            : new String(
                                    fitted.getBytes(StandardCharsets.UTF_8),
                                    StandardCharsets.ISO_8859_1));
        }
        return String.join("\n", lines).getBytes(StandardCharsets.ISO_8859_1);
    }

    private String fitted(String line) {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()) {
            return line;
        }
        String name = setting.group(1).toLowerCase(Locale.ROOT);
        // Debian's tools create an empty conf.d, and find the data through data_directory.
        if (name.equals("include_dir") && source.isEmpty(value(setting))) {
            create(configDirectory.resolve(value(setting)));

        } else if (name.equals("data_directory")) {
            return configDirectory.equals(dataDirectory)
                    ? "# " + line
                    : "data_directory = " + ConfigFiles.quoted(dataDirectory.toString());
        }
        return line;
    }

    private static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not create {0}, which the configuration of the source names: {1}",
                    directory,
                    e.toString());
        }
    }
}
