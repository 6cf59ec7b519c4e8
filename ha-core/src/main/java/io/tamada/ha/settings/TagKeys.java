package io.tamada.ha.settings;

import io.tamada.ha.settings.Key.Amount;
import io.tamada.ha.settings.Key.Flag;
import io.tamada.ha.settings.Key.Unit;

/// The tags of a member that have a default.
public final class TagKeys {

    public static final Flag NOFAILOVER =
            new Flag("tags.nofailover", false, "Prevents this member from becoming the leader.");

    public static final Amount FAILOVER_PRIORITY =
            new Amount(
                    "tags.failover_priority",
                    Unit.NONE,
                    1,
                    Integer.MIN_VALUE,
                    Integer.MAX_VALUE,
                    "Failover priority among candidates at the same WAL position. The highest value wins; 0 prevents the member from becoming the leader.");

    public static final Flag NOSYNC =
            new Flag(
                    "tags.nosync",
                    false,
                    "Prevents this member from becoming a synchronous standby.");

    public static final Amount SYNC_PRIORITY =
            new Amount(
                    "tags.sync_priority",
                    Unit.NONE,
                    1,
                    Integer.MIN_VALUE,
                    Integer.MAX_VALUE,
                    "Priority for selection as a synchronous standby. Higher values are preferred; 0 excludes the member.");

    public static final Flag NOLOADBALANCE =
            new Flag(
                    "tags.noloadbalance",
                    false,
                    "Excludes this member from read load balancing: `/replica` returns 503.");

    public static final Flag CLONEFROM =
            new Flag(
                    "tags.clonefrom",
                    false,
                    "Makes this member a preferred source of base backups.");

    public static final Flag NOSTREAM =
            new Flag(
                    "tags.nostream",
                    false,
                    "Disables streaming replication: the member restores WAL from the archive only.");

    private TagKeys() {}
}
