package io.tamada.pg.sql;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the agent's session, and sends a refused password less and less often. Without a session
/// the agent cannot see that the role was corrected, so it has to keep trying. Thread-safe.
public final class SessionLogin {

    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

    private final TimeSource time;
    private @Nullable PasswordRefusal refusal;
    private long refusedSinceNanos;

    public SessionLogin(TimeSource time) {
        this.time = time;
    }

    /// Logs in, or throws the last refusal while it applies. The pause after a refusal is half the
    /// time for which the password has been refused, up to a minute.
    ///
    /// @param server a value that changes when the server is restarted or the agent is reloaded
    public synchronized Connection open(Sql.Target target, Object server) throws SQLException {
        Object now = List.of(server, LibpqDefaults.passwordFileVersion(target.role()));
        PasswordRefusal before = refusal;
        if (before != null && before.stillApplies(now)) {
            throw before.error();
        }
        refusal = null;
        if (before == null || !before.circumstances().equals(now)) {
            refusedSinceNanos = time.nanos();
        }
        try {
            return Sql.open(target);
        } catch (SQLException e) {
            if (Sql.isPasswordRefused(e)) {
                Duration pause = Duration.ofNanos((time.nanos() - refusedSinceNanos) / 2);
                refusal =
                        new PasswordRefusal(now, e, Deadline.after(time, pause).within(PAUSE_MAX));
            }
            throw e;
        }
    }
}
