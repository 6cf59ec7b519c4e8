package io.tamada.pg.task;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.timeline.LeaderHistory;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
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

    private final PgInstance instance;
    private final DataStore store;
    private final Logins logins;
    private final SourceCheck sources;
    private final ServerRole role;
    private final DataDirectory data;
    private final ControlFile control;
    private final ConfigFiles files;
    private final Programs programs;

    PreparedRecovery(
            PgInstance instance,
            DataStore store,
            Logins logins,
            SourceCheck sources,
            ServerRole role) {
        this.instance = instance;
        this.store = store;
        this.logins = logins;
        this.sources = sources;
        this.role = role;
        data = instance.data();
        control = instance.control();
        files = instance.files();
        programs = instance.programs();
    }

    /// Checks that the data may start as a standby. Recovery playbooks restore every member to the
    /// target, and promote one. The others may then follow it, so this fetches the history file of
    /// its new timeline for them.
    ///
    /// @return why the data must not start as a standby
    Optional<Finding> checkCanBecomeStandby(Upstream upstream)
            throws IOException, InterruptedException {
        String target = target();
        if (target == null) {
            return Optional.empty();
        }
        String unknown = "";
        // A standby is started without an upstream until it is known whether it has diverged from
        // the leader.
        Upstream source = upstream.isNone() ? role.lastCompared() : upstream;
        try {
            if (isOnLaterTimeline(source, upstream.isNone())) {
                LeaderHistory.fetch(instance.settings(), data, control, logins, source);
                return Optional.empty();
            }
        } catch (SQLException e) {
            unknown = "; the leader's timeline is unknown: " + Sql.problem(e);
        }
        String problem =
                "the data is prepared for a point-in-time recovery ("
                        + target
                        + "), and has no leader on a later timeline to follow: finish that recovery with pg_ctl,"
                        + " or remove the target to start it as a standby"
                        + unknown;
        return Optional.of(AlarmCode.START_FAILED.finding(problem, ""));
    }

    /// Returns the setting that names the target; null if no such recovery is prepared.
    private @Nullable String target() throws IOException, InterruptedException {
        boolean modern = data.version().atLeast(120_000);
        boolean prepared =
                modern
                        ? data.hasRecoverySignal() && !data.hasStandbySignal()
                        : data.hasStandbySignal()
                                && files.recoverySetting("standby_mode").isEmpty();
        if (!prepared || store.state() instanceof DataState.Recovering) {
            return null;
        }
        for (String target : TARGETS) {
            if (!(modern
                            ? programs.configured(files.conf(), target)
                            : files.recoverySetting(target))
                    .isEmpty()) {
                return target;
            }
        }
        return null;
    }

    /// @param asPrimary whether the source must also still be a primary
    private boolean isOnLaterTimeline(Upstream source, boolean asPrimary)
            throws IOException, SQLException, InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings());
        ControlFile.ControlFileContent own = control.readAll(Binaries.SHORT_TIMEOUT);
        if (address == null || own == null) {
            return false;
        }
        try (RemoteSession session = logins.open(logins.replication(address))) {
            SourceHistory.Identity theirs = SourceHistory.Identity.of(session);
            return theirs.systemId().equals(own.control().systemId().value())
                    && theirs.timeline().value() > own.control().latestTimeline().value()
                    && (!asPrimary || sources.refusal(address, session).isEmpty());
        }
    }
}
