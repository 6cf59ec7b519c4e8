package io.tamada.pg.source;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks that a source server is a primary. Only a primary may be used for a timeline comparison
/// or a rewind.
///
/// A comparison uses only the replication connection, which every standby has. The rewind role logs
/// in only for `pg_rewind` and to copy logical slots.
public final class SourceCheck {

    private static final String CHECKPOINT_ON_CURRENT_TIMELINE =
            "SELECT timeline_id = ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int"
                    + " FROM pg_control_checkpoint()";

    private static final String IS_SUPERUSER =
            "SELECT rolsuper FROM pg_roles WHERE rolname = current_user";

    private final Supplier<ServerSettings> settings;
    private final Logins logins;

    /// @param settings returns the current settings
    public SourceCheck(Supplier<ServerSettings> settings, Logins logins) {
        this.settings = settings;
        this.logins = logins;
    }

    /// Checks that the server from which a task copies belongs to this cluster.
    ///
    /// @return a finding only if a server of another cluster has answered
    public Optional<Finding> checkSameCluster(PostgresTask task, @Nullable SystemId cluster) {
        Upstream source =
                switch (task) {
                    case PostgresTask.Clone(Upstream from, _) -> from;
                    case PostgresTask.Reinitialize(Upstream from, _) -> from;
                    case PostgresTask.Rewind(Upstream from) -> from;
                    case PostgresTask.CopyLogicalSlots(Upstream from, _) -> from;
                    default -> Upstream.none();
                };
        ServerAddress address =
                source instanceof Upstream.Member
                        ? RecoverySettings.address(source, settings.get())
                        : null;
        if (cluster == null || address == null) {
            return Optional.empty();
        }
        Sql.Target target = logins.replication(address);
        boolean isRepair = !(task instanceof PostgresTask.CopyLogicalSlots);
        try (RemoteSession connection = logins.open(isRepair ? target.forRepair() : target)) {
            String found = SourceHistory.Identity.of(connection).systemId();
            return found.equals(cluster.value())
                    ? Optional.empty()
                    : Optional.of(
                            AlarmCode.OTHER.finding(
                                    "the server at %s belongs to another cluster: its system identifier is %s, not %s"
                                            .formatted(address.urlForm(), found, cluster),
                                    ""));
        } catch (SQLException e) {
            // The task reports this itself, if it needs the source.
            return Optional.empty();
        }
    }

    /// Selects the primary among several hosts, because a standby may not know the newest timeline.
    /// Returns all hosts if none is a primary.
    public ServerAddress primaryOf(ServerAddress address) {
        List<ServerAddress> each = address.each();
        if (each.size() > 1) {
            for (ServerAddress one : each) {
                try {
                    if (refusal(one).isEmpty()) {
                        return one;
                    }
                } catch (SQLException e) {
                    // Unreachable: try the next host.
                }
            }
        }
        return address;
    }

    /// Returns nothing if the server is a primary, otherwise why it cannot be used.
    public Optional<Finding> refusal(ServerAddress address) throws SQLException {
        try (RemoteSession connection = logins.openForRepair(logins.replication(address))) {
            return refusalForRepair(address, connection);
        }
    }

    /// Checks that the server is a primary, with an open replication connection. A second login, if
    /// one is needed, gets the long timeout of a repair.
    public Optional<Finding> refusalForRepair(ServerAddress address, RemoteSession replication)
            throws SQLException {
        return refusal(logins.asRewind(address).forRepair(), replication);
    }

    /// Checks that the server is a primary, with an open replication connection, for a caller that
    /// cannot wait for a slow login.
    public Optional<Finding> refusal(ServerAddress address, RemoteSession replication)
            throws SQLException {
        return refusal(logins.asRewind(address), replication);
    }

    private Optional<Finding> refusal(Sql.Target asRewind, RemoteSession replication)
            throws SQLException {
        return isInRecovery(asRewind, replication)
                ? notReady(asRewind.address(), "is in recovery")
                : Optional.empty();
    }

    private static Optional<Finding> notReady(ServerAddress source, String why) {
        String message = "the source " + source.urlForm() + " " + why;
        return Optional.of(ServerAlarms.REWIND_FAILED.finding(message, ""));
    }

    /// A replication connection accepts `SHOW` since PostgreSQL 10. If the result is ambiguous,
    /// queries as the rewind role, provided that it may log in.
    private boolean isInRecovery(Sql.Target asRewind, RemoteSession replication)
            throws SQLException {
        int major = replication.major();
        if (major >= 14) {
            return "on".equals(replication.one("SHOW in_hot_standby"));
        }
        if (major >= 10 && "off".equals(replication.one("SHOW default_transaction_read_only"))) {
            return "on".equals(replication.one("SHOW transaction_read_only"));
        }
        try (RemoteSession connection = logins.open(asRewind)) {
            return "t".equals(connection.one("SELECT pg_is_in_recovery()"));
        } catch (SQLException e) {
            if (Sql.isLoginRefused(e)) {
                return false;
            }
            throw e;
        }
    }

    /// Checks that the source's control file has the current timeline; otherwise `pg_rewind` would
    /// use the wrong divergence point. Runs a checkpoint if the role is allowed to.
    ///
    /// @return nothing if the source is ready, otherwise the reason
    public Optional<Finding> ensureCheckpointed(ServerAddress address)
            throws SQLException, InterruptedException {
        try (RemoteSession connection = logins.openForRepair(logins.asRewind(address))) {
            if (!"f".equals(connection.one("SELECT pg_is_in_recovery()"))) {
                return notReady(address, "is in recovery");
            }
            if ("t".equals(connection.one(CHECKPOINT_ON_CURRENT_TIMELINE))) {
                return Optional.empty();
            }
            if ("t".equals(connection.one(IS_SUPERUSER)) && checkpoint(address, connection)) {
                return Optional.empty();
            }
        }
        return notReady(address, "has not completed a checkpoint since its promotion");
    }

    /// Runs a checkpoint in a second session with a longer timeout. That session uses the driver or
    /// libpq, as the given one does.
    private boolean checkpoint(ServerAddress address, RemoteSession existing)
            throws SQLException, InterruptedException {
        Duration timeout = Duration.ofMinutes(30);
        Sql.Target target = logins.asRewind(address).forRepair();
        if (existing instanceof DriverSession) {
            return Checkpoint.run(target, timeout, () -> !responds(existing));
        }
        try (RemoteSession session = logins.openWithLibpq(target.withTimeout(timeout))) {
            session.rows("CHECKPOINT");
            return true;
        }
    }

    /// Whether the server still responds. The session that waits for the checkpoint would not
    /// notice that the host is lost.
    private static boolean responds(RemoteSession session) {
        try {
            return session.one("SELECT 1") != null;
        } catch (SQLException _) {
            return false;
        }
    }
}
