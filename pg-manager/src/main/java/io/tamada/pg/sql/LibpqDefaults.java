package io.tamada.pg.sql;

import io.tamada.io.file.InputReader;
import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.pg.internal.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Where libpq finds the credentials that a configuration leaves out.
public final class LibpqDefaults {
    private static final LibpqEnvironment ENVIRONMENT = LibpqEnvironment.ofProcess();

    private LibpqDefaults() {}

    /// Returns false only if libpq has no password for the user on any server.
    public static boolean mayHavePassword(String user) {
        if (!ENVIRONMENT.variable("password").isEmpty()
                || !ENVIRONMENT.variable("service").isEmpty()) {
            return true;
        }
        try {
            return Pgpass.hasPassword(passwordFile(), user);
        } catch (InputReader.Refused _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns a number that changes when the password file is edited; 0 for a role that has a
    /// configured password.
    public static long passwordFileVersion(Credentials role) {
        return role.password() == null ? passwordFile().toFile().lastModified() : 0;
    }

    private static Path passwordFile() {
        String given = ENVIRONMENT.variable("passfile");
        return given.isEmpty() ? ENVIRONMENT.inHome(".pgpass") : Path.of(given);
    }

    /// Returns false only if libpq has no client certificate.
    public static boolean mayHaveCertificate() {
        return !ENVIRONMENT.variable("sslcert").isEmpty()
                || !ENVIRONMENT.variable("service").isEmpty()
                || Files.exists(ENVIRONMENT.inHome(".postgresql/postgresql.crt"));
    }
}
