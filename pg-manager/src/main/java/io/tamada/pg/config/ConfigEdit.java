package io.tamada.pg.config;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// Exclusive access to the configuration files of the running server, until it is closed. Only the
/// thread that opened it may use it.
public final class ConfigEdit implements AutoCloseable {

    private final DataDirectory data;
    private final ServerRole role;
    private final ConfigFileState state;
    private final ConfigRenderer renderer;
    private final StandbySettings standby;
    private final UnconfirmedCommitGuard commitGuard;
    private final ConfigWriter writer;

    /// The caller must hold the writer's lock. [#close] releases it.
    ConfigEdit(
            DataDirectory data,
            ServerRole role,
            ConfigFileState state,
            ConfigRenderer renderer,
            StandbySettings standby,
            UnconfirmedCommitGuard commitGuard,
            ConfigWriter writer) {
        this.data = data;
        this.role = role;
        this.state = state;
        this.renderer = renderer;
        this.standby = standby;
        this.commitGuard = commitGuard;
        this.writer = writer;
    }

    /// What [#rewrite] has written.
    ///
    /// @param recovery null for a primary
    public record Written(
            MemberRole role, Parameters parameters, @Nullable RecoverySettings recovery) {}

    /// Writes the files for the server's current role and upstream.
    public Written rewrite() throws IOException, InterruptedException {
        boolean recovers = data.hasRecoverySignal();
        MemberRole effective = effectiveRole(role.current(), recovers);
        RenderedConfig rendered = renderer.render(effective, recovers);
        RecoverySettings recovery = recovers ? standby.currentSettings() : null;
        commitGuard.beforeRewrite(false);
        writer.write(rendered, recovery);
        return new Written(effective, rendered.parameters(), recovery);
    }

    /// Returns the role whose settings apply. This is the assumed role, unless it contradicts
    /// whether the data directory is marked for recovery.
    static MemberRole effectiveRole(MemberRole assumed, boolean standby) {
        boolean fits =
                standby
                        ? assumed == MemberRole.REPLICA || assumed == MemberRole.STANDBY_LEADER
                        : assumed.isPrimary();
        return fits ? assumed : standby ? MemberRole.REPLICA : MemberRole.PRIMARY;
    }

    /// Writes the files of a standby that changes its upstream.
    public void follow(ServerRole.Source source, RecoverySettings recovery)
            throws IOException, InterruptedException {
        RenderedConfig rendered = renderer.render(source.role(), true);
        commitGuard.beforeRewrite(!source.upstream().isNone());
        if (rendered.version().atLeast(120_000)) {
            writer.writeRecoverySignals(recovery, true, rendered.version());
        }
        writer.write(rendered, recovery);
    }

    /// In synchronous mode, removes a `synchronous_standby_names` that was set with `ALTER SYSTEM`.
    public void removeSyncOverride() throws IOException {
        writer.removeSyncOverride();
    }

    /// Whether the files have changed since the server was last signalled.
    public boolean needsReload() {
        return state.areUnread();
    }

    /// Reloads the configuration, and waits for the reload until the deadline.
    public void reload(Deadline by) throws SQLException, InterruptedException {
        writer.reload(by);
    }

    /// Signals a reload without waiting for it, for a server that accepts no connections.
    public void signalReload() {
        writer.signalReload();
    }

    @Override
    public void close() {
        writer.lock.unlock();
    }
}
