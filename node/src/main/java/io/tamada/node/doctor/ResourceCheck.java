package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.ServerAddress;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Checks the free disk space, including space for a clone of the leader, and the process limits,
/// which PostgreSQL inherits.
final class ResourceCheck implements Check {

    private static final long MEGABYTE = 1 << 20;
    private static final long WAL_RESERVE = 256 * MEGABYTE;
    private static final long FILES_MIN = 4096;
    private static final long OTHER_PROCESSES = 100;

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        checkDiskSpace(context, found);
        Map<String, Long> limits = context.machine().hardLimits();
        Long files = limits.get("Max open files");
        if (files != null && files < FILES_MIN) {
            found.add(
                    Topic.LIMITS.warning(
                            "this process is limited to " + files + " open files",
                            "PostgreSQL inherits the limit, and fails when a session needs more files",
                            "increase the limit to at least 65536 with LimitNOFILE in the service, or ulimit -n"));
        }
        Long processes = limits.get("Max processes");
        long connections =
                Values.integer(context.dynamic().at("postgresql", "parameters", "max_connections"))
                        .orElse(100);
        if (processes != null && processes < connections + OTHER_PROCESSES) {
            found.add(
                    Topic.LIMITS.warning(
                            "this user is limited to "
                                    + processes
                                    + " processes, with max_connections = "
                                    + connections,
                            "each PostgreSQL session is a process; at the limit, clients are rejected and the agent cannot run commands",
                            "increase the limit with LimitNPROC in the service, or ulimit -u"));
        }
        return found;
    }

    private static void checkDiskSpace(DiagnosticContext context, List<Finding> found) {
        OptionalLong usable = context.machine().usableBytes(context.dataDir());
        if (usable.isEmpty()) {
            return;
        }
        long free = usable.getAsLong();
        Long clone = context.hasData() ? null : leaderBytes(context);
        long needed = clone == null ? WAL_RESERVE : clone + clone / 10 + WAL_RESERVE;
        if (free < needed) {
            found.add(
                    Topic.DISK.problem(
                            context.nameAndLocation("postgresql", "data_dir")
                                    + ": "
                                    + free / MEGABYTE
                                    + " MB are free on the file system of "
                                    + context.dataDir()
                                    + ", but "
                                    + needed / MEGABYTE
                                    + " MB are needed"
                                    + (clone == null ? "" : " to clone the leader"),
                            "PostgreSQL stops when it cannot write WAL, and a clone fails when the disk is full",
                            "free or add disk space, or move the data directory"));
        }
    }

    /// Returns the size of a clone of the leader, or null if it cannot be determined.
    private static @Nullable Long leaderBytes(DiagnosticContext context) {
        var view = context.view();
        ServerAddress server = view == null ? null : DiagnosticContext.address(view.leaderMember());
        ServerSettings settings = context.settings();
        if (server == null || settings == null) {
            return null;
        }
        try (Connection connection = new LoginRehearsal(settings).connectAsSuperuser(server);
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "SELECT sum(pg_tablespace_size(oid)) FROM pg_tablespace")) {
            return row.next() ? Long.valueOf(row.getLong(1)) : null;
        } catch (SQLException e) {
            // ServerCheck reports an unreachable leader.
            return null;
        }
    }
}
