package io.tamada.pg.replication;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.config.ConfigWriter;
import io.tamada.pg.config.ConfigWriter.Plan;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.RunningParameters;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;

/// Points a running standby at its source.
final class ReplicationSource {

    private final Configuration configuration;
    private final ConfigWriter writer;
    private final ServerRuntimeState memory;
    private final RoleCallbacks callbacks;

    ReplicationSource(
            Configuration configuration, ServerRuntimeState memory, RoleCallbacks callbacks) {
        this.configuration = configuration;
        writer = configuration.writer;
        this.memory = memory;
        this.callbacks = callbacks;
    }

    OrderResult follow(PostgresInstance instance, Upstream upstream, boolean leading, Deadline by)
            throws InterruptedException {
        PgVersion version = instance.programs.version();
        if (!instance.data.hasStandbySignal()) {
            return new OrderResult.NeedsRestart("the server was not started as a standby");
        }
        MemberRole role = leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        RecoverySettings recovery = writer.ofRunningStandby(instance, upstream, leading);
        writer.lock.lockInterruptibly();
        try {
            boolean runs = RunningParameters.follows(instance, recovery);
            if (!runs && !version.atLeast(130_000)) {
                return new OrderResult.NeedsRestart(
                        "changing the replication source requires a restart before PostgreSQL 13");
            }
            Plan plan = writer.plan(instance, role, true);
            if (version.atLeast(120_000)) {
                writer.markForReload(instance.autoConf.setsAny(RecoverySettings.NAMES));
                instance.files.writeRecoveryMarks(recovery, true, version);
            }
            writer.writeAll(instance, plan, recovery);
            memory.role.follows(new ServerRole.Source(upstream, leading));
            if (memory.files.areUnread() || !runs) {
                writer.reload(instance, by);
                if (!upstream.isNone()) {
                    callbacks.reloaded(role);
                }
            }
            configuration.changeRole(role);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return Sql.isStarting(e)
                    ? followWhenStarted(instance, recovery, upstream, leading)
                    : new OrderResult.Failed(
                            "could not change the replication source: " + Sql.problem(e));
        } finally {
            writer.lock.unlock();
        }
    }

    /// A server that does not accept connections yet still reloads its source settings on SIGHUP.
    private OrderResult followWhenStarted(
            PostgresInstance instance,
            RecoverySettings recovery,
            Upstream upstream,
            boolean leading)
            throws InterruptedException {
        if (!instance.programs.version().atLeast(130_000)) {
            return new OrderResult.NeedsRestart(
                    "changing the replication source requires a restart before PostgreSQL 13");
        }
        MemberRole role = leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        try {
            instance.files.writeRecoveryMarks(recovery, true, instance.programs.version());
            writer.writeAll(instance, writer.plan(instance, role, true), recovery);
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        }
        memory.role.follows(new ServerRole.Source(upstream, leading));
        writer.signalReload(instance);
        return OrderResult.DONE;
    }
}
