package io.tamada.citus;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.TaskResult;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Sets up Citus in each database once per run of the agent, so that a database that was added to
/// the configuration is created.
final class DatabaseSetUp implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(DatabaseSetUp.class.getName());

    private final List<CitusDatabase> databases;
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final Map<String, String> lastErrors = new ConcurrentHashMap<>();
    private volatile @Nullable Thread attempt;

    DatabaseSetUp(List<CitusDatabase> databases) {
        this.databases = List.copyOf(databases);
    }

    boolean isDone(String database) {
        return done.contains(database);
    }

    /// Sets up the databases of a new group, and stops at the first failure.
    ///
    /// @param coordinator this server's address if it is the coordinator; otherwise null
    TaskResult initialize(@Nullable NodeAddress coordinator) {
        for (CitusDatabase database : databases) {
            try {
                database.initialize(coordinator);
            } catch (SQLException e) {
                LOG.log(System.Logger.Level.DEBUG, "Could not set up Citus", e);
                return new TaskResult.Failed(problem(database, e), true);
            }
        }
        databases.forEach(database -> done.add(database.name()));
        return TaskResult.success();
    }

    /// Tries the remaining databases in the background, unless an attempt is running.
    ///
    /// @param coordinator this server's address if it is the coordinator; otherwise null
    void completeSoon(@Nullable NodeAddress coordinator) {
        Thread last = attempt;
        List<CitusDatabase> remaining =
                databases.stream().filter(database -> !isDone(database.name())).toList();
        if (!remaining.isEmpty() && (last == null || !last.isAlive())) {
            attempt =
                    PlatformThreads.start(
                            "citus-set-up",
                            () -> remaining.forEach(database -> complete(database, coordinator)));
        }
    }

    private void complete(CitusDatabase database, @Nullable NodeAddress coordinator) {
        try {
            database.complete(coordinator);
            done.add(database.name());
            LOG.log(System.Logger.Level.INFO, "Citus: database {0} is set up", database.name());
        } catch (SQLException e) {
            String problem = problem(database, e);
            if (!problem.equals(lastErrors.put(database.name(), problem))) {
                LOG.log(System.Logger.Level.WARNING, "Will retry: {0}", problem);
            }
        }
    }

    private static String problem(CitusDatabase database, SQLException e) {
        return "could not set up Citus in database " + database.name() + ": " + Errors.text(e);
    }

    @Override
    public void close() {
        Thread last = attempt;
        if (last != null) {
            last.interrupt();
        }
    }
}
