package io.tamada.configuration;

import static io.tamada.configuration.AgentSettings.FILE;
import static io.tamada.configuration.AgentSettings.LISTING;
import static io.tamada.configuration.AgentSettings.MAPPING;
import static io.tamada.configuration.AgentSettings.OPTIONAL_FILE;
import static io.tamada.configuration.AgentSettings.OPTIONAL_TEXT;
import static io.tamada.configuration.AgentSettings.TEXT;
import static io.tamada.configuration.Setting.both;
import static io.tamada.configuration.Setting.dynamic;
import static io.tamada.configuration.Setting.local;

import io.tamada.configuration.Setting.Effect;
import io.tamada.configuration.Setting.Requirement;
import io.tamada.configuration.keys.PostgresKeys;
import io.tamada.ha.settings.DynamicKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The settings of the `postgresql` section.
final class PostgresSettingsList {

    /// Executables that `bin_name` can rename.
    private static final List<String> PROGRAMS =
            List.of(
                    "pg_ctl",
                    "initdb",
                    "pg_controldata",
                    "pg_basebackup",
                    "postgres",
                    "pg_isready",
                    "pg_rewind");

    static final List<String> USERS = List.of("superuser", "replication", "rewind");
    private static final List<String> CONNECTION_OPTIONS =
            List.of(
                    "sslmode",
                    "sslcert",
                    "sslkey",
                    "sslpassword",
                    "sslrootcert",
                    "sslcrl",
                    "sslcrldir",
                    "gssencmode",
                    "channel_binding",
                    "sslnegotiation");

    private static final ValueType BASEBACKUP_OPTIONS =
            new ValueType.Options(
                    Set.of(
                            "pgdata",
                            "format",
                            "wal-method",
                            "xlog-method",
                            "gzip",
                            "version",
                            "dbname",
                            "host",
                            "port",
                            "username",
                            "password"));
    private static final ValueType REWIND_OPTIONS =
            new ValueType.Options(
                    Set.of(
                            "target-pgdata",
                            "source-pgdata",
                            "source-server",
                            "write-recovery-conf",
                            "dry-run",
                            "restore-target-wal",
                            "config-file",
                            "no-ensure-shutdown",
                            "version",
                            "help"));

    static final List<Setting> ALL = all();

    private PostgresSettingsList() {}

    private static List<Setting> all() {
        List<Setting> all = new ArrayList<>();
        all.addAll(addressesAndPaths());
        all.addAll(users());
        all.addAll(server());
        all.addAll(toolsAndCallbacks());
        all.addAll(legacy());
        return List.copyOf(all);
    }

    private static List<Setting> addressesAndPaths() {
        ValueType address = new ValueType.Address(false);
        List<Setting> all =
                new ArrayList<>(
                        List.of(
                                local(
                                                "postgresql.listen",
                                                address,
                                                "Addresses and port on which PostgreSQL listens.")
                                        .with(Requirement.EXPECTED)
                                        .with(Effect.SERVER)
                                        .env("POSTGRESQL_LISTEN"),
                                local(
                                                "postgresql.connect_address",
                                                address,
                                                "Address at which other members and clients reach PostgreSQL.")
                                        .with(Requirement.EXPECTED)
                                        .env("POSTGRESQL_CONNECT_ADDRESS"),
                                local(
                                                "postgresql.proxy_address",
                                                address,
                                                "Address at which clients reach PostgreSQL through a proxy.")
                                        .env("POSTGRESQL_PROXY_ADDRESS"),
                                local("postgresql.data_dir", FILE, "PostgreSQL data directory.")
                                        .with(Requirement.REQUIRED)
                                        .with(Effect.RESTART)
                                        .env("POSTGRESQL_DATA_DIR"),
                                local(
                                                "postgresql.config_dir",
                                                OPTIONAL_FILE,
                                                "Directory of the PostgreSQL configuration files. Default: `data_dir`.")
                                        .with(Effect.RESTART)
                                        .env("POSTGRESQL_CONFIG_DIR"),
                                both(PostgresKeys.CONFIG_BASE_NAME).with(Effect.RESTART),
                                local(
                                                "postgresql.bin_dir",
                                                OPTIONAL_FILE,
                                                "Directory of the PostgreSQL binaries. Default: search `PATH`, and then the distribution's directory of the data's version or of the only installed one.")
                                        .with(Effect.RESTART)
                                        .env("POSTGRESQL_BIN_DIR"),
                                both(PostgresKeys.DATABASE).with(Effect.RESTART),
                                local(
                                                "postgresql.pgpass",
                                                OPTIONAL_FILE,
                                                "Password file that the agent writes for replication. Two members must not name the same file. If it is not set, each member uses its own `~/tamada-ID.pgpass`, and keeps a copy in `~/pgpass` unless another cluster writes there.")
                                        .withDefault("~/pgpass")
                                        .with(Effect.RESTART)
                                        .env("POSTGRESQL_PGPASS")));
        for (String program : PROGRAMS) {
            all.add(
                    both(
                                    "postgresql.bin_name." + program,
                                    TEXT,
                                    "Alternative name of the executable " + program + ".")
                            .env("POSTGRESQL_BIN_" + program.toUpperCase(Locale.ROOT)));
        }
        return all;
    }

    private static List<Setting> users() {
        List<Setting> all = new ArrayList<>();
        for (String user : USERS) {
            String path = "postgresql.authentication." + user + ".";
            String variable = user.toUpperCase(Locale.ROOT) + "_";
            all.add(
                    local(path + "username", TEXT, "Name of the " + user + " account.")
                            .with(
                                    user.equals("rewind")
                                            ? Requirement.OPTIONAL
                                            : Requirement.EXPECTED)
                            .env(variable + "USERNAME"));
            all.add(
                    local(path + "password", OPTIONAL_TEXT, "Password of this user.")
                            .env(variable + "PASSWORD")
                            .asSecret());
            for (String option : CONNECTION_OPTIONS) {
                Setting setting =
                        local(
                                        path + option,
                                        OPTIONAL_TEXT,
                                        "The libpq connection option " + option + ".")
                                .env(variable + option.toUpperCase(Locale.ROOT));
                all.add(option.equals("sslpassword") ? setting.asSecret() : setting);
            }
        }
        return all;
    }

    private static List<Setting> server() {
        List<Setting> all =
                new ArrayList<>(
                        List.of(
                                both(
                                        "postgresql.parameters",
                                        MAPPING,
                                        "PostgreSQL configuration parameters."),
                                both("postgresql.pg_hba", LISTING, "Lines of pg_hba.conf."),
                                both(
                                        "postgresql.pg_ident",
                                        LISTING,
                                        "Lines of pg_ident.conf. The mapping `tamada_agent` is kept while a rule in pg_hba.conf names it."),
                                both(
                                        "postgresql.pg_hosts",
                                        LISTING,
                                        "Lines of pg_hosts.conf; PostgreSQL 19 and later."),
                                both(
                                        "postgresql.custom_conf",
                                        OPTIONAL_FILE,
                                        "File included instead of the original postgresql.conf."),
                                both(
                                        "postgresql.recovery_conf",
                                        MAPPING,
                                        "Additional recovery settings for a standby."),
                                both(PostgresKeys.USE_UNIX_SOCKET),
                                both(PostgresKeys.USE_UNIX_SOCKET_REPL),
                                local(
                                                "postgresql.server_log",
                                                FILE,
                                                "File that receives PostgreSQL's stderr: the output until `logging_collector` starts, or the whole log if that is off. The last 32 MB are kept.")
                                        .with(Effect.RESTART),
                                both("postgresql.krbsrvname", TEXT, "Kerberos service name."),
                                dynamic(DynamicKeys.USE_SLOTS)));
        for (String role : List.of("primary", "replica", "standby_leader")) {
            all.add(
                    both(
                            "postgresql.parameters_" + role,
                            MAPPING,
                            "Parameters while the role is " + role + "."));
            all.add(
                    both(
                            "postgresql.pg_hba_" + role,
                            LISTING,
                            "Lines of pg_hba.conf while the role is " + role + "."));
            all.add(
                    both(
                            "postgresql.pg_ident_" + role,
                            LISTING,
                            "Lines of pg_ident.conf while the role is " + role + "."));
            all.add(
                    both(
                            "postgresql.pg_hosts_" + role,
                            LISTING,
                            "Lines of pg_hosts.conf while the role is " + role + "."));
        }
        return all;
    }

    private static List<Setting> toolsAndCallbacks() {
        List<Setting> all =
                new ArrayList<>(
                        List.of(
                                both(PostgresKeys.CREATE_REPLICA_METHODS, LISTING),
                                both(
                                        "postgresql.create_replica_method",
                                        LISTING,
                                        "Legacy name of `create_replica_methods`."),
                                both(
                                        "postgresql.basebackup",
                                        BASEBACKUP_OPTIONS,
                                        "Options for pg_basebackup."),
                                both("postgresql.rewind", REWIND_OPTIONS, "Options for pg_rewind."),
                                both(PostgresKeys.USE_PG_REWIND),
                                both(PostgresKeys.REMOVE_DATA_DIRECTORY_ON_REWIND_FAILURE),
                                both(PostgresKeys.REMOVE_DATA_DIRECTORY_ON_DIVERGED_TIMELINES),
                                both(PostgresKeys.REMOVE_DATA_DIRECTORY_ON_MISSING_WAL),
                                both(PostgresKeys.TRIAL_START),
                                both(
                                        "postgresql.keep_diverged_wal",
                                        TEXT,
                                        "Directory in which the WAL of lost commits is saved before a rewind or a clone discards them. Default: `DATA_DIR.diverged`."),
                                both(PostgresKeys.PG_CTL_TIMEOUT),
                                both(
                                        "postgresql.pre_promote",
                                        TEXT,
                                        "Command run before promotion. The promotion is aborted if it fails or exceeds `pg_ctl_timeout`."),
                                both(
                                        "postgresql.post_upgrade",
                                        TEXT,
                                        "Command run on the leader before the primary starts after a [major upgrade](../upgrades.md#wal-archive) or its rollback. Limited to `pg_ctl_timeout`."),
                                both(
                                        "postgresql.before_stop",
                                        TEXT,
                                        "Command run before PostgreSQL is stopped. Limited to `pg_ctl_timeout`.")));
        for (String event :
                List.of("on_start", "on_stop", "on_restart", "on_reload", "on_role_change")) {
            all.add(
                    both(
                            "postgresql.callbacks." + event,
                            TEXT,
                            "Callback for this event, run as `command action role scope`."));
        }
        return all;
    }

    private static List<Setting> legacy() {
        return List.of(
                local(
                        "postgresql.replication",
                        MAPPING,
                        "Legacy location of `authentication.replication`."),
                local(
                        "postgresql.superuser",
                        MAPPING,
                        "Legacy location of `authentication.superuser`."),
                local(
                        "postgresql.pg_rewind",
                        MAPPING,
                        "Legacy location of `authentication.rewind`."),
                local("postgresql.name", TEXT, "Legacy location of the top-level `name`."));
    }
}
