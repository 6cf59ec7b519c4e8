package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Checks that a streaming standby could log in to its upstream again. The stream outlives a change
/// of the password or the access rules, so the mistake would show only in the next failover.
final class ReplicationLogin {

    static final AlarmCode REFUSED = AlarmCode.warning("replication_login_refused");

    private static final String WRONG_PASSWORD = "28P01";
    private static final Duration DELAY_FIRST = Duration.ofSeconds(30);
    private static final Duration DELAY_MAX = Duration.ofMinutes(10);

    /// The driver lacks some of libpq's ways to log in, so other refusals count only after a
    /// success.
    private boolean hasWorked;

    private final TimeSource time;
    private volatile @Nullable Refusal refusal;

    /// The result stands until `retry`, because repeated failures lock an account under LDAP or
    /// fail2ban.
    private record Refusal(Sql.Target target, String text, Duration delay, Deadline retry) {}

    ReplicationLogin(TimeSource time) {
        this.time = time;
    }

    /// The cause may have been corrected.
    void retrySoon() {
        refusal = null;
    }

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
        Sql.Target target =
                instance.target(address, instance.settings.replication, instance.settings.database)
                        .replicating(Sql.Replication.PHYSICAL);
        Refusal last = refusal;
        Refusal same = last != null && last.target().equals(target) ? last : null;
        if (same != null && !same.retry().hasPassed()) {
            return List.of(same.text());
        }

        refusal = null;
        try (Connection _ = Sql.open(target)) {
            hasWorked = true;
            return List.of();
        } catch (SQLException e) {
            boolean refused =
                    Sql.isLoginRefused(e)
                            || "42501".equals(e.getSQLState())
                            || e.getCause() instanceof SSLHandshakeException;
            if (!WRONG_PASSWORD.equals(e.getSQLState()) && !(hasWorked && refused)) {
                return List.of();
            }

            Duration delay =
                    same == null
                            ? DELAY_FIRST
                            : Collections.min(List.of(same.delay().multipliedBy(2), DELAY_MAX));
            String text =
                    "a new replication connection to "
                            + address.urlForm()
                            + " is refused: "
                            + Sql.problem(e);
            refusal = new Refusal(target, text, delay, Deadline.after(time, delay));
            return List.of(text);
        }
    }
}
