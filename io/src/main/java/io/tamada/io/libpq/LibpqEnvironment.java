package io.tamada.io.libpq;

import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the security settings of a connection as libpq does. The JDBC driver reads none of the
/// variables, and a default in a connection string overrides them.
public final class LibpqEnvironment {
    /// libpq's security settings. The environment variable of each is `PG` and the name in upper
    /// case, without underscores.
    static final List<String> SETTINGS =
            List.of(
                    "sslmode",
                    "sslcert",
                    "sslkey",
                    "sslcertmode",
                    "sslrootcert",
                    "sslcrl",
                    "sslcrldir",
                    "ssl_min_protocol_version",
                    "ssl_max_protocol_version",
                    "sslnegotiation",
                    "gssencmode",
                    "channel_binding",
                    "require_auth");

    private final Map<String, String> variables;

    public LibpqEnvironment(Map<String, String> variables) {
        this.variables = Map.copyOf(variables);
    }

    public static LibpqEnvironment ofProcess() {
        return new LibpqEnvironment(System.getenv());
    }

    /// Returns the environment variable for a connection parameter; empty if it is not set.
    public String variable(String parameter) {
        return named("PG" + parameter.replace("_", "").toUpperCase(Locale.ROOT));
    }

    String named(String variable) {
        return variables.getOrDefault(variable, "");
    }

    /// Returns the path of a file in the home directory. Newer versions of libpq use `HOME`; older
    /// ones, and the driver, use the account's home directory.
    public Path inHome(String file) {
        Path named = Path.of(named("HOME"), file);
        return named.isAbsolute() && Files.exists(named)
                ? named
                : Path.of(System.getProperty("user.home", ""), file);
    }

    /// Adds the security settings that are not given: from the service that `PGSERVICE` names,
    /// otherwise from the variables.
    public Map<String, String> complete(Map<String, String> given) {
        Map<String, String> settings = new LinkedHashMap<>(given);
        Map<String, String> service = service();
        for (String name : SETTINGS) {
            String value = service.getOrDefault(name, variable(name));
            if (!value.isEmpty()) {
                settings.putIfAbsent(name, value);
            }
        }
        if (variable("requiressl").startsWith("1")) {
            settings.putIfAbsent("sslmode", "require");
        }
        if ("system".equals(settings.get("sslrootcert"))) {
            settings.putIfAbsent("sslmode", "verify-full");
        }
        return settings;
    }

    /// Returns a setting that libpq enforces and the driver cannot; null if there is none.
    public @Nullable String settingUnsupportedByDriver(Map<String, String> given) {
        Map<String, String> settings = complete(given);
        for (String name : List.of("gssencmode", "sslcertmode")) {
            if ("require".equals(settings.get(name))) {
                return name + "=require";
            }
        }
        return null;
    }

    private Map<String, String> service() {
        if (variable("service").isEmpty()) {
            return Map.of();
        }
        String file = variable("servicefile");
        Map<String, String> own =
                service(file.isEmpty() ? inHome(".pg_service.conf") : Path.of(file));
        String directory = variable("sysconfdir");
        return own.isEmpty() && !directory.isEmpty()
                ? service(Path.of(directory, "pg_service.conf"))
                : own;
    }

    private Map<String, String> service(Path file) {
        Map<String, String> settings = new HashMap<>();
        try {
            // libpq reads bytes, so a comment in another encoding must not hide the settings.
            new String(InputReader.bytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .map(String::strip)
                    .dropWhile(line -> !line.startsWith("[" + variable("service") + "]"))
                    .skip(1)
                    .takeWhile(line -> !line.startsWith("["))
                    .map(line -> line.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .forEach(pair -> settings.putIfAbsent(pair[0], pair[1]));
        } catch (IOException _) {
            // The service may be defined in another file.
        }
        return settings;
    }
}
