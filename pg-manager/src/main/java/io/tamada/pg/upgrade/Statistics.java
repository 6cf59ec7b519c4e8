package io.tamada.pg.upgrade;

import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Rebuilds the planner statistics that `pg_upgrade` has not carried over.
record Statistics(ServerSettings settings, Logins logins) {

    /// Neither `vacuumdb --all` nor autovacuum visits partitioned or foreign tables.
    private static final String UNANALYZED =
            "SELECT c.oid::regclass FROM pg_class c WHERE relpersistence <> 't' AND (NOT EXISTS (SELECT FROM pg_statistic WHERE starelid = c.oid) OR EXISTS (SELECT FROM pg_statistic_ext WHERE stxrelid = c.oid)) AND ";

    /// Returns what is left for the operator; empty for nothing.
    String rebuild(int version) throws IOException, SQLException, InterruptedException {
        Sql.Target local = logins.local().withTimeout(Queries.TIMEOUT);
        vacuumdb(
                "--maintenance-db=",
                local.database(),
                version >= 18
                        ? List.of("--all", "--analyze-in-stages", "--missing-stats-only")
                        : List.of("--all", "--analyze-in-stages"));
        for (Map.Entry<String, List<String>> table :
                Queries.inEachDatabase(local, UNANALYZED + "relkind = 'p' AND NOT relispartition")
                        .entrySet()) {
            for (String database : table.getValue()) {
                vacuumdb(
                        "--dbname=",
                        database,
                        List.of("--analyze-only", "--table=" + table.getKey()));
            }
        }
        List<String> advice = new ArrayList<>();
        Queries.inEachDatabase(
                        local,
                        "SELECT quote_ident(name) FROM pg_available_extensions WHERE installed_version <> default_version")
                .forEach((name, databases) ->
                        advice.add(
                                "run ALTER EXTENSION "
                                        + name
                                        + " UPDATE in "
                                        + String.join(", ", databases)));
        // Foreign tables are left to the operator, because analyzing them reads from other servers.
        Queries.inEachDatabase(local, "SELECT 1 WHERE EXISTS (" + UNANALYZED + "relkind = 'f')")
                .forEach((_, databases) ->
                        advice.add(
                                "run ANALYZE on the foreign tables in "
                                        + String.join(", ", databases)));
        return String.join("; ", advice);
    }

    private void vacuumdb(String option, String database, List<String> arguments)
            throws IOException, InterruptedException {
        Sql.Target local = logins.local();
        try (ToolLogin login = logins.forTool(local.address(), local.role(), database)) {
            Installation.run(
                    LocalUpgrade.programs(settings)
                            .command("vacuumdb", "--no-password", option + login.conninfo())
                            .plus(arguments)
                            .with(login.environment())
                            .with(
                                    "PGOPTIONS",
                                    login.environment().get("PGOPTIONS")
                                            + " -c synchronous_commit=local"));
        }
    }
}
