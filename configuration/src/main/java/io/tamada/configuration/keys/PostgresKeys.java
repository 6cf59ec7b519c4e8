package io.tamada.configuration.keys;

import io.tamada.ha.settings.Key.Amount;
import io.tamada.ha.settings.Key.Flag;
import io.tamada.ha.settings.Key.Text;
import io.tamada.ha.settings.Key.Unit;

/// The settings of the `postgresql` section that have a default.
public final class PostgresKeys {

    public static final Text CONFIG_BASE_NAME =
            new Text(
                    "postgresql.config_base_name",
                    "postgresql",
                    "Base name of the configuration file.");

    public static final Text DATABASE =
            new Text("postgresql.database", "postgres", "Database that the agent connects to.");

    public static final Flag USE_UNIX_SOCKET =
            new Flag(
                    "postgresql.use_unix_socket",
                    false,
                    "Makes the agent connect to PostgreSQL through the Unix socket.");

    public static final Flag USE_UNIX_SOCKET_REPL =
            new Flag(
                    "postgresql.use_unix_socket_repl",
                    false,
                    "Makes local replication connections use the Unix socket.");

    public static final Text CREATE_REPLICA_METHODS =
            new Text(
                    "postgresql.create_replica_methods",
                    "basebackup",
                    "Methods for creating a replica, tried in order.");

    public static final Flag USE_PG_REWIND =
            new Flag(
                    "postgresql.use_pg_rewind",
                    false,
                    "Uses pg_rewind to rejoin a former primary whose timeline has diverged.");

    public static final Flag REMOVE_DATA_DIRECTORY_ON_REWIND_FAILURE =
            new Flag(
                    "postgresql.remove_data_directory_on_rewind_failure",
                    false,
                    "Removes the data directory and clones the member again if pg_rewind fails.");

    public static final Flag REMOVE_DATA_DIRECTORY_ON_DIVERGED_TIMELINES =
            new Flag(
                    "postgresql.remove_data_directory_on_diverged_timelines",
                    false,
                    "Removes the data directory and clones the member again if its timeline has diverged.");

    public static final Flag REMOVE_DATA_DIRECTORY_ON_MISSING_WAL =
            new Flag(
                    "postgresql.remove_data_directory_on_missing_wal",
                    false,
                    "Removes the data directory and clones the member again if the upstream server no longer has the required WAL.");

    public static final Flag TRIAL_START =
            new Flag(
                    "postgresql.trial_start",
                    true,
                    "Tests each change of the parameters and access rules in a temporary server. A change is not applied if it fails, or would lock out the agent or replication.");

    public static final Amount PG_CTL_TIMEOUT =
            new Amount(
                    "postgresql.pg_ctl_timeout",
                    Unit.SECONDS,
                    60,
                    1,
                    86_400,
                    "Timeout for a PostgreSQL start, stop or restart. An operation that is still making progress continues.");

    private PostgresKeys() {}
}
