package io.tamada.pg.replication;

import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.ConfigEdit;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;

/// Puts the `synchronous_standby_names` that the policy orders in force on the running server.
final class SynchronousNames {

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration UNSEEN_RELOAD = Duration.ofMillis(200);
    private static final OrderResult AFTER_CHECKPOINT =
            new OrderResult.Failed(
                    "synchronous_standby_names takes effect after the current checkpoint");

    private final TimeSource time;
    private final Configuration configuration;
    private final ServerRuntimeState memory;
    private final RoleCallbacks callbacks;
    private final WaitingCommits commits;

    SynchronousNames(
            TimeSource time,
            Configuration configuration,
            ServerRuntimeState memory,
            RoleCallbacks callbacks,
            WaitingCommits commits) {
        this.time = time;
        this.commits = commits;
        this.configuration = configuration;
        this.memory = memory;
        this.callbacks = callbacks;
    }

    OrderResult set(PostgresInstance instance, String ordered, Deadline by)
            throws InterruptedException {
        // Lock before storing the names, or another writer of the files would apply them.
        try (ConfigEdit edit = configuration.edit()) {
            return set(instance, edit, ordered, by);
        }
    }

    private OrderResult set(PostgresInstance instance, ConfigEdit edit, String ordered, Deadline by)
            throws InterruptedException {
        String before = memory.ordered.now().synchronousNames();
        try {
            boolean usersOwn =
                    memory.ordered.cluster().replication() instanceof ReplicationMode.Asynchronous;
            memory.ordered.useSynchronousNames(usersOwn ? null : ordered);
            // Clients wait for this before a promotion, and usually there is nothing to write.
            boolean unchanged = usersOwn && before == null && instance.data.hasRecoverySignal();
            if (!configuration.isReady()) {
                return instance.closed.examine(time.nanos()) == null
                        ? OrderResult.DONE
                        : putInForceUnseen(instance, edit, by);
            }
            return unchanged && ordered.equals(synchronousNames(instance))
                    ? OrderResult.DONE
                    : putInForce(instance, edit, ordered, by);
        } catch (IOException e) {
            memory.ordered.useSynchronousNames(before);
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "could not set synchronous_standby_names: " + Sql.problem(e));
        }
    }

    private OrderResult putInForce(
            PostgresInstance instance, ConfigEdit edit, String ordered, Deadline by)
            throws IOException, SQLException, InterruptedException {
        boolean standby = instance.data.hasRecoverySignal();
        ConfigEdit.Written written = edit.rewrite();
        edit.removeSyncOverride();
        String names =
                written.parameters()
                        .values()
                        .getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ordered);
        boolean differs = !names.equals(synchronousNames(instance));
        // The standby is about to be promoted, and even its first commit must be synchronous.
        boolean promotes =
                standby
                        && memory.ordered.cluster().replication().isSynchronous()
                        && !ordered.isEmpty();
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
            if (!names.equals(synchronousNames(instance))) {
                return new OrderResult.Failed(
                        "synchronous_standby_names is overridden by "
                                + instance.sql.one(
                                        "SELECT coalesce(sourcefile, source) FROM pg_settings WHERE name = 'synchronous_standby_names'"));
            }
        }
        return commitsWait(instance, names, applied) || (standby && !promotes)
                ? OrderResult.DONE
                : AFTER_CHECKPOINT;
    }

    /// For a standby that refuses connections, and is about to be promoted. Nothing shows when it
    /// has read the files.
    private OrderResult putInForceUnseen(PostgresInstance instance, ConfigEdit edit, Deadline by)
            throws IOException, SQLException, InterruptedException {
        ConfigEdit.Written written = edit.rewrite();
        if (edit.isUnread()) {
            edit.signalReload();
            Thread.sleep(UNSEEN_RELOAD);
        }
        String names =
                written.parameters()
                        .values()
                        .getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, "");
        return commitsWait(instance, names, by.within(Configuration.RELOAD_WAIT))
                ? OrderResult.DONE
                : AFTER_CHECKPOINT;
    }

    private String synchronousNames(PostgresInstance instance) throws SQLException {
        String names = configuration.synchronousNames();
        instance.checkpointer.sessionHas(names);
        return names;
    }

    /// Waits, up to the deadline, until commits wait for the requested standbys.
    private boolean commitsWait(PostgresInstance instance, String names, Deadline by)
            throws SQLException, InterruptedException {
        Checkpointer checkpointer = instance.checkpointer;
        while (checkpointer.mayIgnore(names) && !instance.checkpointer.hasCaughtUp()) {
            if (by.hasPassed()) {
                return false;
            }
            Thread.sleep(POLL);
        }
        return true;
    }
}
