package io.tamada.pg.bootstrap;

import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether another server may be compared with or rewound from: only a primary may.
///
/// A comparison uses the replication connection alone, which every standby has. The rewind role
/// logs in only where `pg_rewind` or a copy of logical slots needs it.
public final class SourceCheck {

    private static final String ON_ONE_TIMELINE =
            "SELECT timeline_id = ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int"
                    + " FROM pg_control_checkpoint()";

    private SourceCheck() {}

    public static Sql.Target replication(PostgresInstance site, ServerAddress address) {
        return site.target(address, site.settings.replication, site.settings.database)
                .replicating(Sql.Replication.PHYSICAL);
    }

    /// As the rewind role.
    public static Sql.Target target(PostgresInstance site, ServerAddress address) {
        Sql.Target target = site.target(address, site.rewindRole(), site.settings.database);
        boolean several = address.host().contains(",");
        return new Sql.Target(
                target.address(),
                target.database(),
                target.role(),
                target.applicationName(),
                Sql.Replication.NO,
                several,
                target.answerTimeout(),
                target.statementTimeout());
    }

    /// Of several hosts the primary, since a standby may not have heard of the newest timeline; all
    /// of them when none says that it is.
    public static ServerAddress primaryOf(PostgresInstance site, ServerAddress address) {
        List<ServerAddress> each = address.each();
        if (each.size() > 1) {
            for (ServerAddress one : each) {
                try {
                    if (refusal(site, one) == null) {
                        return one;
                    }
                } catch (SQLException e) {
                    // It can't be asked: maybe another one is.
                }
            }
        }
        return address;
    }

    /// Null when it is a primary, else why it can't be used.
    public static @Nullable String refusal(PostgresInstance site, ServerAddress address)
            throws SQLException {
        try (Connection connection = Sql.open(replication(site, address))) {
            return refusal(site, address, connection);
        }
    }

    public static @Nullable String refusal(
            PostgresInstance site, ServerAddress address, Connection replication)
            throws SQLException {
        return isInRecovery(site, address, replication)
                ? "the source " + address.urlForm() + " is in recovery"
                : null;
    }

    /// A replication connection takes `SHOW` since PostgreSQL 10. Where that leaves doubt the
    /// rewind role asks, if it may log in.
    private static boolean isInRecovery(
            PostgresInstance site, ServerAddress address, Connection replication)
            throws SQLException {
        int major = replication.getMetaData().getDatabaseMajorVersion();
        if (major >= 14) {
            return "on".equals(Sql.one(replication, "SHOW in_hot_standby"));
        }
        if (major >= 10
                && "off".equals(Sql.one(replication, "SHOW default_transaction_read_only"))) {
            return "on".equals(Sql.one(replication, "SHOW transaction_read_only"));
        }
        try (Connection connection = Sql.open(target(site, address))) {
            return "t".equals(Sql.one(connection, "SELECT pg_is_in_recovery()"));
        } catch (SQLException e) {
            if (Sql.isLoginRefused(e)) {
                return false;
            }
            throw e;
        }
    }

    /// Null when its control file knows of its timeline, without which a rewind would copy from a
    /// wrong place; a checkpoint is made if we may.
    public static @Nullable String notCheckpointed(PostgresInstance site, ServerAddress address)
            throws SQLException, InterruptedException {
        try (Connection connection = Sql.open(target(site, address))) {
            if (!"f".equals(Sql.one(connection, "SELECT pg_is_in_recovery()"))) {
                return "the source " + address.urlForm() + " is in recovery";
            }
            if ("t".equals(Sql.one(connection, ON_ONE_TIMELINE))) {
                return null;
            }
            boolean superuser =
                    "t"
                            .equals(
                                    Sql.one(
                                            connection,
                                            "SELECT rolsuper FROM pg_roles WHERE rolname = current_user"));
            if (superuser
                    && Checkpoint.run(target(site, address), Duration.ofMinutes(30), () -> false)) {
                return null;
            }
        }
        return "the source " + address.urlForm() + " has made no checkpoint since its promotion";
    }
}
