package io.tamada.pg.health;

import io.tamada.ha.model.Finding;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the [Locales] of the data. That takes a login to every database, so each is examined once
/// after a start or a reload of the server.
final class LocaleCheck implements Check<CheckedServer> {

    private static final System.Logger LOG = System.getLogger(LocaleCheck.class.getName());

    /// The delay before another attempt when the server was too busy to accept a login.
    private static final Duration RETRY = Duration.ofMinutes(5);

    /// The map key for the results that concern all databases. No database has this name.
    private static final String CLUSTER = "";

    /// A query whose result changes when the locales of the databases change.
    private static final String STATE =
            """
            SELECT string_agg(DISTINCT concat_ws(' ',
              datcollate, datctype, j->>'datlocale', j->>'daticulocale', j->>'datcollversion'), ',') FROM pg_database d, to_jsonb(d) j\
            """;

    private static final String DATABASES =
            "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2 ORDER BY 1";

    /// The results by database. A database that cannot be checked keeps its last result.
    private final Map<String, Locales> found = new TreeMap<>();

    /// The databases in which a login was attempted since the last reload, even if it was refused.
    private final Set<String> visited = new HashSet<>();

    private int reloads;
    private String state = "";
    private Instant retry = Instant.MAX;
    private volatile @Nullable String libc;

    @Override
    public String id() {
        return "locales";
    }

    @Override
    public boolean isSlow() {
        return true;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException, InterruptedException {
        String now = String.valueOf(server.sql().one(STATE));
        if (reloads != server.reloads()) {
            reloads = server.reloads();
            visited.clear();
            state = "";
        }
        if (!now.equals(state) || server.now().isAfter(retry)) {
            List<String> databases = server.column(DATABASES);
            state = now;
            found.keySet().removeIf(name -> !name.equals(CLUSTER) && !databases.contains(name));
            boolean complete = checkDatabases(server.logins().local(), databases);
            retry = complete ? Instant.MAX : server.now().plus(RETRY);
            libc = found.values().stream().anyMatch(Locales::unversioned) ? libcVersion() : null;
        }
        return found.values().stream()
                .flatMap(locales -> locales.findings().stream())
                .distinct()
                .toList();
    }

    /// @return false if the server was too busy, so that another attempt is needed
    private boolean checkDatabases(Sql.Target local, List<String> databases) {
        try (Connection session = Sql.open(local)) {
            found.put(CLUSTER, Locales.ofDatabases(session));
            visited.add(local.database());
            found.put(local.database(), Locales.ofCollations(session));
        } catch (SQLException e) {
            // Other alarms report a server that refuses all logins.
            return !isBusy(e);
        }
        for (String database : databases) {
            if (visited.contains(database)) {
                continue;
            }
            try (Connection session = Sql.open(local.withDatabase(database))) {
                found.put(database, Locales.ofCollations(session));
            } catch (SQLException e) {
                // A login that waits for a lock keeps its connection slot, so do not start another.
                if (isBusy(e)) {
                    return false;
                }
            }
            visited.add(database);
        }
        return true;
    }

    private static boolean isBusy(SQLException e) {
        LOG.log(System.Logger.Level.DEBUG, "Could not check the locales: {0}", Sql.problem(e));
        return Sql.isUnanswered(e) || Sql.isStarting(e) || Sql.isTooManyConnections(e);
    }

    private static @Nullable String libcVersion() throws InterruptedException {
        Command getconf = Command.of("getconf", "GNU_LIBC_VERSION");
        CommandResult result = new CommandRunner().run(getconf, Binaries.SHORT_TIMEOUT);
        return result.succeeded() ? result.out().strip() : null;
    }

    /// The members must compare the version of the C library if PostgreSQL has recorded none.
    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.libcVersion = libc;
    }
}
