package io.tamada.ha.settings;

import io.tamada.ha.settings.Key.Amount;
import io.tamada.ha.settings.Key.Choice;
import io.tamada.ha.settings.Key.Flag;
import io.tamada.ha.settings.Key.Unit;
import java.util.List;

/// The cluster-wide settings that have a default.
public final class DynamicKeys {

    public static final int TTL_MIN = 3;

    public static final Choice PROFILE =
            new Choice(
                    "profile",
                    "default",
                    List.of("default", "fast", "wan"),
                    "Selects the defaults of `ttl`, `loop_wait` and `retry_timeout`. `default`: 30, 10, 10; `fast`: 5, 1, 2; `wan`: 60, 10, 20.");

    public static final Amount TTL =
            new Amount(
                    "ttl",
                    Unit.NONE,
                    30,
                    TTL_MIN,
                    Integer.MAX_VALUE,
                    "Duration of the leader lease, in seconds. The lease expires if it is not renewed within this time.");

    public static final Amount LOOP_WAIT =
            new Amount(
                    "loop_wait",
                    Unit.NONE,
                    10,
                    1,
                    Integer.MAX_VALUE,
                    "Maximum time between two HA cycles, in seconds.");

    public static final Amount RETRY_TIMEOUT =
            new Amount(
                    "retry_timeout",
                    Unit.NONE,
                    10,
                    1,
                    Integer.MAX_VALUE,
                    "Timeout for DCS and PostgreSQL operations, in seconds.");

    public static final Amount MAXIMUM_LAG_ON_FAILOVER =
            new Amount(
                    "maximum_lag_on_failover",
                    Unit.BYTES,
                    1_048_576,
                    0,
                    Long.MAX_VALUE,
                    "Maximum lag of a failover candidate, measured from the leader's last published WAL position. WAL that synchronous standbys have not confirmed does not count. Data loss can exceed this value.");

    public static final Amount MAXIMUM_LAG_ON_SYNCNODE =
            new Amount(
                    "maximum_lag_on_syncnode",
                    Unit.BYTES,
                    -1,
                    -1,
                    Long.MAX_VALUE,
                    "Maximum lag of a synchronous standby before it is replaced. -1 means no limit.");

    public static final Amount MAX_TIMELINES_HISTORY =
            new Amount(
                    "max_timelines_history",
                    Unit.NONE,
                    0,
                    0,
                    Integer.MAX_VALUE,
                    "Maximum number of timeline history entries kept in the DCS. 0 keeps all.");

    public static final Amount PRIMARY_START_TIMEOUT =
            new Amount(
                    "primary_start_timeout",
                    Unit.SECONDS,
                    300,
                    0,
                    Integer.MAX_VALUE,
                    "Maximum time that a primary that is starting or not accepting connections can make no progress before a failover.");

    public static final Amount PRIMARY_STOP_TIMEOUT =
            new Amount(
                    "primary_stop_timeout",
                    Unit.SECONDS,
                    0,
                    0,
                    Integer.MAX_VALUE,
                    "Maximum time to wait for the primary to stop in synchronous mode. 0 disables the timeout.");

    public static final Amount PRIMARY_RACE_BACKOFF =
            new Amount(
                    "primary_race_backoff",
                    Unit.SECONDS,
                    0,
                    0,
                    Integer.MAX_VALUE,
                    "Time for which a standby postpones the leader race while it is still receiving WAL.");

    public static final Choice SYNCHRONOUS_MODE =
            new Choice(
                    "synchronous_mode",
                    "off",
                    List.of("on", "true", "yes", "1", "off", "false", "no", "0", "quorum"),
                    "Enables synchronous replication. `quorum` selects quorum commit. A new cluster gets `true` unless `bootstrap.dcs` names this setting or `maximum_lag_on_failover`.");

    public static final Flag SYNCHRONOUS_MODE_STRICT =
            new Flag(
                    "synchronous_mode_strict",
                    false,
                    "Blocks commits while no synchronous standby is available.");

    public static final Amount SYNCHRONOUS_NODE_COUNT =
            new Amount(
                    "synchronous_node_count",
                    Unit.NONE,
                    1,
                    1,
                    Integer.MAX_VALUE,
                    "Number of synchronous standbys.");

    public static final Amount SYNCHRONOUS_STANDBY_TIMEOUT =
            new Amount(
                    "synchronous_standby_timeout",
                    Unit.SECONDS,
                    2,
                    0,
                    Integer.MAX_VALUE,
                    "Seconds for which commits wait for a synchronous standby that acknowledges nothing, before a standby that has the WAL replaces it. 0 disables this.");

    public static final Choice SYNCHRONOUS_CROSS_SITE =
            new Choice(
                    "synchronous_cross_site",
                    "any",
                    List.of(
                            "any",
                            "prefer_local",
                            "prefer_remote",
                            "local_only",
                            "remote_only",
                            "balanced"),
                    "The sites from which the primary takes its synchronous standbys.");

    public static final Choice FAILSAFE_MODE =
            new Choice(
                    "failsafe_mode",
                    "off",
                    List.of("on", "true", "yes", "1", "off", "false", "no", "0", "quorum"),
                    "Keeps the primary running while the DCS is unreachable, if all other members consent. With `quorum`, a majority is enough, and a failover also requires the votes of a majority.");

    public static final Flag CHECK_TIMELINE =
            new Flag(
                    "check_timeline",
                    false,
                    "Excludes failover candidates that are not on the latest timeline. The cluster then has no leader if a new primary is lost before a standby has followed it.");

    public static final Flag PAUSE =
            new Flag(
                    "pause",
                    false,
                    "Maintenance mode: disables automatic failover and other automatic actions.");

    public static final Amount ARCHIVED_TIMELINE =
            new Amount(
                    "archived_timeline",
                    Unit.NONE,
                    0,
                    0,
                    Integer.MAX_VALUE,
                    "Confirms that backups are restorable up to this timeline, which ends the primary's alarms `timeline_gap` and `archive_incomplete`. Ignored if above the current timeline.");

    public static final Amount MEMBER_SLOTS_TTL =
            new Amount(
                    "member_slots_ttl",
                    Unit.SECONDS,
                    1800,
                    0,
                    Integer.MAX_VALUE,
                    "Time for which the replication slot of an absent member is retained.");

    public static final Flag MANAGE_SYNCHRONIZED_STANDBY_SLOTS =
            new Flag(
                    "manage_synchronized_standby_slots",
                    true,
                    "In synchronous mode on PostgreSQL 17 and later, sets `synchronized_standby_slots` to the slots of the synchronous standbys. If the key is absent, this needs a permanent logical slot or `sync_replication_slots`, and at least PostgreSQL 17.7 or 18.1; your own value of the parameter is kept.");

    public static final Flag CITUS_RETIRED =
            new Flag(
                    "citus_retired",
                    false,
                    "Retires this Citus worker group: the coordinator removes it from `pg_dist_node` when it has no shards.");

    public static final Flag USE_SLOTS =
            new Flag("postgresql.use_slots", true, "Enables replication slots for members.");

    private DynamicKeys() {}
}
