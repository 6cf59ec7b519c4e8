package io.tamada.pg.config;

import io.tamada.ha.model.Finding;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.KeptSession;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds out, while the server runs, whether it would start again.
final class RestartCheck {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    /// Why the running server would fail to restart; null if no problem is known.
    private volatile @Nullable String obstacle;

    private final PgInstance instance;
    private final Supplier<@Nullable String> unwritable;
    private final KeptSession sql;
    private final Trials trials;
    private final ServerRole role;

    RestartCheck(
            PgInstance instance,
            Supplier<@Nullable String> unwritable,
            KeptSession sql,
            Trials trials,
            ServerRole role) {
        this.instance = instance;
        this.unwritable = unwritable;
        this.sql = sql;
        this.trials = trials;
        this.role = role;
    }

    /// Returns why the running server certainly cannot restart. Logs and reports that, or else the
    /// failure of a trial start.
    @Nullable String check() throws InterruptedException {
        String certain = instance.programs().obstacle();
        if (certain == null) {
            certain = unwritable.get();
        }
        if (certain == null) {
            certain = PreloadedLibraries.missing(sql, instance.data().root());
        }
        String found = certain != null ? certain : trials.failure(role.current());
        if (found != null && !found.equals(obstacle)) {
            LOG.log(System.Logger.Level.WARNING, found);
        }
        obstacle = found;
        return certain;
    }

    /// Checks whether a known obstacle is still there.
    void recheck() throws InterruptedException {
        if (obstacle != null) {
            check();
        }
    }

    void serverStarts() {
        obstacle = null;
    }

    List<Finding> problems() {
        String text = obstacle;
        return text == null
                ? List.of()
                : List.of(
                        ServerAlarms.RESTART_WOULD_FAIL.finding(
                                text, "correct this before the next restart"));
    }
}
