package io.tamada.ha.limits;

/// The major versions of PostgreSQL that this release knows.
public final class PostgresVersions {
    public static final int NEWEST = 19;

    /// From this version on, a value of `max_locks_per_transaction` holds half as many locks.
    public static final int HALVED_LOCKS = 19;

    private PostgresVersions() {}

    /// Whether an upgrade must double `max_locks_per_transaction` to keep its capacity.
    public static boolean halvesLocks(int from, int to) {
        return from < HALVED_LOCKS && to >= HALVED_LOCKS;
    }
}
