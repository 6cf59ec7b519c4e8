package io.tamada.pg.action;

import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the effects that drop slots, and that terminate sessions and processes.
public final class Effects {

    /// A session with the local server.
    @FunctionalInterface
    public interface Session {
        /// Returns the first value of a query's result.
        @Nullable String one(String query) throws SQLException;
    }

    private Effects() {}

    /// @param condition selects rows of `pg_replication_slots`
    public static Effect<SQLException> dropSlots(Session session, String condition) {
        return callForEachRow(
                session,
                "pg_drop_replication_slot(it) IS NOT NULL",
                "SELECT slot_name FROM pg_replication_slots WHERE " + condition);
    }

    /// @param pids a query for the PIDs of sessions or WAL senders
    public static Effect<SQLException> terminate(Session session, String pids) {
        return callForEachRow(session, "pg_terminate_backend(it)", pids);
    }

    /// @param pids a query for the PIDs of sessions
    public static Effect<SQLException> cancel(Session session, String pids) {
        return callForEachRow(session, "pg_cancel_backend(it)", pids);
    }

    /// Calls a function on each row of a query. The call is not part of the query's `WHERE` clause,
    /// because the planner could evaluate it before the other conditions.
    private static Effect<SQLException> callForEachRow(Session session, String call, String query) {
        return () -> {
            String affected =
                    session.one(
                            "SELECT string_agg(it::text, ',') FILTER (WHERE %s) FROM (%s) AS chosen (it)"
                                    .formatted(call, query));
            return affected == null ? List.of() : List.of(affected.split(",", -1));
        };
    }

    /// Sends `SIGTERM` to processes of the server.
    public static Effect<RuntimeException> terminate(Collection<OsProcess> processes) {
        return () -> {
            List<String> affected = new ArrayList<>();
            for (OsProcess process : processes) {
                if (process.signal(Signal.TERM)) {
                    affected.add(Long.toString(process.pid()));
                }
            }
            return affected;
        };
    }

    /// Kills commands with their descendants.
    public static Effect<RuntimeException> killTrees(Collection<OsProcess> commands) {
        return () -> {
            List<String> affected = new ArrayList<>();
            for (OsProcess command : commands) {
                ProcessHandle.of(command.pid())
                        .ifPresent(root -> {
                            CommandRunner.killTree(root);
                            affected.add(Long.toString(root.pid()));
                        });
            }
            return affected;
        };
    }
}
