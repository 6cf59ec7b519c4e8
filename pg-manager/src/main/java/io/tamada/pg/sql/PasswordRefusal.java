package io.tamada.pg.sql;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A password that the server has refused. It is not sent again while the refusal applies, because
/// repeated failures lock an account under LDAP or a password policy.
///
/// @param circumstances a value that changes whenever the password may have been corrected
/// @param retry when to try again anyway; null to wait until `circumstances` changes
public record PasswordRefusal(Object circumstances, SQLException error, @Nullable Deadline retry) {

    /// The retry interval after a refusal by a directory service such as LDAP. The agent cannot see
    /// changes there, and such a service refuses every password while it is down.
    private static final Duration DIRECTORY_RETRY = Duration.ofHours(1);

    public static PasswordRefusal of(Object circumstances, SQLException error, TimeSource time) {
        boolean byDirectory = !"28P01".equals(error.getSQLState());
        return new PasswordRefusal(
                circumstances, error, byDirectory ? Deadline.after(time, DIRECTORY_RETRY) : null);
    }

    public boolean stillApplies(@Nullable Object now) {
        return circumstances.equals(now) && (retry == null || !retry.hasPassed());
    }
}
