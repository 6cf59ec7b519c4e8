package io.tamada.pg.replication;

import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.config.ConfigEdit;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;

/// Applies the `synchronous_standby_names` that the policy orders to the running server.
final class SynchronousNames {

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration RELOAD_DELAY = Duration.ofMillis(200);
    private static final OrderResult AFTER_CHECKPOINT =
            new OrderResult.Failed(
                    "synchronous_standby_names takes effect after the current checkpoint");

    private final PgInstance instance;
    private final PersistentSession sql;
    private final Checkpointer checkpointer;
    private final ClosedStandby closed;
    private final OrderedSettings orders;
    private final Configuration configuration;
    private final RoleCallbacks callbacks;
    private final WaitingCommits commits;

    SynchronousNames(
            PgInstance instance,
            PersistentSession sql,
            Checkpointer checkpointer,
            ClosedStandby closed,
            OrderedSettings orders,
            Configuration configuration,
            RoleCallbacks callbacks,
            WaitingCommits commits) {
        this.instance = instance;
        this.sql = sql;
        this.checkpointer = checkpointer;
        this.closed = closed;
        this.orders = orders;
        this.configuration = configuration;
        this.callbacks = callbacks;
        this.commits = commits;
    }

    OrderResult set(String ordered, Deadline by) throws InterruptedException {
        // Lock before storing the names, or another writer of the files would apply them.
        try (ConfigEdit edit = configuration.edit()) {
            return set(edit, ordered, by);
        }
    }

    private OrderResult set(ConfigEdit edit, String ordered, Deadline by)
            throws InterruptedException {
        String before = orders.current().synchronousNames();
        try {
            boolean usersOwn =
                    orders.cluster().replication() instanceof ReplicationMode.Asynchronous;
            orders.useSynchronousNames(usersOwn ? null : ordered);
            // Clients wait for this before a promotion, and usually there is nothing to write.
            boolean unchanged = usersOwn && before == null && instance.data().hasRecoverySignal();
            if (!configuration.isReady()) {
                return closed.examine(instance.time().nanos()) == null
                        ? OrderResult.DONE
                        : applyNamesWithoutSession(edit, by);
            }
            return unchanged && ordered.equals(synchronousNames())
                    ? OrderResult.DONE
                    : applyNames(edit, ordered, by);
        } catch (IOException e) {
            orders.useSynchronousNames(before);
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "could not set synchronous_standby_names: " + Sql.problem(e));
        }
    }

    private OrderResult applyNames(ConfigEdit edit, String ordered, Deadline by)
            throws IOException, SQLException, InterruptedException {
        boolean standby = instance.data().hasRecoverySignal();
        ConfigEdit.Written written = edit.rewrite();
        edit.removeSyncOverride();
        String names =
                written.parameters()
                        .values()
                        .getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ordered);
        boolean differs = !names.equals(synchronousNames());
        // The standby is about to be promoted, and even its first commit must be synchronous.
        boolean promotes =
                standby && orders.cluster().replication().isSynchronous() && !ordered.isEmpty();
        Deadline applied =
                by.within(
                        promotes || (differs && !standby)
                                ? Configuration.RELOAD_WAIT
                                : Duration.ZERO);
        if (differs) {
            edit.reload(by);
            callbacks.reloaded(written.role());
            if (!standby && !names.isEmpty()) {
                commits.standbysChanged();
            }
            if (!names.equals(synchronousNames())) {
                return new OrderResult.Failed(
                        "synchronous_standby_names is overridden by "
                                + sql.one(
                                        "SELECT coalesce(sourcefile, source) FROM pg_settings WHERE name = 'synchronous_standby_names'"));
            }
        }
        return commitsWait(names, applied) || (standby && !promotes)
                ? OrderResult.DONE
                : AFTER_CHECKPOINT;
    }

    /// Applies the value to a standby that refuses connections and is about to be promoted. There
    /// is no way to see when it has reloaded the files, so this waits for a fixed time.
    private OrderResult applyNamesWithoutSession(ConfigEdit edit, Deadline by)
            throws IOException, SQLException, InterruptedException {
        ConfigEdit.Written written = edit.rewrite();
        if (edit.needsReload()) {
            edit.signalReload();
            Wait.pause(RELOAD_DELAY);
        }
        String names =
                written.parameters()
                        .values()
                        .getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, "");
        return commitsWait(names, by.within(Configuration.RELOAD_WAIT))
                ? OrderResult.DONE
                : AFTER_CHECKPOINT;
    }

    private String synchronousNames() throws SQLException {
        String names = configuration.synchronousNames();
        checkpointer.recordSessionNames(names);
        return names;
    }

    /// Waits, up to the deadline, until commits wait for the requested standbys.
    private boolean commitsWait(String names, Deadline by)
            throws SQLException, InterruptedException {
        return Wait.until(
                by, POLL, () -> !checkpointer.mayIgnore(names) || checkpointer.hasCaughtUp());
    }
}
