package io.tamada.citus;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The `citus` section of the configuration.
///
/// @param group the member's group; 0 is the coordinator
/// @param database the database with the Citus extension, the same on all servers
public record CitusSettings(int group, String database) {

    private static final String LIBRARIES = "shared_preload_libraries";
    private static final String PREPARED = "max_prepared_transactions";
    private static final int CONNECTIONS = 100;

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
        if (Values.integer(parameters.get(PREPARED)).orElse(0) == 0) {
            parameters.put(
                    PREPARED,
                    2 * Values.integer(parameters.get("max_connections")).orElse(CONNECTIONS));
        }
        root.put("parameters", parameters);
        return ConfigDocument.of(root);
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
