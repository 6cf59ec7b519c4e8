package io.tamada.pg.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Fits another member's `postgresql.base.conf` to this host, where its paths may lead nowhere, or
/// to another server. A missing certificate is left to fail the start, so TLS is never turned off.
record InheritedConf(Path configDirectory, Path dataDirectory) {
    private static final System.Logger LOG = System.getLogger(InheritedConf.class.getName());

    private static final Pattern SETTING =
            Pattern.compile("\\s*(\\w+)\\s*=?\\s*(?:'([^']*)'|([^\\s#']+)).*\\r?");

    byte[] fitted(byte[] content) throws IOException {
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

    private String fitted(String line) throws IOException {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()) {
            return line;
        }
        String value = Objects.requireNonNullElse(setting.group(2), setting.group(3));
        return switch (setting.group(1).toLowerCase(Locale.ROOT)) {
            // Debian's tools find the data through this line.
            case "data_directory" ->
                    configDirectory.equals(dataDirectory)
                            ? "# " + line
                            : "data_directory = " + ConfigFiles.quoted(dataDirectory.toString());
            case "external_pid_file" -> "# " + line;
            case "include" ->
                    Files.exists(configDirectory.resolve(value))
                            ? line
                            : missing(line, "include_if_exists '" + value + "'");
            case "include_dir" ->
                    includeDirectory(line, configDirectory.resolve(value).normalize());
            case "stats_temp_directory", "unix_socket_directories" ->
                    Stream.of(value.split(",", -1))
                                    .map(String::strip)
                                    .allMatch(path ->
                                            !path.startsWith("/")
                                                    || Files.isDirectory(Path.of(path)))
                            ? line
                            : missing(line, "# " + line);
            // PostgreSQL creates the last level.
            case "log_directory" ->
                    Files.isDirectory(dataDirectory.resolve(value))
                                    || Files.isWritable(
                                            dataDirectory.resolve(value).resolveSibling("."))
                            ? line
                            : missing(line, "# " + line);
            default -> line;
        };
    }

    private String includeDirectory(String line, Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return line;
        }
        if (!directory.startsWith(configDirectory)) {
            return missing(line, "# " + line);
        }
        Files.createDirectories(directory);
        return missing(line, line);
    }

    private static String missing(String line, String instead) {
        LOG.log(
                System.Logger.Level.WARNING,
                "The configuration of the source names a path that this host lacks; continuing without it: {0}",
                line.strip());
        return instead;
    }
}
