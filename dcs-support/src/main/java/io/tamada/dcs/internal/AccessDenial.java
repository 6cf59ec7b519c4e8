package io.tamada.dcs.internal;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Distinguishes a DCS that denies access from one that is unreachable. A backend records the
/// outcome of each read here, and includes the result in its `problems()`. Thread-safe.
public final class AccessDenial {

    /// The DCS is reachable, but rejects the password, token or role of this member; the message
    /// has its answer. Correct the DCS section or the permissions in the DCS, and reload the agent.
    /// Until then the member acts as if the DCS were unreachable.
    public static final AlarmCode CODE =
            AlarmCode.critical("dcs_access_denied", "DCS denies access");

    private volatile @Nullable String error;

    /// Starts without a denial.
    public AccessDenial() {}

    /// @param denial the error with which the DCS rejected the read; null for any other outcome
    public void record(@Nullable String denial) {
        error = denial;
    }

    /// Returns the problem if the last read was rejected.
    public List<Finding> problems() {
        String last = error;
        return last == null
                ? List.of()
                : List.of(
                        CODE.finding(
                                "access to the DCS is denied: " + last,
                                "check the credentials in the DCS section, and their permissions"));
    }
}
