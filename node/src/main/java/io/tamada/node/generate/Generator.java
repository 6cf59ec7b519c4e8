package io.tamada.node.generate;

import static io.tamada.node.generate.Template.UNFILLED;
import static io.tamada.node.generate.Template.map;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.SharedParameter;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes configurations for a member on this machine. What the environment gives wins, as it does
/// when a member starts.
///
/// @param given the settings in the environment
/// @param environment for libpq's own variables
public record Generator(
        ConfigDocument given, Map<String, String> environment, DcsProviders providers) {

    /// A template to be filled in.
    public ConfigDocument sample() {
        OwnAddress own = OwnAddress.find();
        String address = own.ip() + ":5432";
        Map<String, @Nullable Object> root = Template.head(own, null);
        root.put("bootstrap", map("dcs", Template.dynamic(sharedDefaults(), true)));
        root.put(
                "postgresql",
                map(
                        "data_dir",
                        UNFILLED,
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
                        map("password_encryption", "scram-sha-256"),
                        "pg_hba",
                        List.of(
                                "host all all all scram-sha-256",
                                "host replication replicator all scram-sha-256")));
        root.put("tags", Template.tags());
        return Template.withStore(ConfigDocument.of(root).patched(given), providers);
    }

    private static Map<String, @Nullable Object> user(String name) {
        return map("username", name, "password", UNFILLED);
    }

    /// The configuration under which a running server can be taken over as it is.
    ///
    /// @param dsn null for libpq's variables alone
    /// @param password asked only when the server wants one that was not given
    /// @throws IllegalArgumentException for a DSN that can't be read
    /// @throws SQLException when the server doesn't tell; its message holds no password
    public ConfigDocument of(@Nullable String dsn, Supplier<@Nullable String> password)
            throws SQLException {
        Dsn asked = Dsn.parse(dsn, environment);
        RunningServer server;
        try {
            server = RunningServer.ask(asked);
        } catch (SQLException e) {
            String typed =
                    asked.get("password") == null && wantsPassword(e) ? password.get() : null;
            if (typed == null) {
                throw new SQLException(asked + ": " + e.getMessage(), e);
            }
            asked = asked.with("password", typed);
            server = RunningServer.ask(asked);
        }
        return Template.withStore(
                new ServerConfiguration(server, asked, OwnAddress.find()).document().patched(given),
                providers);
    }

    private static boolean wantsPassword(SQLException e) {
        // Invalid authorization, and the driver's own refusal to connect without one.
        return String.valueOf(e.getSQLState()).startsWith("28") || "08004".equals(e.getSQLState());
    }

    /// The defaults for a current PostgreSQL version, with numbers as numbers.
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
