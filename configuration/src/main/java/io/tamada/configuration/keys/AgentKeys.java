package io.tamada.configuration.keys;

import io.tamada.ha.settings.Key.Amount;
import io.tamada.ha.settings.Key.Choice;
import io.tamada.ha.settings.Key.Flag;
import io.tamada.ha.settings.Key.Text;
import io.tamada.ha.settings.Key.Unit;
import java.util.List;

/// The agent's own settings that have a default.
public final class AgentKeys {

    private static final List<String> LEVELS =
            List.of("notset", "debug", "info", "warn", "warning", "error", "fatal", "critical");

    public static final Text NAMESPACE =
            new Text("namespace", "/service", "Prefix of all DCS keys.");

    public static final Choice LOG_TYPE =
            new Choice(
                    "log.type",
                    "plain",
                    List.of("plain", "json"),
                    "Log format: plain text, or one JSON object per line.");

    public static final Choice LOG_LEVEL =
            new Choice(
                    "log.level",
                    "INFO",
                    LEVELS,
                    "Minimum level of logged messages. Python's numeric levels are also accepted.");

    public static final Choice LOG_TRACEBACK_LEVEL =
            new Choice(
                    "log.traceback_level",
                    "ERROR",
                    LEVELS,
                    "With `DEBUG`, stack traces are logged only if `log.level` is also `DEBUG`. With any other level, they are always logged.");

    public static final Text LOG_FORMAT =
            new Text(
                    "log.format",
                    "%(asctime)s %(levelname)s: %(message)s",
                    "Format of a log line, with fields written as %(name)s. A list of fields for `type: json`.");

    public static final Amount LOG_MAX_QUEUE_SIZE =
            new Amount(
                    "log.max_queue_size",
                    Unit.NONE,
                    1000,
                    0,
                    Integer.MAX_VALUE,
                    "Maximum number of queued log records. Further records are dropped and counted. The upper limit is 1000000; 0 selects that limit.");

    public static final Amount LOG_FILE_NUM =
            new Amount(
                    "log.file_num",
                    Unit.NONE,
                    4,
                    0,
                    Integer.MAX_VALUE,
                    "Number of rotated log files to keep.");

    public static final Amount LOG_FILE_SIZE =
            new Amount(
                    "log.file_size",
                    Unit.BYTES,
                    25_000_000,
                    0,
                    Long.MAX_VALUE,
                    "Size at which the log file is rotated.");

    public static final Flag LOG_DEDUPLICATE_HEARTBEAT_LOGS =
            new Flag(
                    "log.deduplicate_heartbeat_logs",
                    false,
                    "Omits a heartbeat log line that is identical to the previous one.");

    public static final Amount JOURNAL_FILE_NUM =
            new Amount(
                    "journal.file_num",
                    Unit.NONE,
                    4,
                    1,
                    10_000,
                    "Number of rotated journal files to keep.");

    public static final Amount JOURNAL_FILE_SIZE =
            new Amount(
                    "journal.file_size",
                    Unit.BYTES,
                    25_000_000,
                    10_000,
                    Long.MAX_VALUE,
                    "Size at which the journal file is rotated. For DATA_DIR.journal the default is 2000000.");

    public static final Flag JOURNAL_OBSERVATIONS =
            new Flag(
                    "journal.observations",
                    false,
                    "Also records the input of each decision, for use with dev/replay.");

    public static final Text PGBOUNCER_AUTHENTICATION_USERNAME =
            new Text(
                    "pgbouncer.authentication.username",
                    "pgbouncer",
                    "A user listed in PgBouncer's `admin_users`.");

    public static final Amount PGBOUNCER_PAUSE_TIMEOUT =
            new Amount(
                    "pgbouncer.pause_timeout",
                    Unit.SECONDS,
                    10,
                    1,
                    Integer.MAX_VALUE,
                    "Maximum time that a switchover or restart waits for running transactions.");

    public static final Choice PGBOUNCER_ON_PAUSE_TIMEOUT =
            new Choice(
                    "pgbouncer.on_pause_timeout",
                    "abandon",
                    List.of("abandon", "force"),
                    "Action when `pause_timeout` expires: `abandon` cancels the switchover or restart; `force` aborts the transactions.");

    public static final Amount PGBOUNCER_RESUME_TIMEOUT =
            new Amount(
                    "pgbouncer.resume_timeout",
                    Unit.SECONDS,
                    60,
                    1,
                    Integer.MAX_VALUE,
                    "Maximum time that an instance stays paused after `pause_timeout`.");

    public static final Choice RESTAPI_VERIFY_CLIENT =
            new Choice(
                    "restapi.verify_client",
                    "none",
                    List.of("none", "optional", "required"),
                    "Client certificate check: `optional` requires a certificate for requests that change state, `required` for all requests.");

    public static final Flag RESTAPI_ALLOWLIST_INCLUDE_MEMBERS =
            new Flag(
                    "restapi.allowlist_include_members",
                    false,
                    "Adds the addresses of the cluster members to the allowlist.");

    public static final Flag RESTAPI_TLS_OPTIONAL =
            new Flag(
                    "restapi.tls_optional",
                    false,
                    "Also accepts plain HTTP, while TLS is being turned on or off.");

    public static final Flag RESTAPI_AUTHENTICATE_READS =
            new Flag(
                    "restapi.authenticate_reads",
                    false,
                    "Also requires authentication for reads. Unauthenticated health checks get the status code without a body.");

    public static final Flag RESTAPI_PUBLIC_CONFIG =
            new Flag(
                    "restapi.public_config",
                    false,
                    "Makes `GET /config` an ordinary read, which shows any secret in the dynamic configuration. Otherwise it requires the same authorization as a change.");

    /// When the backlog is full, a client retries only after a second. Any burst of health checks
    /// fills Patroni's backlog of five.
    public static final Amount RESTAPI_REQUEST_QUEUE_SIZE =
            new Amount(
                    "restapi.request_queue_size",
                    Unit.NONE,
                    1024,
                    0,
                    4096,
                    "Maximum number of connections waiting to be accepted (listen backlog).");

    /// A Java client that has just started on a busy host can need more than Patroni's two seconds.
    public static final Amount RESTAPI_HANDSHAKE_TIMEOUT =
            new Amount(
                    "restapi.handshake_timeout",
                    Unit.NONE,
                    10,
                    1,
                    Integer.MAX_VALUE,
                    "Seconds for which the server waits for a client during the TLS handshake.");

    public static final Amount RESTAPI_REQUEST_TIMEOUT =
            new Amount(
                    "restapi.request_timeout",
                    Unit.NONE,
                    5,
                    1,
                    Integer.MAX_VALUE,
                    "Seconds for which a client may send nothing of its request, or read nothing of the response.");

    /// A body is parsed in the agent's small heap, and no command needs more than the default.
    public static final Amount RESTAPI_MAX_REQUEST_BODY_SIZE =
            new Amount(
                    "restapi.max_request_body_size",
                    Unit.NONE,
                    1 << 20,
                    1024,
                    4 << 20,
                    "Maximum size of a request body, in bytes. A larger body gets 413.");

    public static final Choice RESTAPI_SERVER_TOKENS =
            new Choice(
                    "restapi.server_tokens",
                    "original",
                    List.of("minimal", "productonly", "original"),
                    "Level of detail in the `Server` response header.");

    public static final Flag CTL_INSECURE =
            new Flag(
                    "ctl.insecure",
                    false,
                    "Disables verification of REST API server certificates.");

    public static final Choice LEASE_GUARD =
            new Choice(
                    "lease_guard",
                    "on",
                    List.of("off", "false", "disabled", "on", "true", "required", "require"),
                    "Enables the lease guard, a separate process that stops PostgreSQL before the leader lease expires. With `required`, the member cannot become the leader without it.");

    public static final Choice WATCHDOG_MODE =
            new Choice(
                    "watchdog.mode",
                    "automatic",
                    List.of(
                            "off",
                            "false",
                            "disable",
                            "disabled",
                            "automatic",
                            "auto",
                            "required",
                            "require",
                            "on",
                            "true"),
                    "Enables the watchdog. `automatic` uses it if available. With `required`, the member cannot become the leader without it.");

    public static final Text WATCHDOG_DEVICE =
            new Text("watchdog.device", "/dev/watchdog", "Path of the watchdog device.");

    public static final Amount WATCHDOG_SAFETY_MARGIN =
            new Amount(
                    "watchdog.safety_margin",
                    Unit.NONE,
                    5,
                    -1,
                    Integer.MAX_VALUE,
                    "Number of seconds before lease expiry at which the watchdog fires. -1 means half of `ttl`. If it is set, PostgreSQL is stopped before then; at most two thirds of `ttl` less 2 s are used. If it is not set, the agent postpones the watchdog when a lease runs out, so that PostgreSQL can be stopped without a reset.");

    public static final Choice WATCHDOG_DRIVER =
            new Choice(
                    "watchdog.driver",
                    "default",
                    List.of("default", "testing"),
                    "`default` uses the kernel device. `testing` writes the watchdog commands as text to a file or pipe.");

    public static final Text BOOTSTRAP_METHOD =
            new Text(
                    "bootstrap.method",
                    "initdb",
                    "Method used to bootstrap a new cluster: `initdb`, or the name of a custom section under `bootstrap`.");

    private AgentKeys() {}
}
