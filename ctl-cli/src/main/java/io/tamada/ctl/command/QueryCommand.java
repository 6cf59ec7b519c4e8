package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Outcome;
import io.tamada.client.ServerAddress;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.HostEnvironment;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.Table;
import io.tamada.ctl.sql.SqlClient;
import io.tamada.ctl.sql.SqlValues;
import io.tamada.io.libpq.LibpqEnvironment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "query",
        description = "Runs SQL on a member's PostgreSQL.",
        footer = {
            "  tamadactl query batman -U postgres -d postgres -c 'select pg_is_in_recovery()'",
            "  tamadactl query batman -m pg1 --password -U app -f report.sql --format json"
        })
final class QueryCommand extends OneMemberCommand {

    @Option(
            names = {"-d", "--dbname"},
            paramLabel = "DB",
            description = "Database name.")
    private @Nullable String database;

    @Option(
            names = {"-U", "--username"},
            paramLabel = "USER",
            description = "Database user.")
    private @Nullable String user;

    @Option(
            names = "--password",
            description = "Prompt for the password. Default: PGPASSWORD or the password file.")
    private boolean password;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "tsv",
            description = "Output format: pretty, tsv, json, yaml; default tsv.")
    private String format = "tsv";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the SQL from a file; - for standard input.")
    private @Nullable String file;

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "SQL to run.")
    private @Nullable String command;

    @Option(
            names = "--delimiter",
            paramLabel = "D",
            defaultValue = "\t",
            description = "Column delimiter for the tsv format.")
    private String delimiter = "\t";

    @Mixin private WatchOptions watch = new WatchOptions();

    /// The last state that was read from the DCS; null before the first run.
    private @Nullable List<ClusterSnapshot> lastRead;

    @Override
    protected Outcome execute() {
        checkRoleOrMember();
        if (file != null && command != null) {
            throw new CtlError("--file and --command are mutually exclusive options");
        }
        if (file == null && command == null) {
            throw new CtlError("You need to specify either --command or --file");
        }
        if (!List.of("pretty", "tsv", "json", "yaml", "yml").contains(format)) {
            ctl.failIfStrict(
                    "Unknown format '%s'; use pretty, tsv, json or yaml".formatted(format));
        }
        String sql = command != null ? command : read(String.valueOf(file));
        String secret = password ? ctl.dialogue().askHidden("Password") : null;
        SqlClient.warmUp();
        ClusterClient target = ctl.observe(cluster, group);
        Outcome[] worst = {Outcome.DONE};
        watch.repeat(ctl, () -> worst[0] = worst[0].worse(runOnce(target, sql, secret)));
        return worst[0];
    }

    /// Reads the cluster. While the DCS is unreachable, a repeated query uses the last known
    /// members.
    private List<ClusterSnapshot> snapshots(ClusterClient target) {
        try {
            lastRead = target.snapshots();
        } catch (ClientException.Unavailable e) {
            if (lastRead == null) {
                throw e;
            }
            console().printError("Warning: " + CtlError.text(e) + "; using the last known members");
        }
        if (ctl.exitsStrictly() && lastRead.stream().noneMatch(ClusterSnapshot::exists)) {
            target.requireCluster();
        }
        return lastRead;
    }

    private Outcome runOnce(ClusterClient target, String sql, @Nullable String secret) {
        ServerAddress address = address(snapshots(target));
        SqlClient client =
                new SqlClient(
                        given(database, "PGDATABASE"),
                        given(user, "PGUSER"),
                        given(secret, "PGPASSWORD"),
                        new LibpqEnvironment(ctl.host().environment()));
        SqlClient.Result result =
                address == null
                        ? new SqlClient.Result.NoConnection()
                        : client.run(address, sql, recoveryWanted());
        return switch (result) {
            case SqlClient.Result.Rows(Table table) -> {
                console().print(rendered(table));
                yield Outcome.DONE;
            }
            case SqlClient.Result.Failed(String code) ->
                    // A statement whose connection was lost may have been committed.
                    failed("ERROR, SQLSTATE: " + code)
                            .worse(code.startsWith("08") ? Outcome.UNKNOWN : Outcome.REFUSED);
            case SqlClient.Result.NotSent(String problem) -> failed("ERROR, SQLSTATE: " + problem);
            case SqlClient.Result.NoConnection _ -> failed(noConnection());
        };
    }

    /// The option, otherwise the libpq environment variable, which the JDBC driver does not read.
    private @Nullable String given(@Nullable String option, String variable) {
        return option != null
                ? option
                : HostEnvironment.variable(ctl.host().environment(), variable);
    }

    /// Whether the server must be in recovery; null if it does not matter.
    private @Nullable Boolean recoveryWanted() {
        return switch (role) {
            case null -> null;
            case LEADER, ANY -> null;
            case PRIMARY -> false;
            case STANDBY_LEADER, REPLICA, STANDBY -> true;
        };
    }

    /// Prints an error. `patronictl` prints it as a row without column names, which is an empty
    /// object in JSON and YAML.
    private Outcome failed(String text) {
        List<Object> row = List.of(ctl.nowInSeconds(), text);
        if (!ctl.asPatronictl() || format.equals("tsv")) {
            console().line(row.getFirst() + delimiter + text);
        } else if (format.equals("pretty")) {
            console().print(rendered(Table.of(List.of("Field 1", "Field 2"), List.of(row))));
        } else {
            console().printError(text);
            console().print(format.equals("json") ? "[{}]\n" : "- {}\n\n");
        }
        return Outcome.REFUSED;
    }

    private String noConnection() {
        if (member != null) {
            return "No connection to member " + member + " is available";
        }
        return role == null
                ? "No connection is available"
                : "No connection to role '" + role + "' is available";
    }

    private String rendered(Table table) {
        if (table.columns().isEmpty()) {
            return "";
        }
        return switch (format) {
            case "pretty" -> OutputFormat.PRETTY.render(table.mapped(SqlValues::text), "", false);
            case "tsv" -> OutputFormat.separated(table, delimiter, SqlValues::text);
            case "json" -> OutputFormat.JSON.render(table, "", false);
            case "yaml", "yml" -> OutputFormat.YAML.render(table, "", false);
            default -> "";
        };
    }
}
