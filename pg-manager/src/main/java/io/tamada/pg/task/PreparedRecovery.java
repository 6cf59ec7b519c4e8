package io.tamada.pg.task;

import io.tamada.ha.model.Upstream;
import io.tamada.pg.data.DataState;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.timeline.LeaderHistory;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Protects a point-in-time recovery that was prepared outside the agent. A standby has no recovery
/// target, and replay past a target cannot be undone.
final class PreparedRecovery {

    private static final List<String> TARGETS =
            List.of(
                    "recovery_target",
                    "recovery_target_lsn",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_xid");

    private PreparedRecovery() {}

    /// Playbooks restore every member to the target, and promote one. The others then have nothing
    /// left to protect, and get the history of the new timeline in place of their target.
    ///
    /// @param compared the leader with which the data was last compared. A standby starts without
    ///   an upstream while that comparison is open.
    /// @return null if the data may start as a standby, otherwise the problem and its remedy
    static @Nullable String release(PostgresInstance instance, Upstream upstream, Upstream compared)
            throws IOException, InterruptedException {
        String target = target(instance);
        if (target == null) {
            return null;
        }
        String unknown = "";
        Upstream source = upstream.isNone() ? compared : upstream;
        try {
            if (isOnLaterTimeline(instance, source, upstream.isNone())) {
                LeaderHistory.fetch(
                        instance.settings,
                        instance.data,
                        instance.control,
                        instance.logins,
                        source);
                return null;
            }
        } catch (SQLException e) {
            unknown = "; the leader's timeline is unknown: " + Sql.problem(e);
        }
        return "the data is prepared for a point-in-time recovery ("
                + target
                + "), and has no leader on a later timeline to follow: finish that recovery with pg_ctl,"
                + " or remove the target to start it as a standby"
                + unknown;
    }

    /// Returns the setting that names the target; null if no such recovery is prepared.
    private static @Nullable String target(PostgresInstance instance)
            throws IOException, InterruptedException {
        boolean modern = instance.data.version().atLeast(120_000);
        boolean prepared =
                modern
                        ? instance.data.hasRecoverySignal() && !instance.data.hasStandbySignal()
                        : instance.data.hasStandbySignal()
                                && instance.files.recoverySetting("standby_mode").isEmpty();
        if (!prepared || instance.store.state() instanceof DataState.Recovering) {
            return null;
        }
        for (String target : TARGETS) {
            if (!(modern
                            ? instance.programs.configured(instance.files.conf(), target)
                            : instance.files.recoverySetting(target))
                    .isEmpty()) {
                return target;
            }
        }
        return null;
    }

    /// @param asPrimary whether the source must show that it still leads
    private static boolean isOnLaterTimeline(
            PostgresInstance instance, Upstream source, boolean asPrimary)
            throws IOException, SQLException, InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        ControlFile.Read own = instance.control.readAll(Binaries.QUICK);
        if (address == null || own == null) {
            return false;
        }
        try (RemoteSession session = instance.logins.open(instance.logins.replication(address))) {
            SourceHistory.Identity theirs = SourceHistory.Identity.of(session);
            return theirs.systemId().equals(own.control().systemId().value())
                    && theirs.timeline().value() > own.control().latestTimeline().value()
                    && (!asPrimary || instance.sources.refusal(address, session) == null);
        }
    }
}
