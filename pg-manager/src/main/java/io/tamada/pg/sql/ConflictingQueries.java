package io.tamada.pg.sql;

/// Finds and ends the queries for which a standby's replay waits. PostgreSQL shows a wait for a
/// lock or a buffer since version 10, and one for a snapshot since version 13.
public final class ConflictingQueries {
    public static final String EXIST =
            """
            EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
              AND (wait_event ~ '^RecoveryConflict' OR wait_event_type IN ('Lock', 'BufferPin', 'Buffer')))\
            """;

    /// Ends all open transactions if there is a conflict, because PostgreSQL does not show which of
    /// them cause it.
    public static final String END =
            """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND xact_start IS NOT NULL AND pid <> pg_backend_pid() AND
            """
                    + EXIST;

    private ConflictingQueries() {}
}
