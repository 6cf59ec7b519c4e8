package io.tamada.configuration;

import static io.tamada.configuration.Setting.local;

import io.tamada.configuration.Setting.Effect;
import io.tamada.configuration.Setting.Requirement;
import io.tamada.configuration.ValueType.Amount.Unit;
import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.settings.TagKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The agent's own settings: global, log, journal, PgBouncer, REST API, peers, tags, watchdog and
/// bootstrap.
final class AgentSettings {

    static final ValueType TEXT = new ValueType.Text();
    static final ValueType OPTIONAL_TEXT = new ValueType.OptionalText();
    static final ValueType FILE = new ValueType.FilePath(false);
    static final ValueType OPTIONAL_FILE = new ValueType.FilePath(true);
    static final ValueType FLAG = new ValueType.Flag();
    static final ValueType LISTING = new ValueType.Listing();
    static final ValueType MAPPING = new ValueType.Mapping();
    static final ValueType ANYTHING = new ValueType.Anything();

    private static final ValueType INITDB_OPTIONS =
            new ValueType.Options(
                    Set.of("pgdata", "nosync", "no-sync", "pwfile", "sync-only", "version"));

    static final List<Setting> ALL = all();

    private AgentSettings() {}

    static ValueType choice(String... words) {
        return new ValueType.Choice(Set.of(words));
    }

    static ValueType number(long min, long max) {
        return new ValueType.Amount(Unit.NONE, min, max);
    }

    static ValueType bytes(long min) {
        return new ValueType.Amount(Unit.BYTES, min, Long.MAX_VALUE);
    }

    static ValueType seconds(long min) {
        return new ValueType.Amount(Unit.SECONDS, min, Long.MAX_VALUE);
    }

    private static List<Setting> all() {
        List<Setting> all = new ArrayList<>();
        all.addAll(global());
        all.addAll(log());
        all.addAll(journal());
        all.addAll(pgBouncer());
        all.addAll(restApi());
        all.addAll(ctl());
        all.addAll(tags());
        all.addAll(others());
        return List.copyOf(all);
    }

    private static List<Setting> global() {
        return List.of(
                local("scope", TEXT, "Cluster name. Must be the same on all members.")
                        .with(Requirement.REQUIRED)
                        .with(Effect.RESTART)
                        .env("SCOPE"),
                local(
                                "name",
                                TEXT,
                                "Member name, unique in the cluster, without white space around it. A member can be a synchronous standby only if its name has at most 63 ASCII characters and no comma.")
                        .with(Requirement.REQUIRED)
                        .with(Effect.RESTART)
                        .env("NAME"),
                local(AgentKeys.NAMESPACE, OPTIONAL_TEXT).with(Effect.RESTART).env("NAMESPACE"),
                local(
                                "site",
                                TEXT,
                                "The member's [site](../replication.md#sites), such as its data center.")
                        .env("SITE"),
                local(
                                "thread_pool_size",
                                number(0, 100_000),
                                "Accepted for Patroni compatibility and ignored: threads are started as needed.")
                        .withDefault("5")
                        .with(Effect.RESTART)
                        .env("THREAD_POOL_SIZE"),
                local(
                                "thread_stack_size",
                                bytes(0),
                                "Accepted for Patroni compatibility and ignored: the JVM sets the stack size.")
                        .withDefault("524288")
                        .with(Effect.RESTART)
                        .env("THREAD_STACK_SIZE"));
    }

    private static List<Setting> log() {
        return List.of(
                local(AgentKeys.LOG_TYPE).env("LOG_TYPE"),
                local(AgentKeys.LOG_LEVEL).env("LOG_LEVEL"),
                local(AgentKeys.LOG_TRACEBACK_LEVEL).env("LOG_TRACEBACK_LEVEL"),
                local(AgentKeys.LOG_FORMAT, ANYTHING).env("LOG_FORMAT"),
                local("log.dateformat", OPTIONAL_TEXT, "Timestamp format, in strftime syntax.")
                        .env("LOG_DATEFORMAT"),
                local("log.static_fields", MAPPING, "Fields added to every JSON line.")
                        .env("LOG_STATIC_FIELDS"),
                local(AgentKeys.LOG_MAX_QUEUE_SIZE).env("LOG_MAX_QUEUE_SIZE"),
                local(
                                "log.dir",
                                OPTIONAL_FILE,
                                "Existing directory in which to write patroni.log. If unset, the log goes to stderr.")
                        .with(Effect.RESTART)
                        .env("LOG_DIR"),
                local("log.mode", number(0, 511), "Permissions of log files, in octal.")
                        .env("LOG_MODE"),
                local(AgentKeys.LOG_FILE_NUM).env("LOG_FILE_NUM"),
                local(AgentKeys.LOG_FILE_SIZE).env("LOG_FILE_SIZE"),
                local(
                                "log.loggers",
                                MAPPING,
                                "Log levels of individual loggers, by Java package or Patroni module name, such as `patroni.postgresql`.")
                        .env("LOG_LOGGERS"),
                local(AgentKeys.LOG_DEDUPLICATE_HEARTBEAT_LOGS)
                        .env("LOG_DEDUPLICATE_HEARTBEAT_LOGS"));
    }

    private static List<Setting> journal() {
        return List.of(
                local(
                                "journal.dir",
                                OPTIONAL_TEXT,
                                "Existing directory for the decision journal NAME.journal (one JSON object per line). Default: `log.dir`. If neither is set, or the directory is inside `postgresql.data_dir`, the journal is DATA_DIR.journal beside the data directory.")
                        .with(Effect.RESTART)
                        .env("JOURNAL_DIR"),
                local(
                                "journal.mode",
                                number(0, 511),
                                "Permissions of journal files, in octal. Default: 0600 for DATA_DIR.journal or with `journal.observations`; otherwise the umask applies.")
                        .with(Effect.RESTART)
                        .env("JOURNAL_MODE"),
                local(AgentKeys.JOURNAL_FILE_NUM).with(Effect.RESTART).env("JOURNAL_FILE_NUM"),
                local(AgentKeys.JOURNAL_FILE_SIZE).with(Effect.RESTART).env("JOURNAL_FILE_SIZE"),
                local(AgentKeys.JOURNAL_OBSERVATIONS)
                        .with(Effect.RESTART)
                        .env("JOURNAL_OBSERVATIONS"));
    }

    private static List<Setting> pgBouncer() {
        return List.of(
                local(
                                "pgbouncer.instances",
                                LISTING,
                                "PgBouncer instances that this member pauses and redirects to the primary: `host:port`, or a socket directory and port.")
                        .with(Effect.RESTART),
                local(AgentKeys.PGBOUNCER_AUTHENTICATION_USERNAME).with(Effect.RESTART),
                local(
                                "pgbouncer.authentication.password",
                                OPTIONAL_TEXT,
                                "Password of the PgBouncer admin user.")
                        .asSecret()
                        .with(Effect.RESTART),
                local(
                                "pgbouncer.include_file",
                                TEXT,
                                "File included by PgBouncer's `[databases]` section. The agent writes the primary's address to it.")
                        .with(Effect.RESTART),
                local(
                                "pgbouncer.databases",
                                MAPPING,
                                "Database names, each with additional options such as `dbname=app pool_size=10`. Default: `*` without options.")
                        .with(Effect.RESTART),
                local(AgentKeys.PGBOUNCER_PAUSE_TIMEOUT).with(Effect.RESTART),
                local(AgentKeys.PGBOUNCER_ON_PAUSE_TIMEOUT).with(Effect.RESTART),
                local(AgentKeys.PGBOUNCER_RESUME_TIMEOUT).with(Effect.RESTART));
    }

    private static List<Setting> restApi() {
        return List.of(
                local(
                                "restapi.listen",
                                new ValueType.Address(true),
                                "Address and port on which the REST API listens.")
                        .with(Requirement.REQUIRED)
                        .env("RESTAPI_LISTEN"),
                local(
                                "restapi.connect_address",
                                new ValueType.Address(false),
                                "Address at which other members and clients reach the REST API. Default: `listen`. The default port is 80, or 443 with `certfile`.")
                        .with(Requirement.EXPECTED)
                        .env("RESTAPI_CONNECT_ADDRESS"),
                local(
                                "restapi.authentication.username",
                                TEXT,
                                "Basic authentication user name for requests that change state.")
                        .env("RESTAPI_USERNAME"),
                local(
                                "restapi.authentication.password",
                                OPTIONAL_TEXT,
                                "Basic authentication password.")
                        .env("RESTAPI_PASSWORD")
                        .asSecret(),
                local(
                                "restapi.authentication.alternate_password",
                                OPTIONAL_TEXT,
                                "A second password that is accepted, while the password is being changed.")
                        .env("RESTAPI_ALTERNATE_PASSWORD")
                        .asSecret(),
                local("restapi.auth", TEXT, "Legacy form of `authentication`: `username:password`.")
                        .asSecret(),
                local(
                                "restapi.certfile",
                                OPTIONAL_FILE,
                                "Server certificate in PEM format. Enables HTTPS.")
                        .env("RESTAPI_CERTFILE"),
                local(
                                "restapi.keyfile",
                                OPTIONAL_FILE,
                                "Private key in PEM format. Default: the key in `certfile`.")
                        .env("RESTAPI_KEYFILE"),
                local("restapi.keyfile_password", OPTIONAL_TEXT, "Password of the private key.")
                        .env("RESTAPI_KEYFILE_PASSWORD")
                        .asSecret(),
                local(
                                "restapi.cafile",
                                OPTIONAL_FILE,
                                "CA certificates used to verify client certificates, and other members unless `ctl.cacert` is set.")
                        .env("RESTAPI_CAFILE"),
                local(
                                "restapi.ciphers",
                                TEXT,
                                "Allowed cipher suites as an OpenSSL cipher list, for example `HIGH:!aNULL`. Java suite names are also accepted.")
                        .env("RESTAPI_CIPHERS"),
                local(AgentKeys.RESTAPI_VERIFY_CLIENT).env("RESTAPI_VERIFY_CLIENT"),
                local(
                                "restapi.allowlist",
                                LISTING,
                                "Hosts, addresses and networks allowed to send requests that change state. Default: all with a password or client certificates, otherwise the hosts of the members.")
                        .env("RESTAPI_ALLOWLIST"),
                local(AgentKeys.RESTAPI_ALLOWLIST_INCLUDE_MEMBERS)
                        .env("RESTAPI_ALLOWLIST_INCLUDE_MEMBERS"),
                local(AgentKeys.RESTAPI_TLS_OPTIONAL).env("RESTAPI_TLS_OPTIONAL"),
                local(AgentKeys.RESTAPI_AUTHENTICATE_READS).env("RESTAPI_AUTHENTICATE_READS"),
                local(AgentKeys.RESTAPI_PUBLIC_CONFIG).env("RESTAPI_PUBLIC_CONFIG"),
                local(
                                "restapi.trusted_origins",
                                LISTING,
                                "Browser origins allowed to change state in addition to the member's own console, for example `https://tamada.example.com`.")
                        .env("RESTAPI_TRUSTED_ORIGINS"),
                local("restapi.http_extra_headers", MAPPING, "Headers added to every response.")
                        .env("RESTAPI_HTTP_EXTRA_HEADERS"),
                local(
                                "restapi.https_extra_headers",
                                MAPPING,
                                "Headers added to every HTTPS response.")
                        .env("RESTAPI_HTTPS_EXTRA_HEADERS"),
                local(AgentKeys.RESTAPI_REQUEST_QUEUE_SIZE)
                        .with(Effect.RESTART)
                        .env("RESTAPI_REQUEST_QUEUE_SIZE"),
                local(AgentKeys.RESTAPI_HANDSHAKE_TIMEOUT).env("RESTAPI_HANDSHAKE_TIMEOUT"),
                local(AgentKeys.RESTAPI_REQUEST_TIMEOUT).env("RESTAPI_REQUEST_TIMEOUT"),
                local(AgentKeys.RESTAPI_MAX_REQUEST_BODY_SIZE).env("RESTAPI_MAX_REQUEST_BODY_SIZE"),
                local(AgentKeys.RESTAPI_SERVER_TOKENS).env("RESTAPI_SERVER_TOKENS"),
                local(
                                "restapi.thread_pool_size",
                                number(0, 100_000),
                                "Accepted for Patroni compatibility and ignored: threads are started as needed.")
                        .withDefault("5")
                        .with(Effect.RESTART)
                        .env("RESTAPI_THREAD_POOL_SIZE"));
    }

    private static List<Setting> ctl() {
        return List.of(
                local(AgentKeys.CTL_INSECURE).env("CTL_INSECURE"),
                local(
                        "ctl.verify_peers",
                        choice("none", "chain", "full"),
                        "How members verify each other's certificates: `none`, `chain` (the issuing CA) or `full` (the CA and the host name). Default: `chain` with `ctl.certfile`. With only a CA in `ctl.cacert` or `restapi.cafile`, and without `ctl.insecure`, members check that this CA signed the certificate, and accept an expired one. Otherwise `none`."),
                local(
                                "ctl.cacert",
                                OPTIONAL_FILE,
                                "CA certificates used to verify REST API server certificates.")
                        .env("CTL_CACERT"),
                local("ctl.certfile", OPTIONAL_FILE, "Client certificate in PEM format.")
                        .env("CTL_CERTFILE"),
                local(
                                "ctl.keyfile",
                                OPTIONAL_FILE,
                                "Private key of the client certificate, in PEM format.")
                        .env("CTL_KEYFILE"),
                local("ctl.keyfile_password", OPTIONAL_TEXT, "Password of the private key.")
                        .env("CTL_KEYFILE_PASSWORD")
                        .asSecret(),
                local(
                                "ctl.authentication.username",
                                TEXT,
                                "Basic authentication user name for requests to members. Default: `restapi.authentication`.")
                        .env("CTL_USERNAME"),
                local(
                                "ctl.authentication.password",
                                OPTIONAL_TEXT,
                                "Basic authentication password.")
                        .env("CTL_PASSWORD")
                        .asSecret(),
                local("ctl.auth", TEXT, "Legacy form of `authentication`: `username:password`.")
                        .asSecret());
    }

    private static List<Setting> tags() {
        return List.of(
                local(
                        "tags",
                        MAPPING,
                        "Tags that control the roles of this member. Custom tags are allowed."),
                local(TagKeys.NOFAILOVER),
                local(TagKeys.FAILOVER_PRIORITY),
                local(TagKeys.NOSYNC),
                local(TagKeys.SYNC_PRIORITY),
                local(TagKeys.NOLOADBALANCE),
                local(TagKeys.CLONEFROM),
                local(
                        "tags.replicatefrom",
                        OPTIONAL_TEXT,
                        "Member to stream from instead of the leader (cascading replication)."),
                local(TagKeys.NOSTREAM));
    }

    private static List<Setting> others() {
        return List.of(
                local(AgentKeys.LEASE_GUARD).with(Effect.RESTART).env("LEASE_GUARD"),
                local(AgentKeys.WATCHDOG_MODE),
                local(AgentKeys.WATCHDOG_DEVICE, FILE),
                local(AgentKeys.WATCHDOG_SAFETY_MARGIN),
                local(AgentKeys.WATCHDOG_DRIVER),
                local(
                                "citus.group",
                                number(0, Integer.MAX_VALUE),
                                "Citus group ID. 0 is the coordinator.")
                        .with(Effect.RESTART)
                        .env("CITUS_GROUP"),
                local("citus.database", TEXT, "Database in which the Citus extension is installed.")
                        .with(Effect.RESTART)
                        .env("CITUS_DATABASE"),
                local(
                                "citus.databases",
                                LISTING,
                                "Databases in which the Citus extension is installed; instead of `database`.")
                        .with(Effect.RESTART)
                        .env("CITUS_DATABASES"),
                local(AgentKeys.BOOTSTRAP_METHOD).with(Effect.ONCE),
                local("bootstrap.initdb", INITDB_OPTIONS, "Options for initdb.").with(Effect.ONCE),
                local("bootstrap.pg_hba", LISTING, "Lines added to the initial pg_hba.conf.")
                        .with(Effect.ONCE),
                local(
                                "bootstrap.post_bootstrap",
                                TEXT,
                                "Command run after a new cluster is bootstrapped.")
                        .with(Effect.ONCE),
                local("bootstrap.post_init", TEXT, "Legacy name of `post_bootstrap`.")
                        .with(Effect.ONCE),
                local(
                                "bootstrap.users",
                                ANYTHING,
                                "No longer supported. Create users in `post_bootstrap`.")
                        .with(Effect.ONCE));
    }
}
