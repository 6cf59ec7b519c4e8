package io.tamada.pg.config;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.server.FileState;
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
    private final FileState state;
    private final Contents contents;
    private final StandbySettings standby;
    private final HeldBackCommits heldBack;
    private final ConfigWriter writer;

    /// The caller must hold the writer's lock. [#close] releases it.
    ConfigEdit(
            DataDirectory data,
            ServerRole role,
            FileState state,
            Contents contents,
            StandbySettings standby,
            HeldBackCommits heldBack,
            ConfigWriter writer) {
        this.data = data;
        this.role = role;
        this.state = state;
        this.contents = contents;
        this.standby = standby;
        this.heldBack = heldBack;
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
        MemberRole fitting = fitting(role.current(), recovers);
        Content content = contents.of(fitting, recovers);
        RecoverySettings recovery = recovers ? standby.present() : null;
        heldBack.beforeRewrite(false);
        writer.write(content, recovery);
        return new Written(fitting, content.parameters(), recovery);
    }

    /// Returns the role whose settings apply. This is the assumed role, unless it contradicts
    /// whether the data directory is marked for recovery.
    static MemberRole fitting(MemberRole assumed, boolean standby) {
        boolean fits =
                standby
                        ? assumed == MemberRole.REPLICA || assumed == MemberRole.STANDBY_LEADER
                        : assumed.isPrimary();
        return fits ? assumed : standby ? MemberRole.REPLICA : MemberRole.PRIMARY;
    }

    /// Writes the files of a standby that changes its upstream.
    public void follow(ServerRole.Source source, RecoverySettings recovery)
            throws IOException, InterruptedException {
        Content content = contents.of(source.role(), true);
        heldBack.beforeRewrite(!source.upstream().isNone());
        if (content.version().atLeast(120_000)) {
            writer.writeMarks(recovery, true, content.version());
        }
        writer.write(content, recovery);
    }

    /// In synchronous mode, removes a `synchronous_standby_names` that was set with `ALTER SYSTEM`.
    public void removeSyncOverride() throws IOException {
        writer.removeSyncOverride();
    }

    /// Whether the files have changed since the server was last signalled.
    public boolean isUnread() {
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
