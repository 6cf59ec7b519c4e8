package io.tamada.ha.model.internal;

import java.util.Locale;

/// A PostgreSQL parameter that has the same value on all members. It is set only in the dynamic
/// configuration. Defaults and minimums are those of Patroni.
public enum SharedParameter {
    WAL_LEVEL("replica", 0),
    HOT_STANDBY("on", 0),
    MAX_CONNECTIONS("100", 25),
    MAX_WAL_SENDERS("10", 3),
    MAX_PREPARED_TRANSACTIONS("0", 0),
    MAX_LOCKS_PER_TRANSACTION("64", 32),
    TRACK_COMMIT_TIMESTAMP("off", 0),
    MAX_REPLICATION_SLOTS("10", 4),
    MAX_WORKER_PROCESSES("8", 2),
    WAL_LOG_HINTS("on", 0),
    /// Up to PostgreSQL 12.
    WAL_KEEP_SEGMENTS("8", 1),
    /// PostgreSQL 13 and later.
    WAL_KEEP_SIZE("128MB", 16);

    private final String defaultValue;
    private final int minimum;

    SharedParameter(String defaultValue, int minimum) {
        this.defaultValue = defaultValue;
        this.minimum = minimum;
    }

    /// The name in `postgresql.conf`.
    public String parameter() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The value that applies when the dynamic configuration has none.
    public String defaultValue() {
        return defaultValue;
    }

    /// The lowest accepted value of a numeric parameter; in megabytes for a size.
    public int minimum() {
        return minimum;
    }

    /// Whether a standby stops replaying WAL when its value is lower than the primary's.
    public boolean standbyNeedsPrimaryValue() {
        return switch (this) {
            case MAX_CONNECTIONS,
                    MAX_WAL_SENDERS,
                    MAX_PREPARED_TRANSACTIONS,
                    MAX_LOCKS_PER_TRANSACTION,
                    MAX_WORKER_PROCESSES ->
                    true;
            case WAL_LEVEL,
                    HOT_STANDBY,
                    TRACK_COMMIT_TIMESTAMP,
                    MAX_REPLICATION_SLOTS,
                    WAL_LOG_HINTS,
                    WAL_KEEP_SEGMENTS,
                    WAL_KEEP_SIZE ->
                    false;
        };
    }
}
