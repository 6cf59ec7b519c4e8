package io.tamada.io.libpq;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a login of the JDBC driver the security settings that libpq would use. For a server on
/// another host, first ask [LibpqEnvironment#settingUnsupportedByDriver].
public final class DriverSecurity {
    /// The driver's names for libpq's settings. The other settings have the same name in both, or
    /// are read by [PemSocketFactory].
    private static final Map<String, String> DRIVER_NAMES =
            Map.of(
                    "gssencmode", "gssEncMode",
                    "channel_binding", "channelBinding",
                    "sslnegotiation", "sslNegotiation",
                    "require_auth", "requireAuth");

    private static final Map<String, String> DEFAULT_FILES =
            Map.of(
                    "sslcert", "postgresql.crt",
                    "sslkey", "postgresql.key",
                    "sslrootcert", "root.crt",
                    "sslcrl", "root.crl");

    private DriverSecurity() {}

    /// Returns the driver's properties for a TCP connection.
    ///
    /// @param given the driver's properties that take precedence over the environment
    public static Properties complete(Properties given, LibpqEnvironment environment) {
        Map<String, String> own = new HashMap<>();
        for (String name : LibpqEnvironment.SETTINGS) {
            String value = given.getProperty(DRIVER_NAMES.getOrDefault(name, name));
            if (value != null) {
                own.put(name, value);
            }
        }
        Map<String, String> settings = environment.complete(own);
        // Drop these two settings. They do not make a login of the driver any safer, and each could
        // make it fail.
        settings.remove("gssencmode");
        settings.remove("sslnegotiation");
        settings.computeIfPresent("require_auth", (_, methods) -> withoutOauth(methods));
        DEFAULT_FILES.forEach((name, file) -> {
            Path path = environment.inHome(".postgresql/" + file);
            if (settings.getOrDefault(name, "").isEmpty() && Files.exists(path)) {
                settings.put(name, path.toString());
            }
        });
        // libpq verifies the server whenever it has a root certificate.
        if ("require".equals(settings.get("sslmode"))
                && Files.isRegularFile(Path.of(settings.getOrDefault("sslrootcert", "")))) {
            settings.put("sslmode", "verify-ca");
        }

        Properties login = new Properties();
        login.putAll(given);
        settings.forEach((name, value) -> login.put(DRIVER_NAMES.getOrDefault(name, name), value));
        login.put(PemSocketFactory.SYSTEM_ROOTS, environment.named("SSL_CERT_FILE"));
        if (PemSocketFactory.isNeeded(login)) {
            login.setProperty("sslfactory", PemSocketFactory.class.getName());
        }
        return login;
    }

    /// Removes `oauth` from `require_auth`. The driver never uses that method, and rejects its
    /// name.
    private static @Nullable String withoutOauth(String methods) {
        if (methods.equals("oauth")) {
            return methods;
        }
        String rest =
                Stream.of(methods.split(","))
                        .filter(method -> !method.endsWith("oauth"))
                        .collect(Collectors.joining(","));
        return rest.isEmpty() ? null : rest;
    }
}
