package io.tamada.node.rehearsal;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.sql.PasswordRefusal;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Remembers a [PasswordRefusal], so that the rehearsals do not send a refused password again. All
/// members have the same roles, so one refusal applies to all of them, until the password or the
/// refusing member changes.
///
/// One instance guards one role. It lets one login run at a time.
final class RefusedPassword {

    /// The minimum time before a change on the refusing member allows a new attempt. The change
    /// that caused the refusal can take this long to appear in that member's status, and must not
    /// be mistaken for the correction.
    private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(45);

    interface Login {
        @Nullable String run() throws SQLException;
    }

    private record Refusal(MemberName by, PasswordRefusal password, Deadline earliestRetry) {}

    private final TimeSource time;
    private @Nullable Refusal refusal;
    private boolean changed;
    private int ended;

    RefusedPassword(TimeSource time) {
        this.time = time;
    }

    /// Logs in, or throws the earlier refusal.
    ///
    /// @param configuration a value that changes when this member is reloaded or gets another
    ///   password
    synchronized @Nullable String logIn(MemberName member, Object configuration, Login login)
            throws SQLException {
        if (refusal != null && refusal.password().stillApplies(configuration)) {
            throw refusal.password().error();
        }
        refusal = null;
        try {
            return login.run();
        } catch (SQLException e) {
            if (Sql.isPasswordRefused(e)) {
                PasswordRefusal password = PasswordRefusal.of(configuration, e, time);
                refusal = new Refusal(member, password, Deadline.after(time, MIN_RETRY_DELAY));
                changed = false;
            }
            throw e;
        }
    }

    /// Records that a member's roles, access rules or address have changed, or that it has stopped.
    synchronized void changed(MemberName member) {
        changed |= refusal != null && refusal.by().equals(member);
    }

    /// Returns a number that grows whenever the logins are worth another attempt.
    synchronized int generation() {
        if (refusal != null && changed && refusal.earliestRetry().hasPassed()) {
            refusal = null;
            ended++;
        }
        return ended;
    }
}
