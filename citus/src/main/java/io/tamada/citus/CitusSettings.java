package io.tamada.citus;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The `citus` section of the configuration.
///
/// @param group the member's group; 0 is the coordinator
/// @param databases the databases with the Citus extension, the same on all servers
public record CitusSettings(int group, List<String> databases) {

    private static final String LIBRARIES = "shared_preload_libraries";
    private static final String PREPARED = "max_prepared_transactions";
    private static final String CONNINFO = "citus.node_conninfo";

    /// The default of Citus. Like any default, it applies only if the parameter is not set.
    private static final String CITUS_CONNINFO = "sslmode=require";

    /// Citus changes a primary's address only after the queries on it have ended. Without these
    /// options, a query on a host that drops packets takes minutes to end, even when terminated.
    private static final List<String> TCP_TIMEOUTS =
            List.of(
                    "tcp_user_timeout=10000",
                    "keepalives_idle=5",
                    "keepalives_interval=2",
                    "keepalives_count=3");

    private static final int CONNECTIONS = 100;

    public CitusSettings {
        databases = List.copyOf(databases);
    }

    boolean isCoordinator() {
        return group == Group.COORDINATOR;
    }

    /// Returns the `postgresql` section with the parameters that Citus requires.
    ///
    /// @param localHost the host name or address with which the server connects to itself
    public static ConfigDocument withParameters(ConfigDocument postgresql, String localHost) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>(postgresql.root());
        Map<String, @Nullable Object> parameters =
                new LinkedHashMap<>(postgresql.section("parameters").root());
        parameters.put(LIBRARIES, libraries(parameters.get(LIBRARIES)));
        parameters.put("wal_level", "logical");
        parameters.put("citus.local_hostname", localHost);
        parameters.put(CONNINFO, conninfo(parameters.get(CONNINFO)));
        if (Values.integer(parameters.get(PREPARED)).orElse(0) == 0) {
            parameters.put(
                    PREPARED,
                    2 * Values.integer(parameters.get("max_connections")).orElse(CONNECTIONS));
        }
        root.put("parameters", parameters);
        return ConfigDocument.of(root);
    }

    /// Adds each timeout that the user has not set.
    private static String conninfo(@Nullable Object given) {
        String own = given == null ? CITUS_CONNINFO : given.toString();
        List<String> options = new ArrayList<>();
        for (String option : TCP_TIMEOUTS) {
            String key = option.substring(0, option.indexOf('='));
            if (!Pattern.compile("\\b" + key + "\\s*=").matcher(own).find()) {
                options.add(option);
            }
        }
        // The user's text is last, so that an empty value at its end stays empty.
        options.add(own);
        return String.join(" ", options).strip();
    }

    /// Citus must be the first library.
    private static String libraries(@Nullable Object given) {
        List<String> libraries = new ArrayList<>(List.of("citus"));
        for (String name : given == null ? new String[0] : given.toString().split(",", -1)) {
            if (!name.isBlank() && !name.strip().equals("citus")) {
                libraries.add(name.strip());
            }
        }
        return String.join(",", libraries);
    }
}
