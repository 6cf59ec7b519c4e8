package io.tamada.pg.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Where libpq finds the credentials that a configuration leaves out.
public final class LibpqDefaults {
    private LibpqDefaults() {}

    /// Returns the environment variable for a connection parameter; empty if it is not set.
    static String variable(String parameter) {
        return System.getenv().getOrDefault("PG" + parameter.toUpperCase(Locale.ROOT), "");
    }

    /// Newer versions of libpq look in `HOME`; older ones, and the driver, in the account's
    /// directory.
    static Path inHome(String file) {
        Path named = Path.of(System.getenv().getOrDefault("HOME", ""), file);
        return named.isAbsolute() && Files.exists(named)
                ? named
                : Path.of(System.getProperty("user.home", ""), file);
    }

    /// Returns false only if libpq has no password for the user on any server.
    public static boolean mayHavePassword(String user) {
        if (!variable("password").isEmpty() || !variable("service").isEmpty()) {
            return true;
        }
        String given = variable("passfile");
        try (Stream<String> lines =
                Files.lines(
                        given.isEmpty() ? inHome(".pgpass") : Path.of(given),
                        StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(
                    Pattern.compile("(.*:){3}(\\*|" + Pattern.quote(user) + "):.+")
                            .asMatchPredicate());
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }

    /// Returns false only if libpq has no client certificate.
    public static boolean mayHaveCertificate() {
        return !variable("sslcert").isEmpty()
                || !variable("service").isEmpty()
                || Files.exists(inHome(".postgresql/postgresql.crt"));
    }
}
