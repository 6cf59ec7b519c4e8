package io.tamada.pg.sql;

/// Detects that a standby's replay waits for a query. PostgreSQL shows a wait for a lock or a
/// buffer since version 10, and one for a snapshot since version 13.
public final class ConflictingQueries {
    public static final String EXIST =
            """
            EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
              AND (wait_event ~ '^RecoveryConflict' OR wait_event_type IN ('Lock', 'BufferPin', 'Buffer')))\
            """;

    private ConflictingQueries() {}
}
