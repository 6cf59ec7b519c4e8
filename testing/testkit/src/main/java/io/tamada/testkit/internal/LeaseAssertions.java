package io.tamada.testkit.internal;

import io.tamada.ha.time.Deadline;
import org.junit.jupiter.api.Assumptions;

/// Assertions about a real lease, on a host that may stall for longer than the lease lasts.
public final class LeaseAssertions {

    private LeaseAssertions() {}

    /// Checks results that are guaranteed only until a lease expires.
    ///
    /// A violation before the expiry fails the test. After it the DCS was free to end the lease, so
    /// the results prove nothing: the test is aborted, and reported as skipped with that reason.
    ///
    /// @param expiry the lease's ttl, counted from before the last granted request was sent
    /// @param assertions about results that have already been received; they make no calls
    public static void assertBeforeExpiry(Deadline expiry, Runnable assertions) {
        boolean expired = expiry.hasPassed();
        try {
            assertions.run();
        } catch (AssertionError e) {
            Assumptions.assumeFalse(expired, "the host stalled until the lease had expired");
            throw e;
        }
    }
}
