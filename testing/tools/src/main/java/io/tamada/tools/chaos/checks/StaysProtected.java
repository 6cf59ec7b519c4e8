package io.tamada.tools.chaos.checks;

import io.tamada.harness.Sql;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Machine;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/// A server that has refused a revoked user never admits it again, and TLS and archiving stay on.
@NullMarked
public final class StaysProtected implements Check {

    private static final Duration INTERVAL = Duration.ofMillis(300);
    private static final String REJECTED_BY_RULE = "28000";
    private static final String SETTINGS =
            "SELECT concat_ws(' ', current_setting('ssl'), current_setting('archive_mode'), current_setting('archive_command'))";

    private final Arena arena;
    private final Map<String, Long> found = new ConcurrentHashMap<>();

    public StaysProtected(Arena arena) {
        this.arena = arena;
        for (Machine machine : arena.machines()) {
            Set<String> refused = new HashSet<>();
            arena.watch(INTERVAL, () -> tryLogins(machine, refused));
            arena.watch(INTERVAL, () -> watchSettings(machine));
        }
    }

    /// Whether an access rule rejects the user; false if it logs in.
    ///
    /// @throws SQLException if the server does not get that far
    public static boolean refuses(Arena arena, Machine machine, String user) throws SQLException {
        try {
            arena.clients().connect(machine, user).close();
            return false;
        } catch (SQLException e) {
            if (REJECTED_BY_RULE.equals(e.getSQLState())) {
                return true;
            }
            throw e;
        }
    }

    private void tryLogins(Machine machine, Set<String> refused) throws SQLException {
        for (String user : arena.revoked()) {
            if (refuses(arena, machine, user)) {
                refused.add(user);
            } else if (refused.contains(user)) {
                found.putIfAbsent(
                        "the revoked user " + user + " logged in to " + machine, System.nanoTime());
            }
        }
    }

    /// Ends with the connection.
    private void watchSettings(Machine machine) throws SQLException, InterruptedException {
        try (Connection connection = machine.member().connect("postgres")) {
            while (true) {
                String settings = Sql.query(connection, SETTINGS);
                if (!settings.equals("on on " + arena.repository().archiveCommand())) {
                    found.putIfAbsent(
                            "ssl, archive_mode and archive_command of "
                                    + machine
                                    + " were "
                                    + settings,
                            System.nanoTime());
                }
                Thread.sleep(INTERVAL);
            }
        }
    }

    @Override
    public boolean needsHealedCluster() {
        return false;
    }

    @Override
    public void after(Round round) {
        found.forEach((what, nanos) -> round.violated(what + " at " + Wait.timeOfDay(nanos)));
    }
}
