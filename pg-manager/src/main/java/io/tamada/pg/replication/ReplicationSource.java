package io.tamada.pg.replication;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.config.ConfigEdit;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;

/// Points a running standby at its source.
final class ReplicationSource {

    private final PgInstance instance;
    private final ServerRole serverRole;
    private final Configuration configuration;
    private final RoleCallbacks callbacks;

    ReplicationSource(
            PgInstance instance,
            ServerRole serverRole,
            Configuration configuration,
            RoleCallbacks callbacks) {
        this.instance = instance;
        this.serverRole = serverRole;
        this.configuration = configuration;
        this.callbacks = callbacks;
    }

    OrderResult follow(Upstream upstream, boolean leading, Deadline by)
            throws InterruptedException {
        if (!instance.data().hasStandbySignal()) {
            return new OrderResult.NeedsRestart("the server was not started as a standby");
        }
        RecoverySettings recovery = configuration.recoveryFor(upstream, leading);
        try (ConfigEdit edit = configuration.edit()) {
            return follow(edit, recovery, new ServerRole.Source(upstream, leading), by);
        }
    }

    private OrderResult follow(
            ConfigEdit edit, RecoverySettings recovery, ServerRole.Source source, Deadline by)
            throws InterruptedException {
        PgVersion version = instance.programs().version();
        MemberRole role = source.role();
        try {
            boolean runs = configuration.follows(recovery);
            if (!runs && !version.atLeast(130_000)) {
                return new OrderResult.NeedsRestart(
                        "changing the replication source requires a restart before PostgreSQL 13");
            }
            edit.follow(source, recovery);
            serverRole.follows(source);
            if (edit.needsReload() || !runs) {
                edit.reload(by);
                if (!source.upstream().isNone()) {
                    callbacks.reloaded(role);
                }
            }
            configuration.changeRole(role);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return Sql.isStarting(e)
                    ? followWhenStarted(edit, recovery, source)
                    : new OrderResult.Failed(
                            "could not change the replication source: " + Sql.problem(e));
        }
    }

    /// A server that does not accept connections yet still reloads its source settings on SIGHUP.
    private OrderResult followWhenStarted(
            ConfigEdit edit, RecoverySettings recovery, ServerRole.Source source)
            throws InterruptedException {
        if (!instance.programs().version().atLeast(130_000)) {
            return new OrderResult.NeedsRestart(
                    "changing the replication source requires a restart before PostgreSQL 13");
        }
        try {
            edit.follow(source, recovery);
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        }
        serverRole.follows(source);
        edit.signalReload();
        return OrderResult.DONE;
    }
}
