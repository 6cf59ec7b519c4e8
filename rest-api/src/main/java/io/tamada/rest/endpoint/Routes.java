package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.rest.HostProgram;
import io.tamada.rest.auth.Authorization.AccessLevel;
import io.tamada.rest.auth.OwnHost;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Maps requests to endpoints. A path without a route may still name a health check.
public final class Routes implements AutoCloseable {

    /// The access level and handler of a method and path.
    ///
    /// @param forOperators the handler for callers who may also change the configuration
    public record Route(AccessLevel accessLevel, Endpoint endpoint, Endpoint forOperators) {

        public Route(AccessLevel guard, Endpoint endpoint) {
            this(guard, endpoint, endpoint);
        }

        /// Returns the access level for a request. Reading recorded observations needs the same
        /// access as a change, because they contain earlier configurations, which may have secrets
        /// that were removed since.
        public AccessLevel accessLevelFor(Request request) {
            return accessLevel == AccessLevel.READS_DETAILS
                            && request.hasFlag(ReadEndpoints.OBSERVATIONS)
                    ? AccessLevel.CHANGES_STATE
                    : accessLevel;
        }
    }

    /// A route with its documentation.
    public record Described(
            String method, String path, AccessLevel guard, OpenApiOperation operation) {}

    /// The result of routing a request.
    public sealed interface Match {
        record Found(Route route) implements Match {}

        record Health(HealthCheck check) implements Match {}

        /// @param allowed the supported methods, formatted for the `Allow` header
        record WrongMethod(String allowed) implements Match {}

        record Nothing() implements Match {}
    }

    private static final String DCS_UNREACHABLE =
            "The DCS is unreachable. The body says whether the change may have been applied.";

    private final ReadEndpoints reads;
    private final Endpoint journal;
    private final Endpoint configCheck;
    private final Trend trend;
    private final AbsentMembers absent;
    private final AsyncOperations operations;
    private final PlanEndpoint plans;
    private final RouteTable table = new RouteTable();
    private final List<Described> described = new ArrayList<>();

    public Routes(HaNode node, HostProgram program) {
        absent = new AbsentMembers(node);
        reads = new ReadEndpoints(node, program, absent);
        journal = new LimitedEndpoint(1, reads::journal);
        trend = new Trend(node);
        operations = new AsyncOperations(node.time());
        plans = new PlanEndpoint(node, reads.survey());
        DcsCommands store = new DcsCommands(node);
        OperatorEndpoint operator = new OperatorEndpoint(node, store, operations);
        ConfigReviewEndpoint review = new ConfigReviewEndpoint(program);
        configCheck = new LimitedEndpoint(1, review::check);
        healthChecks();
        status(node);
        read(
                "/leader-changes",
                LeaderChangesEndpoint.operation(),
                new LimitedEndpoint(
                        1, reads.unlessTerminating(new LeaderChangesEndpoint(node)::get)));
        read(
                "/plan",
                PlanEndpoint.operation(),
                new LimitedEndpoint(3, reads.unlessTerminating(plans::get)));
        ConfigEndpoint config = new ConfigEndpoint(node, store);
        configuration(config);
        change(
                "POST",
                "/config-edit",
                ConfigEditEndpoint.operation(),
                new ConfigEditEndpoint(node, store, config, configCheck)::post);
        change("POST", "/config-check", ConfigReviewEndpoint.checkOperation(), configCheck);
        add(
                "GET",
                "/config-history",
                ConfigReviewEndpoint.historyOperation(),
                new Route(
                        AccessLevel.READS_DETAILS,
                        new LimitedEndpoint(1, review::historyWithoutValues),
                        new LimitedEndpoint(1, review::history)));
        change(
                "POST",
                "/config-previous",
                ConfigReviewEndpoint.previousOperation(),
                new LimitedEndpoint(1, review::previous));
        SwitchoverEndpoint switchover = new SwitchoverEndpoint(node, store, reads.survey());
        leadership(switchover);
        TagsEndpoint tags = new TagsEndpoint(node, store, reads.survey(), switchover);
        tags(tags);
        member(operator, program);
        Endpoint removal =
                new RemoveMemberEndpoint(node, store, operator, reads.survey(), tags)::post;
        change("POST", "/" + RemoveMemberEndpoint.PATH, RemoveMemberEndpoint.operation(), removal);
        upgrade(new UpgradeEndpoint(program));
        peers(new FailsafeEndpoint(node), program);
        wakeup(node);
        otherMembers(node, operator, removal, program);
        // Reading the result of a command needs the same access as running it.
        add(
                "GET",
                AsyncOperations.PATH + "{id}",
                AccessLevel.CHANGES_STATE,
                OpenApiOperation.of(
                                "Returns the result of a command sent with `async=true` or `track=true`.")
                        .responses(
                                200,
                                "An object with `command`, `began`, `status`, `error` and `answer`. The last three are null while the command is running, and `error` is its error code, if it has one.")
                        .responses(
                                404,
                                "Unknown operation ID. Only the last 100 operations are kept, until the agent stops."),
                operations::get);
        console();
    }

    private void healthChecks() {
        for (HealthCheck check : HealthCheck.values()) {
            for (String path : check.paths()) {
                described.add(
                        new Described("GET", "/" + path, AccessLevel.OPEN, check.operation()));
            }
        }
    }

    private void status(HaNode node) {
        read(
                "/patroni",
                OpenApiOperation.of("Returns the member's status. The status code is always 200.")
                        .query(
                                "fresh",
                                "Probes PostgreSQL first; a standby does by default. Waits up to 1.5 s.")
                        .query(
                                "cached",
                                "A standby responds with the result of its last HA cycle too.")
                        .query(
                                "record",
                                "Adds the field `record`: what the member has stored about the cluster. Implies `cached`.")
                        .responses(
                                200,
                                "The status document; without `xlog` if a standby's current position is unknown."),
                reads::status);
        open(
                "/liveness",
                OpenApiOperation.of("Checks that the agent's HA loop is running.")
                        .responses(200, "The HA loop is running, or the cluster is paused.")
                        .responses(503, "The HA loop is hung. Restart the agent."),
                reads::liveness);
        open(
                "/readiness",
                OpenApiOperation.of(
                                "Checks that the member is the leader, or a streaming replica within the lag limit.")
                        .query(
                                "lag",
                                "Maximum replication lag, in bytes or with a unit. Default: `maximum_lag_on_failover`.")
                        .query(
                                "mode",
                                "Position used to measure the lag: `apply` (replayed, the default) or `write` (received).")
                        .responses(200, "The member is ready.")
                        .responses(503, "The member is not ready."),
                reads::readiness);
        read(
                "/cluster",
                OpenApiOperation.of(
                                "Returns the cluster members, with every change that the DCS has reported to this member. A leader that has not left recovery yet has the role `promoted`.")
                        .responses(
                                200,
                                "The cluster state. The `Tamada-Store-Age` header gives its age in seconds.")
                        .responses(503, "The DCS has been unreachable since the member started."),
                reads.withCurrentView(reads.withAge(reads::cluster)));
        read(
                "/verdict",
                OpenApiOperation.of(
                                "Asks all members and returns the cluster's health: healthy, degraded, unavailable or unknown.")
                        .responses(
                                200,
                                "The `state`, its `reasons`, the `missing` members, what a `failover` would do, and its duration in `failover_seconds`.")
                        .responses(503, "This member is shutting down."),
                reads.withCurrentView(reads.withAge(reads.unlessTerminating(reads::verdict))));
        read(
                "/history",
                OpenApiOperation.of(
                                "Returns the timeline history: the time, reason and new leader of each timeline switch.")
                        .responses(200, "A list, oldest first.")
                        .responses(503, "The DCS has been unreachable since the member started."),
                reads.withAge(reads::history));
        read(
                "/metrics",
                OpenApiOperation.of("Returns metrics in the Prometheus text format.")
                        .responses(200, "The metrics."),
                reads::metrics);
        read(
                "/journal",
                OpenApiOperation.of("Returns the member's recent decisions and their reasons.")
                        .query(
                                "since",
                                "Returns only entries after this sequence number or timestamp.")
                        .query(
                                "until",
                                "Returns only entries up to and including this sequence number or timestamp.")
                        .query("limit", "Maximum number of entries, up to 1000. Default: 100.")
                        .responses(
                                200,
                                "A list, oldest first. The entry `win_race` also has `facts`: the `former_leader` if it is known, and the `cause` if it was a `switchover`, a `manual_failover` or a `shutdown`. For a drop, kill or deletion, the `kind` in `facts` is `action`.")
                        .responses(400, "A parameter is invalid or out of range."),
                journal);
        read(
                "/live",
                OpenApiOperation.of(
                                "Returns the remaining lease time, the running task, the last decision, whether the configuration is applied, and the order of the pending restarts.")
                        .responses(200, "The current state."),
                reads::live);
        read(
                "/trend",
                OpenApiOperation.of("Returns the members' WAL positions over the last hour.")
                        .responses(200, "One sample every 10 seconds, oldest first."),
                new LimitedEndpoint(1, _ -> Response.json(200, trend.document())));
        read(
                "/events",
                OpenApiOperation.of("Streams role changes, decisions and member state changes.")
                        .responses(
                                200,
                                "A stream of server-sent events, open until either side disconnects.")
                        .responses(503, "Too many streams are open."),
                EventStream.endpoint(node));
    }

    private void configuration(ConfigEndpoint config) {
        add(
                "GET",
                "/config",
                AccessLevel.READS_CONFIG,
                OpenApiOperation.of(
                                "Returns the dynamic configuration. With `restapi.public_config`, it is a protected read.")
                        .responses(200, "The configuration.")
                        .responses(502, "The configuration is missing or is not a JSON object."),
                new LimitedEndpoint(1, reads.withAge(config::get)));
        change(
                "PATCH",
                "/config",
                configChangeDoc("Updates part of the dynamic configuration.")
                        .body("The keys to change. A null value removes the key.")
                        .responses(
                                409,
                                "The request conflicted with concurrent changes of the configuration too many times."),
                config::patch);
        change(
                "PUT",
                "/config",
                configChangeDoc("Replaces the whole dynamic configuration.")
                        .body("The new configuration."),
                config::put);
    }

    private static OpenApiOperation configChangeDoc(String summary) {
        return OpenApiOperation.of(summary)
                .responses(200, "The new configuration.")
                .query(
                        ConfigEndpoint.DRY_RUN,
                        "If `true`, validates the change without applying it, and returns the resulting `config` with `notes`.")
                .responses(400, "The body is not a JSON object or contains an invalid value.")
                .responses(502, "The DCS rejected the write.")
                .responses(503, DCS_UNREACHABLE);
    }

    private void leadership(SwitchoverEndpoint switchover) {
        change(
                "POST",
                "/switchover",
                OpenApiOperation.of("Performs or schedules a switchover.")
                        .body(
                                "`leader`, and optionally `candidate` or `site`, `scheduled_at` and `max_gap` (seconds).")
                        .responses(200, "The switchover succeeded. The body names the new leader.")
                        .responses(202, "Scheduled.")
                        .responses(400, "The request is invalid.")
                        .responses(
                                412,
                                "A switchover is not possible in the current cluster state. The body gives the reason.")
                        .responses(422, "The timestamp is invalid or in the past.")
                        .responses(
                                503,
                                "The switchover failed, its result is unknown, or the DCS is unreachable. With `async=true` the member waits up to 15 minutes for the result, and says why it failed."),
                switchover::switchover);
        change(
                "DELETE",
                "/switchover",
                OpenApiOperation.of("Cancels a scheduled switchover.")
                        .responses(200, "Cancelled.")
                        .responses(404, "No switchover is scheduled.")
                        .responses(409, "The scheduled switchover was changed concurrently.")
                        .responses(502, "The DCS rejected the write.")
                        .responses(503, DCS_UNREACHABLE),
                switchover::cancel);
        change(
                "POST",
                "/failover",
                OpenApiOperation.of(
                                "Fails over to the named member. Also works when there is no healthy leader.")
                        .body("`candidate`.")
                        .responses(200, "The failover succeeded. The body names the new leader.")
                        .responses(400, "The request is invalid.")
                        .responses(
                                412,
                                "A failover is not possible in the current cluster state. The body gives the reason.")
                        .responses(
                                503,
                                "The failover failed, its result is unknown, or the DCS is unreachable."),
                switchover::failover);
    }

    private void member(OperatorEndpoint operator, HostProgram program) {
        change(
                "POST",
                "/restart",
                OpenApiOperation.of("Restarts PostgreSQL or schedules a restart.")
                        .body(
                                "Optional: `timeout`, `schedule`, and the conditions `role`, `postgres_version` and `restart_pending`. The last waits up to 30 s until the member has applied the configuration.")
                        .responses(200, "Restarted.")
                        .responses(202, "Scheduled.")
                        .responses(400, "The body contains an invalid key or value.")
                        .responses(409, "Another restart is already scheduled.")
                        .responses(422, "The timestamp is invalid or in the past.")
                        .responses(
                                503,
                                "The conditions are not met, another operation is in progress, or the restart failed. The body gives the reason."),
                operator::restart);
        change(
                "DELETE",
                "/restart",
                OpenApiOperation.of("Cancels a scheduled restart.")
                        .responses(200, "Cancelled.")
                        .responses(404, "No restart is scheduled.")
                        .responses(503, "This member is shutting down."),
                operator::cancelRestart);
        change(
                "POST",
                "/reinitialize",
                OpenApiOperation.of("Removes this replica's data directory and clones it again.")
                        .query(
                                OperatorEndpoint.TRACK,
                                "If `true`, the response is an object whose `operation` is an ID on this member. `/operations/{id}` has the result when the clone has ended.")
                        .body("Optional: `force`, `from_leader`.")
                        .responses(200, "Reinitialization started.")
                        .responses(400, "The body contains an invalid value.")
                        .responses(
                                503,
                                "The cluster has no leader, this member is the leader, another operation is in progress, or a check has found that the clone would fail."),
                operator::reinitialize);
        change("POST", "/reload", ReloadEndpoint.operation(), new ReloadEndpoint(program));
        // Patroni has this route for its own tests. Tamada is stopped by its process manager
        // instead.
        change(
                "POST",
                "/sigterm",
                OpenApiOperation.of("Has no effect. Accepted for Patroni compatibility.")
                        .responses(202, "Accepted."),
                _ -> Response.text(202, "shutdown scheduled"));
    }

    private void wakeup(HaNode node) {
        change(
                "POST",
                "/wakeup",
                OpenApiOperation.of(
                                "Starts an HA cycle at once. Sent by a new leader that runs Patroni 5.")
                        .responses(200, "`OK`."),
                _ -> {
                    node.wake(WakeReason.REQUEST);
                    return Response.text(200, "OK");
                });
    }

    private void upgrade(UpgradeEndpoint upgrade) {
        read(
                "/upgrade",
                OpenApiOperation.of("Returns the state of a major upgrade on this member.")
                        .responses(
                                200,
                                "`way_back` and `way_forward` say whether it can take over with the old or the new version, and `old_data` and `new_data` how far that data has come. `bin_dir` is present while its configuration names other programs than it uses.")
                        .responses(501, "The member does not support major upgrades."),
                new LimitedEndpoint(1, upgrade::get));
        change(
                "POST",
                "/upgrade",
                OpenApiOperation.of(
                                "Checks whether this member can be upgraded to another major version. Changes nothing.")
                        .body("`bin_dir`, the directory of the new programs.")
                        .responses(200, "The versions, the sizes and the `findings`.")
                        .responses(400, "`bin_dir` is missing or is not an absolute path.")
                        .responses(501, "The member does not support major upgrades."),
                upgrade::post);
    }

    private void peers(FailsafeEndpoint failsafe, HostProgram program) {
        read(
                "/failsafe",
                OpenApiOperation.of(
                                "Returns the members whose consent the primary needs while the DCS is unreachable.")
                        .responses(200, "The member names and API URLs.")
                        .responses(502, "Failsafe mode is off."),
                reads.withAge(failsafe::get));
        add(
                "POST",
                "/failsafe",
                AccessLevel.FAILSAFE,
                OpenApiOperation.of(
                                "Sent by a primary that cannot reach the DCS, to request consent to keep running.")
                        .body(
                                "`name`, `conn_url`, `api_url` and `slots`. Tamada also sends `ttl` (the number of seconds for which the primary relies on the consent) and `majority`.")
                        .responses(200, "`Accepted`.")
                        .responses(400, "A field is missing or invalid.")
                        .responses(409, "This member recently voted for another member.")
                        .responses(500, "This member is the leader.")
                        .responses(502, "Failsafe mode is off."),
                failsafe::post);
        add(
                "PUT",
                "/failsafe",
                AccessLevel.FAILSAFE,
                OpenApiOperation.of("Sent by a failover candidate to request this member's vote.")
                        .body(
                                "`name` and `ttl` (the number of seconds for which the vote is binding).")
                        .responses(200, "`Accepted`.")
                        .responses(400, "A field is missing or invalid.")
                        .responses(
                                409,
                                "This member has given its consent or vote to another member. The body gives the member and the reason.")
                        .responses(500, "This member is the leader."),
                failsafe::put);
        read(
                OwnHost.PATH,
                OpenApiOperation.of(
                                "Sent by a member to find out whether a request came from this member's host.")
                        .query(OwnHost.ADDRESS, "The source address of that request.")
                        .responses(200, "An object with `own`, which is true or false.")
                        .responses(400, "The address is missing or invalid."),
                OwnHost::handle);
        change(
                "POST",
                "/pooler",
                OpenApiOperation.of(
                                "Sent by the leader to pause or resume this member's PgBouncer instances, and to the leader to confirm a pause.")
                        .body(
                                "`action` (`pause`, `resume` or `confirm`). With `pause`: `leader`, and optionally the `seconds` for which the pause must be able to last.")
                        .responses(200, "Done, or the member has no PgBouncer.")
                        .responses(400, "A field is missing or invalid.")
                        .responses(
                                409,
                                "Transactions were still running after `pgbouncer.pause_timeout`.")
                        .responses(410, "This member no longer wants the pause."),
                new PoolerEndpoint(program)::post);
        RequestBodies.Handler notify =
                event -> {
                    program.groupEvent(event);
                    return Response.text(200, "OK");
                };
        for (String path : List.of("/citus", "/mpp")) {
            add(
                    "POST",
                    path,
                    AccessLevel.GROUP_EVENT,
                    OpenApiOperation.of(
                                    "Notifies the Citus coordinator that a worker group is changing its primary.")
                            .body("`type`, `group`, `leader`, `timeout`, `cooldown`.")
                            .responses(200, "The event was received.")
                            .responses(400, "The body is not a JSON object."),
                    command(request -> RequestBodies.required(request, notify)));
        }
    }

    private void tags(TagsEndpoint tags) {
        change(
                "PATCH",
                "/members/{name}/tags",
                TagsEndpoint.operation(
                                "Changes the tags that the dynamic configuration has for the named member, and waits until it has applied them.")
                        .body("The tags to change. A null value removes the tag."),
                tags::tag);
        change(
                "POST",
                "/members/{name}/drain",
                TagsEndpoint.operation(
                        "Takes the named member out of elections, synchronous replication and read balancing, after a switchover if it leads."),
                tags::drain);
        change(
                "POST",
                "/members/{name}/undrain",
                TagsEndpoint.operation(
                        "Returns the named member to service once it is streaming again."),
                tags::undrain);
    }

    /// Adds the routes that forward requests to other members.
    private void otherMembers(
            HaNode node, OperatorEndpoint operator, Endpoint removal, HostProgram program) {
        MembersEndpoint members = new MembersEndpoint(node, operator);
        forwardRead("journal", new LimitedEndpoint(3, members.forwarding(journal)));
        forwardRead("live", members.forwarding(reads::live));
        forward("POST", "config-check", members.forwarding(configCheck));
        forward("POST", "reinitialize", members.forwarding(operator::reinitialize));
        forward("POST", "reload", members.forwarding(new ReloadEndpoint(program)));
        forward("POST", RemoveMemberEndpoint.PATH, members.forwarding(removal));
        forward("POST", "restart", members.forwarding(operator::restart));
        forward("DELETE", "restart", members.forwarding(operator::cancelRestart));
    }

    private void forwardRead(String action, Endpoint endpoint) {
        read(
                "/members/{name}/" + action,
                forwardedDoc(action)
                        .responses(200, "The member's response.")
                        .responses(504, "The member did not respond."),
                endpoint);
    }

    private void forward(String method, String action, Endpoint endpoint) {
        change(
                method,
                "/members/{name}/" + action,
                forwardedDoc(action)
                        .body("The same as for the forwarded endpoint.")
                        .responses(200, "The member's response, with its status code.")
                        .responses(
                                504,
                                "The member did not respond. It may still have executed the command."),
                endpoint);
    }

    private static OpenApiOperation forwardedDoc(String action) {
        return OpenApiOperation.of("Forwards the request to the named member's `/" + action + "`.")
                .responses(404, "The member does not exist.");
    }

    private void console() {
        open(
                "/console",
                OpenApiOperation.of("Serves the web console.")
                        .responses(200, "The page and its files.")
                        .responses(308, "A redirect to `/console/`.")
                        .responses(404, "No such file."),
                new ConsoleEndpoint()::file);
        open(
                "/openapi.json",
                OpenApiOperation.of("Returns this API description.")
                        .responses(200, "An OpenAPI document."),
                new LimitedEndpoint(1, _ -> Response.json(200, OpenApi.of(described))));
    }

    private void read(String path, OpenApiOperation operation, Endpoint endpoint) {
        add("GET", path, AccessLevel.READS_DETAILS, operation, endpoint);
    }

    private void open(String path, OpenApiOperation operation, Endpoint endpoint) {
        add("GET", path, AccessLevel.OPEN, operation, endpoint);
    }

    private void change(String method, String path, OpenApiOperation operation, Endpoint endpoint) {
        add(method, path, AccessLevel.CHANGES_STATE, operation, command(endpoint));
    }

    /// Adds what all commands support: the check of a confirmed plan, and asynchronous execution.
    private Endpoint command(Endpoint endpoint) {
        return request -> {
            Response changed = plans.refusalOfChangedPlan(request);
            if (changed != null) {
                return changed;
            }
            return request.hasFlag(AsyncOperations.ASYNC)
                    ? operations.begin(endpoint, request)
                    : endpoint.handle(request);
        };
    }

    private void add(
            String method,
            String path,
            AccessLevel guard,
            OpenApiOperation operation,
            Endpoint endpoint) {
        add(method, path, operation, new Route(guard, endpoint));
    }

    private void add(String method, String path, OpenApiOperation operation, Route route) {
        described.add(new Described(method, path, route.accessLevel(), operation));
        table.add(method, path, route);
    }

    /// Returns all routes in documentation order.
    public List<Described> described() {
        return List.copyOf(described);
    }

    public Match match(String method, String path) {
        String asked = Request.isProbe(method) ? "GET" : method;

        HealthCheck check = HealthCheck.of(path);
        if (check == null && !table.reserves(path)) {
            check = HealthCheck.namedIn(path);
        }
        if (check != null) {
            return asked.equals("GET")
                    ? new Match.Health(check)
                    : new Match.WrongMethod("GET, HEAD, OPTIONS");
        }
        Map<String, Route> methods = table.at(path);
        if (methods.isEmpty()) {
            return new Match.Nothing();
        }
        Route route = methods.get(asked);
        return route == null ? new Match.WrongMethod(allowed(methods)) : new Match.Found(route);
    }

    static String firstPart(String path) {
        int end = path.indexOf('/', 1);
        return path.substring(1, end < 0 ? path.length() : end);
    }

    private static String allowed(Map<String, Route> methods) {
        TreeSet<String> all = new TreeSet<>(methods.keySet());
        if (all.contains("GET")) {
            all.add("HEAD");
            all.add("OPTIONS");
        }
        return String.join(", ", all);
    }

    @Override
    public void close() {
        trend.close();
        absent.close();
        operations.close();
    }

    public ReadEndpoints reads() {
        return reads;
    }
}
