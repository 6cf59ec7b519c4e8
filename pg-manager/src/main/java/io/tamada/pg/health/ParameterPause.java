package io.tamada.pg.health;

import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.internal.ControlledParameter;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.util.stream.Collectors;

/// Detects that replay is paused because a parameter is lower than on the primary, as in PostgreSQL
/// 14 and later. The server writes the primary's value to the control file before it pauses.
record ParameterPause(ControlFile control, PersistentSession sql) {

    /// Whether a parameter is lower than on the primary. Returns false if that cannot be determined
    /// before the deadline.
    boolean isInEffect(Deadline by) throws InterruptedException {
        try {
            ControlFile.ControlFileContent read = control.readAll(by.remaining());
            return read != null && "t".equals(sql.one(by.remaining(), anyIsLower(read)));
        } catch (IOException | SQLException _) {
            return false;
        }
    }

    private static String anyIsLower(ControlFile.ControlFileContent read) {
        return ControlledParameter.IN_CONTROL_FILE.entrySet().stream()
                .map(limit ->
                        "current_setting(%s)::int < %s::int"
                                .formatted(
                                        Sql.literal(limit.getValue().parameter),
                                        Sql.literal(
                                                read.values().getOrDefault(limit.getKey(), "0"))))
                .collect(Collectors.joining(" OR ", "SELECT ", ""));
    }
}
