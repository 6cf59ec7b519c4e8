package io.tamada.pg.internal;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The login settings of one database role.
///
/// @param username the role name; null for the operating system user
/// @param password the password; null for none
/// @param sslPassword the passphrase of the client key; null for none
/// @param tls the other libpq connection settings by name, in [#TLS_KEYS] order
public record Credentials(
        @Nullable String username,
        @Nullable Secret password,
        @Nullable Secret sslPassword,
        Map<String, String> tls) {

    /// The libpq settings that a configuration may contain. Others, such as `options`, are not
    /// passed on.
    public static final List<String> TLS_KEYS =
            List.of(
                    "sslmode",
                    "sslcert",
                    "sslkey",
                    "sslrootcert",
                    "sslcrl",
                    "sslcrldir",
                    "gssencmode",
                    "channel_binding",
                    "sslnegotiation");

    public static final Credentials NONE = new Credentials(null, null, null, Map.of());

    public Credentials {
        tls = Collections.unmodifiableMap(new LinkedHashMap<>(tls));
    }

    public static Credentials of(String username, Secret password) {
        return new Credentials(username, password, null, Map.of());
    }

    /// Returns the absolute paths of the certificates, keys and revocation lists, by setting.
    public Map<String, Path> files() {
        Map<String, Path> files = new LinkedHashMap<>();
        for (String key : List.of("sslcert", "sslkey", "sslrootcert", "sslcrl", "sslcrldir")) {
            String value = tls.getOrDefault(key, "");
            if (!value.isEmpty()) {
                files.put(key, Path.of(value).toAbsolutePath());
            }
        }
        return files;
    }

    /// Returns a copy whose certificate and key paths lead to missing files. The settings are not
    /// removed, because libpq would then use its default files.
    public Credentials withoutCertificate() {
        Map<String, String> changed = new LinkedHashMap<>(tls);
        changed.computeIfPresent("sslcert", (_, file) -> file + ".absent");
        changed.computeIfPresent("sslkey", (_, file) -> file + ".absent");
        return new Credentials(username, password, sslPassword, changed);
    }

    /// Returns the role name, or the operating system user name if none is set.
    public String usernameOrSystemUser() {
        return username != null ? username : System.getProperty("user.name", "postgres");
    }
}
