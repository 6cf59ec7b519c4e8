package io.tamada.pg.hba;

/// Whether a field of `pg_hba.conf` matches a connection.
enum Match {
    NO,
    MAYBE,
    YES;

    static Match of(boolean matches) {
        return matches ? YES : NO;
    }

    Match and(Match other) {
        return compareTo(other) < 0 ? this : other;
    }

    Match or(Match other) {
        return compareTo(other) > 0 ? this : other;
    }
}
