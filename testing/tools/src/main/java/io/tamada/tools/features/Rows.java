package io.tamada.tools.features;

import static io.tamada.tools.features.Clock.time;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.SwitchoverRequest;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.RestApi;
import io.tamada.tools.Backend;
import io.tamada.tools.StepFailed;
import io.tamada.tools.features.Row.Section;
import io.tamada.tools.features.Stage.Absence;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Everything that is measured, in the order of the table.
final class Rows {

    static final String TAMADA = "tamada";
    static final String PATRONI = "patroni";

    private static final Duration BRIEFLY = Duration.ofSeconds(1);

    /// Long enough for the JIT compiler, and to resolve a few percent.
    private static final Duration THOROUGHLY = Duration.ofSeconds(8);

    private static final String TAG = "noloadbalance";
    private static final Map<String, Object> TAGGED = Map.of(TAG, true);
    private static final Map<String, @Nullable Object> UNTAGGED =
            Collections.singletonMap(TAG, null);

    private interface Use {
        double of(Stage stage) throws Exception;
    }

    private interface DriverUse {
        double of(Stage stage, String driver) throws Exception;
    }

    private Rows() {}

    static List<Section> all() {
        return List.of(
                new Section(
                        "`tamadactl` / `patronictl`",
                        BRIEFLY.multipliedBy(3),
                        _ -> true,
                        commands()),
                new Section("REST API / Patroni's", BRIEFLY, _ -> true, requests()),
                new Section("`ClusterClient`", BRIEFLY, _ -> true, calls()),
                new Section(
                        "`jdbc:tamada:` / pgjdbc",
                        THOROUGHLY,
                        column -> column.backend() == Backend.ETCD,
                        driver()),
                new Section(
                        "Commits, synchronous / asynchronous",
                        BRIEFLY,
                        Column.named("etcd")::equals,
                        commits()),
                new Section(
                        "One member / Patroni", BRIEFLY, column -> !column.isLarge(), starts()));
    }

    private static List<Row> commands() {
        return List.of(
                both("`--help`", ctl("--help")).within(1),
                both("`list`", ctl("list")).within(1),
                both("`list`, CPU time", s -> Clock.cpu(() -> s.ctl("list"))),
                both("`topology`", ctl("topology")).within(1),
                both("`history`", ctl("history")).within(1),
                both("`show-config`", ctl("show-config")).within(1),
                both("`dsn`", ctl("dsn")).within(1),
                both("`version`", s -> time(() -> s.ctl("version", s.scope()))).within(1),
                both("`query`", ctl("query", "--command", Stage.SELECT)).within(1),
                own("`why`", ctl("why")),
                own("`clusters`", ctl("clusters")),
                own("`edit-config --check`", ctl("edit-config", "--check", "--pg", "work_mem=1MB")),
                both(
                                "`edit-config`, until all servers use the value",
                                s ->
                                        s.edit((name, value) ->
                                                s.ctl(
                                                        "edit-config",
                                                        "--force",
                                                        "--pg",
                                                        name + "=" + value)))
                        .within(1),
                both(
                                "`pause --wait`",
                                s ->
                                        undone(
                                                () -> s.ctl("pause", "--wait"),
                                                () -> s.ctl("resume", "--wait")))
                        .within(0.5),
                own(
                        "`reload`, until all have applied it",
                        s -> time(() -> s.ctl("reload", s.scope(), "--force"))),
                both(
                        "`restart` of a standby",
                        s ->
                                s.disturb((_, standby) ->
                                        s.ctl("restart", s.scope(), standby.name(), "--force"))),
                own(
                        "`restart --rolling`",
                        s ->
                                s.disturb((_, _) ->
                                        s.ctl(
                                                "restart",
                                                s.scope(),
                                                "--rolling",
                                                "--all",
                                                "--force"))),
                both(
                                "`reinit --wait`",
                                s ->
                                        s.disturb((_, standby) ->
                                                s.ctl(
                                                        "reinit",
                                                        s.scope(),
                                                        standby.name(),
                                                        "--force",
                                                        "--wait")))
                        .within(0.5),
                both(
                                "`switchover`",
                                s ->
                                        s.promote((_, standby) ->
                                                s.ctl(
                                                        "switchover",
                                                        "--force",
                                                        "--candidate",
                                                        standby.name())))
                        .within(0.5),
                own("`tag`", s -> tagByCommand(s).leaving()),
                own("`drain` of a standby", s -> drainByCommand(s).leaving()),
                own("`undrain`", s -> drainByCommand(s).returning()),
                own("`doctor`", s -> time(s::doctor)));
    }

    private static List<Row> requests() {
        return List.of(
                both("`GET /primary`", get("/primary")),
                both("`GET /cluster`", get("/cluster")),
                both("`GET /metrics`", get("/metrics")),
                own("`GET /verdict`", get("/verdict")),
                own("`GET /journal`", get("/journal")),
                both(
                        "`PATCH /config`, until all servers use the value",
                        s -> {
                            RestApi leader = s.leader().rest();
                            return s.edit(
                                    (name, value) -> leader.configure(parameter(name, value)));
                        }),
                both(
                        "`POST /failover`",
                        s ->
                                s.promote((leader, standby) ->
                                        post(
                                                leader,
                                                "/failover",
                                                Map.of("candidate", standby.name())))),
                own("`PATCH /members/{name}/tags`", s -> tagByRequest(s).leaving()),
                own("`POST /members/{name}/drain` of a standby", s -> drainByRequest(s).leaving()),
                own("`POST /members/{name}/undrain`", s -> drainByRequest(s).returning()));
    }

    private static List<Row> calls() {
        return List.of(
                own(
                        "`open()` and `state()`",
                        s ->
                                time(() -> {
                                    try (ClusterClient client = s.openClient()) {
                                        client.state();
                                    }
                                })),
                own("`state()`", call(ClusterClient::state)),
                own("`health()`", call(ClusterClient::health)),
                own("`ClientBuilder.clusters()`", s -> time(() -> s.clients().clusters())),
                own(
                        "`editConfig()`, until all servers use the value",
                        s ->
                                s.edit((name, value) ->
                                        done(s.client().editConfig(parameter(name, value))))),
                own(
                        "`pause()`",
                        s ->
                                undone(
                                        () -> done(s.client().pause()),
                                        () -> done(s.client().resume()))),
                own(
                        "`reinitialize()`",
                        s ->
                                s.disturb((_, standby) ->
                                        done(s.client().reinitialize(standby.name(), true)))),
                own(
                        "`switchover()`",
                        s ->
                                s.promote((_, standby) ->
                                        done(
                                                s.client()
                                                        .switchover(
                                                                SwitchoverRequest.to(
                                                                        standby.name()))))),
                own("`tag()`", s -> tagByCall(s).leaving()),
                own("`drain()` of a standby", s -> drainByCall(s).leaving()),
                own("`undrain()`", s -> drainByCall(s).returning()));
    }

    private static List<Row> driver() {
        return List.of(
                drivers(
                                "Opening a connection",
                                (s, driver) -> {
                                    String url = s.url(driver);
                                    return time(() -> DriverManager.getConnection(url).close());
                                })
                        .within(1.15),
                drivers("Reading a result", (s, driver) -> read(s.connection(driver)))
                        .within(1.03));
    }

    private static List<Row> commits() {
        return List.of(
                new Row(
                        "Latency of one client",
                        "ms",
                        Double.NaN,
                        on(TAMADA, s -> 1000 / s.commits(1, true)),
                        on(TAMADA, s -> 1000 / s.commits(1, false))),
                new Row(
                        "Throughput of 16 clients",
                        "/s",
                        Double.NaN,
                        on(TAMADA, s -> s.commits(16, true)),
                        on(TAMADA, s -> s.commits(16, false))));
    }

    private static List<Row> starts() {
        return List.of(
                new Row(
                        "First start to first write: package",
                        "ms",
                        1,
                        Starts.first(TAMADA),
                        Starts.first(PATRONI)),
                new Row(
                        "First start to first write: image",
                        "ms",
                        Double.NaN,
                        Starts.first("image"),
                        null),
                new Row(
                        "First start to first write: agent jar",
                        "ms",
                        Double.NaN,
                        Starts.first("jar"),
                        null),
                new Row(
                        "First start to first write: `TamadaNode`",
                        "ms",
                        Double.NaN,
                        Starts.embedded(),
                        null),
                new Row(
                        "Memory: package",
                        "MiB",
                        Double.NaN,
                        Starts.memory(TAMADA),
                        Starts.memory(PATRONI)),
                new Row("Memory: image", "MiB", Double.NaN, Starts.memory("image"), null),
                new Row("Memory: agent jar", "MiB", Double.NaN, Starts.memory("jar"), null));
    }

    private static Row both(String name, Use use) {
        return new Row(name, "ms", Double.NaN, on(TAMADA, use), on(PATRONI, use));
    }

    private static Row own(String name, Use use) {
        return new Row(name, "ms", Double.NaN, on(TAMADA, use), null);
    }

    private static Row drivers(String name, DriverUse use) {
        return new Row(
                name,
                "ms",
                Double.NaN,
                on(TAMADA, s -> use.of(s, "tamada")),
                on(TAMADA, s -> use.of(s, "postgresql")));
    }

    private static Row.Probe on(String installation, Use use) {
        return site -> use.of(site.stage(installation));
    }

    private static Use ctl(String... arguments) {
        return s -> time(() -> s.ctl(arguments));
    }

    private static Use get(String path) {
        return s -> {
            RestApi leader = s.leader().rest();
            return time(() -> leader.read(path));
        };
    }

    private static Use call(Consumer<ClusterClient> method) {
        return s -> {
            ClusterClient client = s.client();
            return time(() -> method.accept(client));
        };
    }

    /// Returns the time of the first action only.
    private static double undone(Clock.Action action, Clock.Action undo) throws Exception {
        double millis = time(action);
        undo.run();
        return millis;
    }

    private static Absence tagByCommand(Stage s) throws Exception {
        return s.exclude(
                (_, standby) -> s.ctl("tag", s.scope(), standby.name(), TAG + "=true", "--force"),
                (_, standby) -> s.ctl("tag", s.scope(), standby.name(), "--unset", TAG, "--force"));
    }

    private static Absence tagByRequest(Stage s) throws Exception {
        return s.exclude(
                (leader, standby) -> leader.rest().tag(standby.name(), TAGGED),
                (leader, standby) -> leader.rest().tag(standby.name(), UNTAGGED));
    }

    private static Absence tagByCall(Stage s) throws Exception {
        ClusterClient client = s.client();
        return s.exclude(
                (_, standby) -> done(client.tag(standby.name(), TAGGED)),
                (_, standby) -> done(client.tag(standby.name(), UNTAGGED)));
    }

    private static Absence drainByCommand(Stage s) throws Exception {
        return s.exclude(
                (_, standby) -> s.ctl("drain", s.scope(), standby.name(), "--force"),
                (_, standby) -> s.ctl("undrain", s.scope(), standby.name(), "--force"));
    }

    private static Absence drainByRequest(Stage s) throws Exception {
        return s.exclude(
                (leader, standby) ->
                        post(leader, "/members/" + standby.name() + "/drain", Map.of()),
                (leader, standby) ->
                        post(leader, "/members/" + standby.name() + "/undrain", Map.of()));
    }

    private static Absence drainByCall(Stage s) throws Exception {
        ClusterClient client = s.client();
        return s.exclude(
                (_, standby) -> done(client.drain(standby.name())),
                (_, standby) -> done(client.undrain(standby.name(), Cluster.TIMEOUT)));
    }

    private static double read(Connection connection) throws Exception {
        return time(() -> {
            try (PreparedStatement statement = connection.prepareStatement(Stage.SELECT);
                    ResultSet rows = statement.executeQuery()) {
                int columns = rows.getMetaData().getColumnCount();
                while (rows.next()) {
                    for (int column = 1; column <= columns; column++) {
                        if (rows.getInt(column) == 0) {
                            throw new StepFailed("the table has no such value");
                        }
                    }
                }
            }
        });
    }

    private static Map<String, Object> parameter(String name, String value) {
        return Map.of("postgresql", Map.of("parameters", Map.of(name, value)));
    }

    private static void post(Member member, String path, Map<String, Object> body)
            throws IOException {
        HttpResponse<String> response = member.rest().post(path, body);
        if (response.statusCode() != 200) {
            throw new StepFailed(response + ": " + response.body());
        }
    }

    private static void done(OperationResult result) {
        if (!result.isSuccess()) {
            throw new StepFailed(result.message());
        }
    }
}
