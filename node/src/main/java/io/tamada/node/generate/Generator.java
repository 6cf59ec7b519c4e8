package io.tamada.node.generate;

import static io.tamada.node.generate.Template.PLACEHOLDER;
import static io.tamada.node.generate.Template.map;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.SharedParameter;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Generates configurations for a member on this host. Environment variables take precedence, as
/// they do at startup.
///
/// @param given the settings from environment variables
/// @param environment the process environment, for the libpq variables
public record Generator(
        ConfigDocument given, Map<String, String> environment, DcsProviders providers) {

    /// Returns a sample configuration with placeholders.
    public ConfigDocument sample() {
        OwnAddress own = OwnAddress.find();
        String address = own.ip() + ":5432";
        Map<String, @Nullable Object> root = Template.head(own, null);
        root.put("bootstrap", map("dcs", Template.dynamic(sharedDefaults(), true)));
        root.put(
                "postgresql",
                map(
                        "data_dir",
                        PLACEHOLDER,
                        "bin_dir",
                        "",
                        "listen",
                        address,
                        "connect_address",
                        address,
                        "authentication",
                        map(
                                "superuser", user("postgres"),
                                "replication", user("replicator"),
                                "rewind", user("rewind_user")),
                        "parameters",
                        map("password_encryption", "scram-sha-256")));
        root.put("tags", Template.tags());
        List<String> rules =
                List.of(
                        "host all all all scram-sha-256",
                        "host replication replicator all scram-sha-256");
        return Template.withDcsSection(
                ConfigDocument.of(root).with(MemberFiles.RULES, rules).patched(given), providers);
    }

    private static Map<String, @Nullable Object> user(String name) {
        return map("username", name, "password", PLACEHOLDER);
    }

    /// Returns a configuration that takes over a running server unchanged.
    ///
    /// @param dsn null to use only the libpq variables
    /// @param password called only if the server requires a password and none was given
    /// @param warnings receives a message for each setting that could not be copied unchanged
    /// @throws IllegalArgumentException if the DSN is invalid
    /// @throws SQLException if the server cannot be queried; the message contains no password
    public ConfigDocument of(
            @Nullable String dsn, Supplier<@Nullable String> password, Consumer<String> warnings)
            throws SQLException {
        Dsn asked = Dsn.parse(dsn, environment);
        RunningServer server;
        try {
            server = RunningServer.readFrom(asked);
        } catch (SQLException e) {
            String typed =
                    asked.get("password") == null && wantsPassword(e) ? password.get() : null;
            if (typed == null) {
                throw new SQLException(asked + ": " + Errors.text(e), e);
            }
            asked = asked.with("password", typed);
            server = RunningServer.readFrom(asked);
        }
        return Template.withDcsSection(
                new ServerConfiguration(server, asked, OwnAddress.find(), warnings)
                        .document()
                        .patched(given),
                providers);
    }

    private static boolean wantsPassword(SQLException e) {
        // Invalid authorization, or the driver's refusal to connect without a password.
        return String.valueOf(e.getSQLState()).startsWith("28") || "08004".equals(e.getSQLState());
    }

    /// Returns the defaults for a current PostgreSQL version, with numeric values as numbers.
    private static Map<String, @Nullable Object> sharedDefaults() {
        Map<String, @Nullable Object> defaults = new LinkedHashMap<>();
        for (SharedParameter shared : SharedParameter.values()) {
            String value = shared.defaultValue();
            defaults.put(
                    shared.parameter(), value.matches("\\d+") ? Integer.valueOf(value) : value);
        }
        defaults.remove(SharedParameter.WAL_KEEP_SEGMENTS.parameter());
        return defaults;
    }
}
