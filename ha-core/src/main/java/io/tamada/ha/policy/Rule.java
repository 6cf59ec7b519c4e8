package io.tamada.ha.policy;

import io.tamada.ha.model.MemberName;
import java.util.Locale;

/// The branches of the policy. Each rule has the same ID in the log, metrics, the journal and
/// `docs/decision-table.md`.
///
/// Each rule has a message for operators, in which `%s` is a placeholder for details. Messages that
/// match Patroni's must not change, because users alert on them.
public enum Rule {

    // ---- Leader lease
    LEASE_GONE(Topic.THE_LEASE, "lost the leader lease"),
    LEASE_REGAINED(
            Topic.THE_LEASE, "the leader key still names this member: reacquiring the lease"),

    RELEASE_FOR_ELECTION(
            Topic.THE_LEASE,
            "releasing the leader key: it names this member, but a standby must win an election first"),
    SUPERSEDED(Topic.THE_LEASE, "releasing the outdated leader key: %s"),
    WAIT_FOR_OWN_KEY(
            Topic.THE_LEASE,
            "the member key was written from another host or before a reboot: waiting for it to expire"),
    DUPLICATE_NAME(
            Topic.THE_LEASE,
            "Can't start; there is already a node named '{me}' running: give this member a unique name"),

    // ---- Cluster identity
    DATA_BROKEN(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "the data directory is not empty, but pg_control cannot be read: reinitialize this member"),
    RELEASE_BROKEN_DATA(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "released the leader key: pg_control cannot be read"),
    STOP_DETACHED(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "stopping PostgreSQL, which cannot be managed: %s"),
    STOP_FOREIGN(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "stopping PostgreSQL: its system identifier %s does not match the cluster system identifier %s"),
    FOREIGN_DATA(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "the local system identifier %s does not match the cluster system identifier %s: this data belongs to another cluster"),
    FOREIGN_LEADER(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "released the leader key: the local system identifier does not match the cluster"),
    PRIMARY_FIRST(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "the DCS has no initialize key and this member is a standby: start the agent on the primary first"),
    DELETE_LEFTOVER_KEY(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "deleting the key /%s of a previous cluster with this name"),
    CLAIM_CLUSTER(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "writing the system identifier %s to the initialize key"),

    // ---- Bootstrap and replica creation
    RELEASE_WITHOUT_DATA(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "released the leader key: the data directory is empty"),
    DATA_UNREADABLE(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "the data directory cannot be used: %s"),
    EMPTY_IN_PAUSE(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "running with empty data directory"),
    WIN_BOOTSTRAP(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "trying to bootstrap a new cluster"),
    BOOTSTRAP(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "trying to bootstrap a new cluster: acquired the initialize key"),
    BOOTSTRAP_STANDBY_LEADER(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "trying to bootstrap a new standby leader"),
    POST_BOOTSTRAP(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "running post_bootstrap"),
    STOP_INTERRUPTED_BOOTSTRAP(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "stopping PostgreSQL: its bootstrap was interrupted and has to be resumed"),
    WAIT_FOR_RECOVERY_END(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "waiting for end of recovery after bootstrap"),
    BOOTSTRAP_GUARD(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "activating fencing, if configured, before publishing the new cluster"),
    BOOTSTRAP_IDENTITY(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "publishing the system identifier of the new cluster"),
    BOOTSTRAP_CONFIG(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "publishing the configuration of the new cluster"),
    BOOTSTRAP_LEAD(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "acquiring the leader key of the new cluster"),
    BOOTSTRAPPED(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "initialized a new cluster"),
    BOOTSTRAP_TELL_AGAIN(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "failed to publish the new cluster in the DCS: retrying"),
    BOOTSTRAP_CANCEL(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "bootstrap failed: removing the initialize key"),
    BOOTSTRAP_DISCARD(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "bootstrap failed: moving the data directory aside"),
    BOOTSTRAP_ABANDONED(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "the bootstrap was abandoned by its member: removing the initialize key"),
    BOOTSTRAP_FAILED(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "failed to bootstrap the cluster"),
    CLONE(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "trying to bootstrap from %s"),
    CLONE_WITHOUT_LEADER(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "trying to bootstrap (without leader)"),
    CLONE_FAILED(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "failed to create the replica: %s"),
    WAIT_FOR_BOOTSTRAP(Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER, "waiting for leader to bootstrap"),

    // ---- PostgreSQL is down
    DOWN_IN_PAUSE(Topic.POSTGRESQL_IS_DOWN, "PostgreSQL is not running"),
    WAIT_FOR_RESUME(
            Topic.POSTGRESQL_IS_DOWN,
            "waiting for the end of maintenance mode, which does not permit %s"),
    RELEASE_DOWN_IN_PAUSE(
            Topic.POSTGRESQL_IS_DOWN, "removed leader lock because postgres is not running"),
    RELEASE_STEPPING_DOWN(
            Topic.POSTGRESQL_IS_DOWN, "released the leader key after stopping PostgreSQL"),
    WAIT_FOR_SUCCESSOR(
            Topic.POSTGRESQL_IS_DOWN,
            "released the leader key: waiting for another member to take over"),
    RELEASE_CANNOT_START(
            Topic.POSTGRESQL_IS_DOWN,
            "removed leader key after trying and failing to start postgres"),
    RELEASE_CRASHED(
            Topic.POSTGRESQL_IS_DOWN,
            "released the leader key for an immediate failover after a crash"),
    RELEASE_STORAGE(
            Topic.POSTGRESQL_IS_DOWN, "released the leader key because of a storage fault: %s"),
    WAIT_FOR_STORAGE(Topic.POSTGRESQL_IS_DOWN, "not starting PostgreSQL: %s"),
    START_FAILED(Topic.POSTGRESQL_IS_DOWN, "failed to start postgres: %s"),
    START_CRASHED_PRIMARY(Topic.POSTGRESQL_IS_DOWN, "starting primary after failure"),
    START_TO_PROMOTE(
            Topic.POSTGRESQL_IS_DOWN, "starting as readonly because i had the session lock"),
    START_STANDBY_LEADER(
            Topic.POSTGRESQL_IS_DOWN,
            "starting as a standby leader because i had the session lock"),
    START_STANDBY(Topic.POSTGRESQL_IS_DOWN, "starting as a secondary, upstream: %s"),
    RECOVER_IN_SINGLE_USER_MODE(
            Topic.POSTGRESQL_IS_DOWN, "doing crash recovery in a single user mode"),

    // ---- Divergence
    COMPARE_WITH_LEADER(Topic.DIVERGENCE, "comparing timelines with the leader"),
    DIVERGENCE_UNKNOWN(Topic.DIVERGENCE, "waiting to check whether the data has diverged: %s"),
    WAIT_FOR_LEADER_CHECKPOINT(
            Topic.DIVERGENCE, "waiting for the checkpoint of %s before pg_rewind"),
    REWIND(Topic.DIVERGENCE, "running pg_rewind: %s"),
    REWIND_FAILED(Topic.DIVERGENCE, "pg_rewind failed and will be retried: %s"),
    HALF_REWOUND(
            Topic.DIVERGENCE,
            "not starting PostgreSQL: pg_rewind was interrupted and left the data inconsistent"),
    DIVERGED_FOR_GOOD(
            Topic.DIVERGENCE,
            "not following the leader: the data has diverged and must be reinitialized: %s"),
    NEWER_TIMELINE_KEPT(
            Topic.DIVERGENCE,
            "not following or rewinding: the local data is on a later timeline than the leader"),
    CLONE_DIVERGED(Topic.DIVERGENCE, "reinitializing due to diverged timelines: %s"),
    CLONE_AFTER_REWIND_FAILED(Topic.DIVERGENCE, "reinitializing because pg_rewind failed: %s"),

    // ---- Leader race
    NOT_READY_FOR_RACE(
            Topic.NOBODY_LEADS,
            "the cluster has no leader, and PostgreSQL is not ready for the leader race"),
    FENCE_WITHOUT_LEASE(
            Topic.NOBODY_LEADS,
            "demoted self: a primary must not accept writes without the leader lease"),
    FENCE_OLD_TIMELINE(
            Topic.NOBODY_LEADS,
            "demoted self: the local timeline %s is behind the cluster timeline %s"),
    RETAKE_LEASE(
            Topic.NOBODY_LEADS,
            "the cluster has no leader and this member is a running primary: acquiring the leader lease"),
    RETAKE_LEASE_AGAIN(
            Topic.NOBODY_LEADS,
            "the leader key disappeared: retrying to acquire it while the other members wait for lease expiry"),
    WAIT_FOR_LEASE_END(
            Topic.NOBODY_LEADS,
            "the leader key disappeared early: waiting until the lease of %s expires or that member stops"),
    LEASE_NOT_REGAINED(
            Topic.NOBODY_LEADS,
            "the leader key names this member, which could not reacquire the lease"),
    PRIMARY_WITHOUT_LEASE_IN_PAUSE(Topic.NOBODY_LEADS, "continue to run as primary without lock"),
    RACE_AFTER_FAILED_PROMOTE(
            Topic.NOBODY_LEADS, "skipping the leader race after a recent failed promotion"),
    NO_RACE_IN_PAUSE(Topic.NOBODY_LEADS, "skipping the leader race: the cluster is paused"),
    NOT_ALLOWED_TO_PROMOTE(
            Topic.NOBODY_LEADS, "following a different leader because I am not allowed to promote"),
    NO_RACE_WITHOUT_WATCHDOG(
            Topic.NOBODY_LEADS, "skipping the leader race: the required watchdog is unavailable"),
    NO_RACE_WITHOUT_STORAGE(Topic.NOBODY_LEADS, "skipping the leader race: %s"),
    NO_RACE_WHILE_HUNG(
            Topic.NOBODY_LEADS, "skipping the leader race: PostgreSQL accepts no new connections"),
    NOT_IN_FAILSAFE(
            Topic.NOBODY_LEADS,
            "skipping the leader race: this member is not in the failsafe list"),
    PROMISE_MAY_RUN(
            Topic.NOBODY_LEADS,
            "skipping the leader race: this member may have given failsafe consent to a primary before it restarted"),
    NOT_SYNCHRONOUS(
            Topic.NOBODY_LEADS,
            "skipping the leader race: only synchronous standbys may be promoted: %s"),
    RACE_BACKOFF(
            Topic.NOBODY_LEADS,
            "wal position moved since last heart beat loop: %s s until the leader race"),
    STOP_RECEIVER(Topic.NOBODY_LEADS, "stopping the WAL receiver to make the WAL position final"),
    RECEIVER_STOPS(Topic.NOBODY_LEADS, "waiting for the WAL receiver to stop"),
    POSITION_IS_FINAL(
            Topic.NOBODY_LEADS, "the WAL receiver has stopped: the WAL position is final"),
    ASK_PEERS(Topic.NOBODY_LEADS, "requesting the WAL positions of %s"),
    ASK_CANDIDATE(Topic.NOBODY_LEADS, "checking the requested candidate %s"),
    CANDIDATE_GOES_FIRST(Topic.NOBODY_LEADS, "waiting for the requested candidate %s to take over"),
    OTHERS_GO_FIRST(Topic.NOBODY_LEADS, "waiting for another member to take over, as requested"),
    ASK_VOTES(Topic.NOBODY_LEADS, "requesting votes from %s"),
    TOO_FEW_VOTES(
            Topic.NOBODY_LEADS,
            "not promoting without the votes of %s of the %s failsafe members, because a primary may be running with majority consent; if they are permanently lost, turn failsafe_mode off and request a failover to a remaining member"),
    FAILSAFE_LIST_CHANGED(
            Topic.NOBODY_LEADS,
            "releasing the leader lease: the failsafe list may have changed since the lease was requested"),
    POSITIONS_NOT_FINAL(
            Topic.NOBODY_LEADS, "waiting for the final WAL positions of the other members"),
    WAIT_FOR_LIVE_PEERS(
            Topic.NOBODY_LEADS, "waiting for the WAL position of %s, which may be ahead"),
    DCS_OUTDATED(
            Topic.NOBODY_LEADS,
            "not promoting: the DCS is older than the data, and %s may have commits that this member lacks; start them, or accept the data loss with tamadactl failover"),
    WIN_RACE(Topic.NOBODY_LEADS, "acquiring the leader lease as the healthiest member"),
    LOST_RACE(Topic.NOBODY_LEADS, "failed to acquire the leader lease: checking for a new leader"),
    NOT_THE_HEALTHIEST(
            Topic.NOBODY_LEADS,
            "following a different leader because i am not the healthiest node: %s"),

    // ---- Leader
    GUARD(Topic.LEADING, "activating fencing, if configured"),
    GUARD_OFF_IN_PAUSE(
            Topic.LEADING, "deactivating fencing, if configured, while the cluster is paused"),
    DEMOTE_WITHOUT_WATCHDOG(Topic.LEADING, "demoting self because watchdog could not be activated"),
    NO_PROMOTION_WITHOUT_WATCHDOG(
            Topic.LEADING, "not promoting self because watchdog could not be activated"),
    LEASE_TOO_SHORT_TO_PROMOTE(
            Topic.LEADING, "postponing promotion until the lease is renewed: it expires in %s ms"),
    RESERVE_TIMELINE(Topic.LEADING, "reserving timeline %s before promotion"),
    TIMELINE_NOT_RESERVED(
            Topic.LEADING,
            "postponing promotion because the timeline could not be reserved in the DCS"),
    PROMOTE(Topic.LEADING, "promoted self to leader by acquiring session lock"),
    PROMOTE_FAILED(Topic.LEADING, "promotion failed and will be retried: %s"),
    CANNOT_PROMOTE(
            Topic.LEADING,
            "promotion failed %s times: stopping PostgreSQL so that another member can take over: %s"),
    PROMOTION_STALLED(
            Topic.LEADING,
            "the promotion makes no progress: stopping PostgreSQL so that the next candidate can take over"),
    PRE_PROMOTE_FAILED(Topic.LEADING, "promotion cancelled, releasing the leader key: %s"),
    RELEASE_NOT_PRIMARY_IN_PAUSE(
            Topic.LEADING, "removed leader lock because postgres is not running as primary"),
    LEADER_STOPS(Topic.LEADING, "PostgreSQL is stopping"),
    STILL_STARTING(Topic.LEADING, "PostgreSQL is still starting up, %s seconds until timeout"),
    START_TOO_SLOW(Topic.LEADING, "stopped PostgreSQL because of startup timeout"),
    UNRESPONSIVE(Topic.LEADING, "PostgreSQL is not responding: %s"),
    HUNG(Topic.LEADING, "stopped PostgreSQL because it was unresponsive for too long"),
    HAND_OVER_STORAGE(
            Topic.LEADING, "stopping PostgreSQL so that another member can take over: %s"),
    NO_SUCCESSOR(Topic.LEADING, "a failover is needed, but no member can take over: %s"),
    ASK_SUCCESSORS(Topic.LEADING, "checking whether %s can take over"),
    CLEAR_WON_REQUEST(Topic.LEADING, "clearing the request that led to this promotion"),
    CLEAR_REQUEST(Topic.LEADING, "clearing the switchover or failover request: %s"),
    HAND_OVER(Topic.LEADING, "switchover: demoting self in favor of %s"),
    WAIT_FOR_CANDIDATE(
            Topic.LEADING,
            "stopped for a switchover: keeping the leader key until the candidate has all WAL: %s"),
    GO_ON_LEADING(
            Topic.LEADING, "the switchover would lose commits: starting as the primary again: %s"),
    DEMOTE_CLUSTER(Topic.LEADING, "demoting to a standby cluster"),
    RESTORE_CONFIG(Topic.LEADING, "restoring the dynamic configuration in the DCS"),
    CHECKPOINT_AFTER_PROMOTE(Topic.LEADING, "starting the checkpoint after promotion"),
    PUBLISH_HISTORY(Topic.LEADING, "publishing the timeline history"),
    PUBLISH_STATUS(Topic.LEADING, "publishing WAL positions"),
    PUBLISH_FAILSAFE(Topic.LEADING, "publishing the failsafe list"),
    LEADS(Topic.LEADING, "no action. I am ({me}), the leader with the lock"),
    LEADS_STANDBY_CLUSTER(
            Topic.LEADING, "no action. I am ({me}), the standby leader with the lock"),
    FOLLOW_REMOTE(Topic.LEADING, "following the remote source"),
    FOLLOW_REMOTE_BY_RESTART(Topic.LEADING, "restarting to follow the remote source"),

    // ---- Synchronous replication
    SYNC_KEY(Topic.SYNCHRONOUS_REPLICATION, "publishing synchronous standbys %s with quorum %s"),
    SYNC_KEY_VOID(
            Topic.SYNCHRONOUS_REPLICATION, "removing all synchronous standbys from the DCS: %s"),
    SYNC_NAMES(Topic.SYNCHRONOUS_REPLICATION, "setting synchronous_standby_names to '%s'"),
    SYNC_OFF(
            Topic.SYNCHRONOUS_REPLICATION, "synchronous replication is off: removing the sync key"),
    SYNC_NAMES_OFF(
            Topic.SYNCHRONOUS_REPLICATION,
            "synchronous replication is off: clearing synchronous_standby_names"),
    SYNC_KEY_BEFORE_PROMOTION(
            Topic.SYNCHRONOUS_REPLICATION, "updating the sync key before promotion"),
    SYNC_NAMES_BEFORE_PROMOTION(
            Topic.SYNCHRONOUS_REPLICATION,
            "setting synchronous_standby_names to '%s' before promotion"),
    SYNC_NAMES_NOT_SET(
            Topic.SYNCHRONOUS_REPLICATION,
            "promotion cancelled, releasing the leader key: failed to set synchronous_standby_names: %s"),
    SYNC_KEY_RESTORED(
            Topic.SYNCHRONOUS_REPLICATION,
            "restoring the synchronous standbys from before the cancelled promotion"),
    SYNC_KEY_CHANGED(
            Topic.SYNCHRONOUS_REPLICATION,
            "postponing promotion because synchronous replication state was updated by somebody else"),
    GIVES_BACK_SYNC_DUTY(
            Topic.SYNCHRONOUS_REPLICATION,
            "requesting removal from the synchronous standbys before stopping"),

    // ---- Replica
    NOT_READY_TO_FOLLOW(Topic.FOLLOWING, "PostgreSQL is not ready to follow the leader yet"),
    FENCE_STALE_PRIMARY(
            Topic.FOLLOWING, "demoted self because {me} does not have the lock: the leader is %s"),
    FOLLOW(Topic.FOLLOWING, "changing the upstream to %s"),
    FOLLOW_BY_RESTART(Topic.FOLLOWING, "restarting to change the upstream to %s"),
    COPY_LOGICAL_SLOTS(
            Topic.FOLLOWING, "copying logical slots %s from %s, which restarts PostgreSQL"),
    PROVE_LOGICAL_SLOTS(
            Topic.FOLLOWING,
            "checking that %s retains the catalog rows for the copied logical slots %s"),
    CLONE_FOR_MISSING_WAL(Topic.FOLLOWING, "reinitializing because WAL is missing: %s"),
    PROBE_LEADER(
            Topic.FOLLOWING,
            "the leader lease is about to expire: checking whether %s is reachable"),
    RESUME_REPLAY(Topic.FOLLOWING, "resuming paused WAL replay"),
    FOLLOWS(Topic.FOLLOWING, "no action. I am ({me}), a secondary, and following a leader (%s)"),
    FOLLOWS_STANDBY_LEADER(
            Topic.FOLLOWING,
            "no action. I am ({me}), a secondary, and following a standby leader (%s)"),

    // ---- All members
    CONFIGURE(Topic.EVERY_MEMBER, "applying the dynamic configuration"),
    RESTART_HUNG(
            Topic.EVERY_MEMBER,
            "restarting PostgreSQL: it accepts no connections and makes no progress"),
    COMPLETE_SHUTDOWN(
            Topic.EVERY_MEMBER,
            "a shutdown started outside the agent is not completing: switching to a fast shutdown"),
    SYNC_SLOTS(Topic.EVERY_MEMBER, "synchronizing replication slots"),

    // ---- Background tasks
    KEEPS_LEASE_DURING_TASK(Topic.A_LONG_TASK_RUNS, "updated leader lock during %s"),
    TASK_RUNS(Topic.A_LONG_TASK_RUNS, "%s in progress"),
    STOPS_TO_HAND_OVER(
            Topic.A_LONG_TASK_RUNS,
            "%s in progress: keeping the leader key until a standby has the shutdown checkpoint"),
    RELEASE_EARLY(
            Topic.A_LONG_TASK_RUNS,
            "a standby has the shutdown checkpoint: releasing the leader key"),
    CRASH_RECOVERY_TOO_SLOW(
            Topic.A_LONG_TASK_RUNS, "crash recovery makes no progress: cancelling it"),
    COPY_STALLED(
            Topic.A_LONG_TASK_RUNS,
            "the copy makes no progress and its source %s has left the cluster: cancelling it"),
    LOST_LEASE_BEFORE_PROMOTE(Topic.A_LONG_TASK_RUNS, "lost leader before promote"),
    FENCE_DURING_TASK(Topic.A_LONG_TASK_RUNS, "lost leader lock during %s: stopping PostgreSQL"),
    BUSY_WITH_ANOTHER(Topic.A_LONG_TASK_RUNS, "refusing a request while another task is running"),
    CANCEL_FOR_REINITIALIZE(
            Topic.A_LONG_TASK_RUNS, "cancelling the running task for a forced reinitialize"),

    // ---- DCS unreachable
    STORE_SILENT(Topic.THE_STORE_IS_SILENT, "DCS is not accessible: %s"),
    STORE_SILENT_DURING_BOOTSTRAP(
            Topic.THE_STORE_IS_SILENT, "DCS is not accessible during bootstrap: %s"),
    STORE_SILENT_LEASE_LASTS(
            Topic.THE_STORE_IS_SILENT,
            "DCS is not accessible; the leader lease expires in %s s: %s"),
    ASK_CONSENT(
            Topic.THE_STORE_IS_SILENT,
            "DCS is not accessible: requesting failsafe consent from %s to remain primary"),
    LEADS_BY_CONSENT(
            Topic.THE_STORE_IS_SILENT,
            "continue to run as a leader because failsafe mode is enabled and enough members consent: %s"),
    STOP_BEFORE_EDGE(
            Topic.THE_STORE_IS_SILENT,
            "demoting self because DCS is not accessible and I was a leader: %s"),
    STOPS_BEFORE_EDGE(
            Topic.THE_STORE_IS_SILENT, "stopping PostgreSQL before the leader lease expires"),
    FENCE_AT_EDGE(
            Topic.THE_STORE_IS_SILENT,
            "stopping PostgreSQL by force before the leader lease expires: %s"),
    START_READ_ONLY(
            Topic.THE_STORE_IS_SILENT,
            "starting as a standby without an upstream until the DCS is accessible again"),

    // ---- Operator requests
    RESTART(Topic.OPERATORS_REQUESTS, "restarting PostgreSQL on request"),
    REINITIALIZE(Topic.OPERATORS_REQUESTS, "reinitializing on request"),
    ACCEPT_REQUEST(Topic.OPERATORS_REQUESTS, "request accepted"),
    REFUSE_REQUEST(Topic.OPERATORS_REQUESTS, "request refused: %s"),

    // ---- Agent shutdown
    LEAVE_CANCELS_TASK(Topic.THE_AGENT_ENDS, "shutting down: cancelling %s"),
    LEAVE_WAITS_FOR_TASK(Topic.THE_AGENT_ENDS, "shutting down: waiting for %s"),
    LEAVE_STOPS(Topic.THE_AGENT_ENDS, "shutting down: stopping PostgreSQL"),
    LEAVE_HANDS_OVER(
            Topic.THE_AGENT_ENDS,
            "shutting down: stopping PostgreSQL and handing over the leader role"),
    FENCE_LEAVING(Topic.THE_AGENT_ENDS, "shutting down: stopping PostgreSQL by force"),
    LEAVE_RELEASES(Topic.THE_AGENT_ENDS, "shutting down: releasing the leader key"),
    LEAVE(Topic.THE_AGENT_ENDS, "shutting down"),
    LEAVE_RUNNING(
            Topic.THE_AGENT_ENDS,
            "shutting down while the cluster is paused: PostgreSQL keeps running"),

    // ---- Internal errors
    NO_PROGRESS(Topic.A_BUG, "too many decisions in one HA cycle: starting a new cycle");

    /// The subject of a rule, and its section in the decision table.
    public enum Topic {
        THE_LEASE("Leader lease"),
        DOES_THE_DATA_BELONG_TO_THIS_CLUSTER("Cluster identity"),
        MAKING_A_CLUSTER_JOINING_A_CLUSTER("Bootstrap and replica creation"),
        POSTGRESQL_IS_DOWN("PostgreSQL is down"),
        DIVERGENCE("Divergence"),
        NOBODY_LEADS("Leader race"),
        LEADING("Leader"),
        SYNCHRONOUS_REPLICATION("Synchronous replication"),
        FOLLOWING("Replica"),
        EVERY_MEMBER("All members"),
        A_LONG_TASK_RUNS("Background tasks"),
        THE_STORE_IS_SILENT("DCS unreachable"),
        OPERATORS_REQUESTS("Operator requests"),
        THE_AGENT_ENDS("Agent shutdown"),
        A_BUG("Internal errors");

        private final String title;

        Topic(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private final Topic topic;
    private final String label = name().toLowerCase(Locale.ROOT);
    private final String sentence;

    Rule(Topic topic, String sentence) {
        this.topic = topic;
        this.sentence = sentence;
    }

    public Topic topic() {
        return topic;
    }

    /// Returns the message with its placeholders.
    public String sentence() {
        return sentence;
    }

    /// Returns the message with as many placeholders filled as there are details.
    String sentence(MemberName me, Object... details) {
        String text = sentence.replace("{me}", me.value());
        for (Object detail : details) {
            int gap = text.indexOf("%s");
            if (gap < 0) {
                break;
            }
            text = text.substring(0, gap) + detail + text.substring(gap + 2);
        }
        return text;
    }

    /// Returns the rule ID as it appears in logs, metrics and the journal.
    public String label() {
        return label;
    }
}
