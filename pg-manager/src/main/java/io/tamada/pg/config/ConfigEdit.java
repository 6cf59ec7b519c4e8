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

/// The sole right to write the files of the running server, until it is closed. For one thread.
public final class ConfigEdit implements AutoCloseable {

    private final DataDirectory data;
    private final ServerRole role;
    private final FileState state;
    private final Contents contents;
    private final StandbySettings standby;
    private final HeldBackCommits heldBack;
    private final ConfigWriter writer;

    /// Releases the writer's lock, which the caller has taken, when it is closed.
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

    /// Writes the files for the server's present role and source.
    public Written rewrite() throws IOException, InterruptedException {
        boolean recovers = data.hasRecoverySignal();
        MemberRole fitting = fitting(role.current(), recovers);
        Content content = contents.of(fitting, recovers);
        RecoverySettings recovery = recovers ? standby.present() : null;
        heldBack.beforeRewrite(false);
        writer.write(content, recovery);
        return new Written(fitting, content.parameters(), recovery);
    }

    /// Returns the role whose settings apply, if the files disagree with the assumed one.
    static MemberRole fitting(MemberRole assumed, boolean standby) {
        boolean fits =
                standby
                        ? assumed == MemberRole.REPLICA || assumed == MemberRole.STANDBY_LEADER
                        : assumed.isPrimary();
        return fits ? assumed : standby ? MemberRole.REPLICA : MemberRole.PRIMARY;
    }

    /// Writes the files of a standby with another source.
    public void follow(ServerRole.Source source, RecoverySettings recovery)
            throws IOException, InterruptedException {
        Content content = contents.of(source.role(), true);
        heldBack.beforeRewrite(!source.upstream().isNone());
        if (content.version().atLeast(120_000)) {
            writer.writeMarks(recovery, true, content.version());
        }
        writer.write(content, recovery);
    }

    /// In synchronous mode, removes the `synchronous_standby_names` of `ALTER SYSTEM`.
    public void removeSyncOverride() throws IOException {
        writer.removeSyncOverride();
    }

    /// Whether the files have changed since the server was last signalled.
    public boolean isUnread() {
        return state.areUnread();
    }

    /// Has the server reload the files, and waits for that up to the deadline.
    public void reload(Deadline by) throws SQLException, InterruptedException {
        writer.reload(by);
    }

    /// The same without a wait, for a server that accepts no connections.
    public void signalReload() {
        writer.signalReload();
    }

    @Override
    public void close() {
        writer.lock.unlock();
    }
}
