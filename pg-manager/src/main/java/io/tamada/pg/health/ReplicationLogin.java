package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Checks that a streaming standby could log in to its upstream again. The stream outlives a change
/// of the password or the access rules, so the mistake would show only in the next failover.
final class ReplicationLogin {

    static final AlarmCode REFUSED = AlarmCode.warning("replication_login_refused");

    private static final String WRONG_PASSWORD = "28P01";

    /// The driver lacks some of libpq's ways to log in, so other refusals count only after a
    /// success.
    private boolean hasWorked;

    /// Called by one thread at a time.
    ///
    /// @param upstream null unless the server streams
    List<String> refusals(PostgresInstance instance, @Nullable Upstream upstream) {
        ServerAddress address =
                upstream instanceof Upstream.Member
                        ? RecoverySettings.address(upstream, instance.settings)
                        : null;
        if (address == null) {
            return List.of();
        }
        try (Connection _ =
                Sql.open(
                        instance.target(
                                        address,
                                        instance.settings.replication,
                                        instance.settings.database)
                                .replicating(Sql.Replication.PHYSICAL))) {
            hasWorked = true;
            return List.of();
        } catch (SQLException e) {
            boolean refused =
                    Sql.isLoginRefused(e)
                            || "42501".equals(e.getSQLState())
                            || e.getCause() instanceof SSLHandshakeException;
            return WRONG_PASSWORD.equals(e.getSQLState()) || (hasWorked && refused)
                    ? List.of(
                            "a new replication connection to "
                                    + address.urlForm()
                                    + " is refused: "
                                    + Sql.problem(e))
                    : List.of();
        }
    }
}
