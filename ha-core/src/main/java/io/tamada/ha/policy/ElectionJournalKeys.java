package io.tamada.ha.policy;

/// The keys and values with which the winner of an election records in its journal how the former
/// leader's term ended. The former leader's own journal may be unavailable. These strings are
/// stored, and must not change.
public final class ElectionJournalKeys {

    /// The key for the name of the former leader. It is absent if that is unknown.
    public static final String FORMER_LEADER = "former_leader";

    /// The key for the time at which the former leader was last seen to renew its lease, in
    /// ISO-8601 format. It is absent unless that leader had stopped renewing.
    public static final String FORMER_SEEN = "former_leader_seen";

    /// The key for the cause of the leader change, which is one of the values below. It is absent
    /// if the change was not planned.
    public static final String CAUSE = "cause";

    public static final String SWITCHOVER = "switchover";
    public static final String MANUAL_FAILOVER = "manual_failover";
    public static final String SHUTDOWN = "shutdown";

    private ElectionJournalKeys() {}
}
