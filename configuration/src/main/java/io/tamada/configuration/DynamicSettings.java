package io.tamada.configuration;

import static io.tamada.configuration.AgentSettings.FLAG;
import static io.tamada.configuration.AgentSettings.LISTING;
import static io.tamada.configuration.AgentSettings.MAPPING;
import static io.tamada.configuration.AgentSettings.OPTIONAL_TEXT;
import static io.tamada.configuration.AgentSettings.bytes;
import static io.tamada.configuration.AgentSettings.choice;
import static io.tamada.configuration.AgentSettings.number;
import static io.tamada.configuration.AgentSettings.seconds;
import static io.tamada.configuration.Setting.dynamic;

import io.tamada.ha.model.HaTimings;
import java.util.List;

/// The cluster-wide settings stored in the DCS, except those in the `postgresql` section.
final class DynamicSettings {

    static final List<Setting> ALL =
            List.of(
                    dynamic(
                                    "profile",
                                    choice("default", "fast", "wan"),
                                    "Selects the defaults of `ttl`, `loop_wait` and `retry_timeout`. `default`: 30, 10, 10; `fast`: 5, 1, 2; `wan`: 60, 10, 20.")
                            .or("default"),
                    dynamic(
                                    "ttl",
                                    number(HaTimings.TTL_MIN, Integer.MAX_VALUE),
                                    "Duration of the leader lease, in seconds. The lease expires if it is not renewed within this time.")
                            .or("30"),
                    dynamic(
                                    "loop_wait",
                                    number(1, Integer.MAX_VALUE),
                                    "Maximum time between two HA cycles, in seconds.")
                            .or("10"),
                    dynamic(
                                    "retry_timeout",
                                    number(1, Integer.MAX_VALUE),
                                    "Timeout for DCS and PostgreSQL operations, in seconds.")
                            .or("10"),
                    dynamic(
                                    "maximum_lag_on_failover",
                                    bytes(0),
                                    "Maximum lag of a failover candidate, measured from the leader's last published WAL position. WAL that synchronous standbys have not confirmed does not count. Data loss can exceed this value.")
                            .or("1048576"),
                    dynamic(
                                    "maximum_lag_on_syncnode",
                                    bytes(-1),
                                    "Maximum lag of a synchronous standby before it is replaced. -1 means no limit.")
                            .or("-1"),
                    dynamic(
                                    "max_timelines_history",
                                    number(0, Integer.MAX_VALUE),
                                    "Maximum number of timeline history entries kept in the DCS. 0 keeps all.")
                            .or("0"),
                    dynamic(
                                    "primary_start_timeout",
                                    seconds(0),
                                    "Maximum time that a primary that is starting or not accepting connections can make no progress before a failover.")
                            .or("300"),
                    dynamic(
                            "master_start_timeout",
                            seconds(0),
                            "Legacy name of `primary_start_timeout`."),
                    dynamic(
                                    "primary_stop_timeout",
                                    seconds(0),
                                    "Maximum time to wait for the primary to stop in synchronous mode. 0 disables the timeout.")
                            .or("0"),
                    dynamic(
                            "master_stop_timeout",
                            seconds(0),
                            "Legacy name of `primary_stop_timeout`."),
                    dynamic(
                                    "primary_race_backoff",
                                    seconds(0),
                                    "Time for which a standby postpones the leader race while it is still receiving WAL.")
                            .or("0"),
                    dynamic(
                                    "synchronous_mode",
                                    choice(
                                            "on", "true", "yes", "1", "off", "false", "no", "0",
                                            "quorum"),
                                    "Enables synchronous replication. `quorum` selects quorum commit.")
                            .or("off"),
                    dynamic(
                                    "synchronous_mode_strict",
                                    FLAG,
                                    "Blocks commits while no synchronous standby is available.")
                            .or("false"),
                    dynamic(
                                    "synchronous_node_count",
                                    number(1, Integer.MAX_VALUE),
                                    "Number of synchronous standbys.")
                            .or("1"),
                    dynamic(
                                    "synchronous_standby_timeout",
                                    number(0, Integer.MAX_VALUE),
                                    "Seconds for which commits wait for a synchronous standby that acknowledges nothing, before a standby that has the WAL replaces it. 0 disables this.")
                            .or("2"),
                    dynamic(
                                    "synchronous_cross_site",
                                    choice(
                                            "any",
                                            "prefer_local",
                                            "prefer_remote",
                                            "local_only",
                                            "remote_only",
                                            "balanced"),
                                    "The sites from which the primary takes its synchronous standbys.")
                            .or("any"),
                    dynamic(
                                    "failsafe_mode",
                                    choice(
                                            "on", "true", "yes", "1", "off", "false", "no", "0",
                                            "quorum"),
                                    "Keeps the primary running while the DCS is unreachable, if all other members consent. With `quorum`, a majority is enough, and a failover also requires the votes of a majority.")
                            .or("off"),
                    dynamic(
                                    "check_timeline",
                                    FLAG,
                                    "Excludes failover candidates that are not on the latest timeline. The cluster then has no leader if a new primary is lost before a standby has followed it.")
                            .or("false"),
                    dynamic(
                                    "pause",
                                    FLAG,
                                    "Maintenance mode: disables automatic failover and other automatic actions.")
                            .or("false"),
                    dynamic(
                            "standby_cluster",
                            MAPPING,
                            "Makes this cluster a standby cluster that replicates from a remote primary."),
                    dynamic(
                            "standby_cluster.host",
                            OPTIONAL_TEXT,
                            "Host of the remote primary, or a comma-separated list of hosts."),
                    dynamic(
                            "standby_cluster.port",
                            number(1, 65_535),
                            "Port of the remote primary."),
                    dynamic(
                            "standby_cluster.primary_slot_name",
                            OPTIONAL_TEXT,
                            "Replication slot to use on the remote primary."),
                    dynamic(
                            "standby_cluster.create_replica_methods",
                            LISTING,
                            "Methods used to clone the standby leader from the remote primary."),
                    dynamic(
                            "standby_cluster.restore_command",
                            OPTIONAL_TEXT,
                            "Command that restores WAL from the remote primary's archive."),
                    dynamic(
                            "standby_cluster.archive_cleanup_command",
                            OPTIONAL_TEXT,
                            "Command that removes WAL that is no longer needed from the archive."),
                    dynamic(
                            "standby_cluster.recovery_min_apply_delay",
                            OPTIONAL_TEXT,
                            "Delay before the standby leader applies WAL."),
                    dynamic(
                                    "archived_timeline",
                                    number(0, Integer.MAX_VALUE),
                                    "Confirms that backups are restorable up to this timeline, which ends the primary's alarms `timeline_gap` and `archive_incomplete`. Ignored if above the current timeline.")
                            .or("0"),
                    dynamic(
                                    "member_slots_ttl",
                                    seconds(0),
                                    "Time for which the replication slot of an absent member is retained.")
                            .or("1800"),
                    dynamic(
                                    "manage_synchronized_standby_slots",
                                    FLAG,
                                    "In synchronous mode on PostgreSQL 17 and later, sets `synchronized_standby_slots` to the slots of the synchronous standbys.")
                            .or("false"),
                    dynamic("slots", MAPPING, "Permanent replication slots, by name."),
                    dynamic("permanent_slots", MAPPING, "Legacy name of `slots`."),
                    dynamic("permanent_replication_slots", MAPPING, "Legacy name of `slots`."),
                    dynamic(
                            "ignore_slots",
                            LISTING,
                            "Replication slots that the agent does not manage or drop."),
                    dynamic(
                                    "citus_retired",
                                    FLAG,
                                    "Retires this Citus worker group: the coordinator removes it from `pg_dist_node` when it has no shards.")
                            .or("false"),
                    dynamic(
                            "chaos",
                            choice("allowed"),
                            "Marks a test cluster: allows `tamadactl chaos` to inject faults."));

    private DynamicSettings() {}
}
