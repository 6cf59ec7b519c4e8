package io.tamada.pg.sql;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.os.Mounts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads libpq's password files, and writes them so that other users can never read them.
public final class Pgpass {

    private static final String RESERVED = "# No upstream.\n";

    private static final String FIELD = "((?:[^:\\\\]++|\\\\.)*+):";

    /// Matches a line with a host, port, database, user and password.
    private static final Pattern ENTRY = Pattern.compile("(?s)(?!#)" + FIELD.repeat(4) + ".");

    private Pgpass() {}

    /// Whether a file has a password for the user on any server.
    public static boolean hasPassword(Path file, String user) throws IOException {
        return PostgresText.read(file).lines().stream()
                .map(ENTRY::matcher)
                .filter(Matcher::lookingAt)
                .map(entry -> entry.group(4))
                .anyMatch(name ->
                        name.equals("*") || name.replaceAll("(?s)\\\\(.)", "$1").equals(user));
    }

    /// Whether a role's name and password can be written on one line of a password file.
    public static boolean canHold(Credentials role) {
        String login = role.username() + (role.password() == null ? "" : role.password().reveal());
        return login.chars().noneMatch(c -> c == '\n' || c == '\r' || c == 0);
    }

    /// The lines for one role on one address; empty without a password.
    public static String lines(ServerAddress address, Credentials role) {
        if (role.password() == null) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        List<String> hosts = address.hosts();
        String[] ports = address.port().split(",", -1);
        for (int i = 0; i < hosts.size(); i++) {
            String port = ports[Math.min(i, ports.length - 1)];
            line(text, hosts.get(i), port, role, role.password());
            if (hosts.get(i).startsWith("/")) {
                line(text, "localhost", port, role, role.password());
            }
        }
        return text.toString();
    }

    private static void line(
            StringBuilder text, String host, String port, Credentials role, Secret password) {
        text.append(escaped(host))
                .append(':')
                .append(escaped(port))
                .append(":*:")
                .append(escaped(role.username()))
                .append(':')
                .append(escaped(password.reveal()))
                .append('\n');
    }

    private static String escaped(@Nullable String text) {
        return text == null || text.isEmpty()
                ? "*"
                : text.replace("\\", "\\\\").replace(":", "\\:");
    }

    public static void write(Path file, String lines) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
        try {
            DurableFiles.write(file, lines, DurableFiles.OWNER_ONLY);
        } catch (IOException e) {
            if (!Files.isRegularFile(file)
                    || !Files.getPosixFilePermissions(file).equals(DurableFiles.OWNER_ONLY)) {
                throw e;
            }
            overwrite(file, lines);
        }
    }

    /// Updates the shared copy of a member's password file, unless another cluster has written to
    /// it. Patroni and earlier releases replace the whole file, and depend on finding only their
    /// own lines.
    ///
    /// Must be called before the member's file gets these lines.
    public static void updateCopy(Path copy, Path original, String lines) {
        try {
            if (Files.notExists(copy)
                    || has(copy, RESERVED)
                    || Files.mismatch(copy, original) < 0) {
                write(copy, lines);
            }
        } catch (IOException _) {
            // Replication does not depend on the copy.
        }
    }

    /// Whether a file can be read, and has exactly these lines.
    public static boolean has(Path file, String lines) {
        try {
            return PostgresText.read(file).equals(PostgresText.of(lines));
        } catch (IOException _) {
            return false;
        }
    }

    /// Overwrites the file in place, which works on a full disk that has no room for a temporary
    /// file. A reader that sees a half-written file fails to log in once.
    private static void overwrite(Path file, String lines) throws IOException {
        byte[] bytes = lines.getBytes(StandardCharsets.UTF_8);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rws")) {
            open.write(bytes);
            open.setLength(bytes.length);
        }
    }

    /// Whether the permissions allow [#write].
    public static boolean isWritable(Path file) {
        Path directory = Mounts.nearestExisting(file.toAbsolutePath().resolveSibling("."));
        return !Files.isDirectory(file)
                && (Files.isWritable(file)
                        || (Files.isDirectory(directory) && Files.isWritable(directory)));
    }

    /// Creates the file if it is missing, so that a primary has it when it becomes a standby on a
    /// full disk.
    public static void reserve(Path file) {
        try {
            if (Files.notExists(file)) {
                write(file, RESERVED);
            }
        } catch (IOException _) {
            // A standby reports this when it needs the file.
        }
    }
}
