package io.tamada.ha.model;

/// The name of a member. It is unique in the cluster and is the `application_name` for streaming
/// replication.
///
/// @param value the configured name; must not be blank or [#RESERVED]
public record MemberName(String value) implements Comparable<MemberName> {

    /// The placeholder in `synchronous_standby_names` when strict synchronous mode has no standby.
    public static final String RESERVED = "__patroni_strict_sync_replica_placeholder__";

    public MemberName {
        if (value.isBlank()) {
            throw new IllegalArgumentException("name: a member's name must not be blank");
        }
        if (value.equals(RESERVED)) {
            throw new IllegalArgumentException(
                    "name: '" + RESERVED + "' is reserved for strict synchronous mode");
        }
    }

    public static MemberName of(String value) {
        return new MemberName(value);
    }

    /// Compares names case-insensitively, as PostgreSQL does for synchronous replication.
    public boolean sameStandby(MemberName other) {
        return value.equalsIgnoreCase(other.value);
    }

    @Override
    public int compareTo(MemberName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
