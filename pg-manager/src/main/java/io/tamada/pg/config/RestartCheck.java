package io.tamada.pg.config;

import io.tamada.ha.model.Finding;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.PersistentSession;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks whether the running server would start again after a restart.
final class RestartCheck {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    /// Why the running server would fail to restart; null if no problem is known.
    private volatile @Nullable Finding obstacle;

    private final PgInstance instance;
    private final Supplier<Optional<Finding>> unwritable;
    private final PersistentSession sql;
    private final Trials trials;
    private final ServerRole role;

    RestartCheck(
            PgInstance instance,
            Supplier<Optional<Finding>> unwritable,
            PersistentSession sql,
            Trials trials,
            ServerRole role) {
        this.instance = instance;
        this.unwritable = unwritable;
        this.sql = sql;
        this.trials = trials;
        this.role = role;
    }

    /// Returns why the running server certainly cannot restart. That reason, or else the failure of
    /// a trial start, is logged and kept for [#problems].
    Optional<Finding> check() throws InterruptedException {
        Optional<Finding> certain =
                instance.programs()
                        .obstacle()
                        .or(unwritable)
                        .map(cause -> ServerAlarms.restartWouldFail(cause.text()))
                        .or(() -> PreloadedLibraries.missing(sql, instance.data().root()));
        Finding found = certain.or(() -> trials.failure(role.current())).orElse(null);
        if (found != null && !found.equals(obstacle)) {
            LOG.log(System.Logger.Level.WARNING, found.message());
        }
        obstacle = found;
        return certain;
    }

    /// Repeats the check if the last one found a problem.
    void recheck() throws InterruptedException {
        if (obstacle != null) {
            check();
        }
    }

    void serverStarts() {
        obstacle = null;
    }

    List<Finding> problems() {
        Finding known = obstacle;
        return known == null ? List.of() : List.of(known);
    }
}
