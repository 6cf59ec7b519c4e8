package io.tamada.pg.sql;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A refused password. It is not sent again while the refusal stands, because repeated refusals
/// lock an account under LDAP or a password policy.
///
/// @param circumstances differs once the password may have been corrected
/// @param retry null if only other circumstances end the refusal
public record PasswordRefusal(Object circumstances, SQLException error, @Nullable Deadline retry) {

    /// The agent cannot see a change in a directory such as LDAP, and a directory that is down
    /// refuses every password.
    private static final Duration DIRECTORY_RETRY = Duration.ofHours(1);

    public static PasswordRefusal of(Object circumstances, SQLException error, TimeSource time) {
        boolean byDirectory = !"28P01".equals(error.getSQLState());
        return new PasswordRefusal(
                circumstances, error, byDirectory ? Deadline.after(time, DIRECTORY_RETRY) : null);
    }

    public boolean stands(@Nullable Object now) {
        return circumstances.equals(now) && (retry == null || !retry.hasPassed());
    }
}
