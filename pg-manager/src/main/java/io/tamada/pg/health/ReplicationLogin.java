package io.tamada.pg.health;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that a streaming standby could log in to its upstream again. The stream outlives a change
/// of the password or the access rules, so the mistake would show only in the next failover.
final class ReplicationLogin {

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
    List<String> refusals(ServerSettings settings, Logins logins, @Nullable Upstream upstream) {
        ServerAddress address =
                upstream instanceof Upstream.Member
                        ? RecoverySettings.address(upstream, settings)
                        : null;
        if (address == null) {
            return List.of();
        }
        Sql.Target target = logins.replication(address);
        Refusal last = refusal;
        Refusal same = last != null && last.target().equals(target) ? last : null;
        if (same != null && !same.retry().hasPassed()) {
            return List.of(same.text());
        }

        refusal = null;
        try (RemoteSession _ = logins.open(target)) {
            return List.of();
        } catch (SQLException e) {
            if (!LoginRehearsal.isRefusal(e)) {
                return List.of();
            }

            Duration delay =
                    LoginRehearsal.delayAfter(e, same == null ? Duration.ZERO : same.delay());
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
