package io.tamada.ha.policy;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.upgrade.UpgradeTask;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The branches of the policy. Each rule has the same ID in the log, metrics, the journal and
/// `docs/reference/decision-table.md`.
///
/// Each rule has a message for operators, in which `%s` is a placeholder for details. Messages that
/// match Patroni's must not change, because users alert on them.
///
/// The first rule of each section names the topic of that section.
public enum Rule {
    LEASE_GONE(Topic.THE_LEASE, "lost the leader lease"),
    LEASE_REGAINED("the leader key still names this member: reacquiring the lease"),

    RELEASE_FOR_ELECTION(
            "releasing the leader key: it names this member, but a standby must win an election first"),
    SUPERSEDED("releasing the outdated leader key: %s"),
    WAIT_FOR_OWN_KEY(
            "the member key was written from another host or before a reboot: waiting for it to expire"),
    DUPLICATE_NAME(
            "Can't start; there is already a node named '{me}' running: give this member a unique name"),

    DATA_BROKEN(
            Topic.DOES_THE_DATA_BELONG_TO_THIS_CLUSTER,
            "not starting PostgreSQL: pg_control is damaged"),
    RELEASE_BROKEN_DATA("released the leader key: pg_control is damaged"),
    WAIT_FOR_HOST("the state of the data is not known yet: %s"),
    RELEASE_HOST_FAULT("released the leader key, because PostgreSQL cannot be started in time: %s"),
    STOP_DETACHED("stopping PostgreSQL, which cannot be managed: %s"),
    STOP_FOREIGN(
            "stopping PostgreSQL: its system identifier %s does not match the cluster system identifier %s"),
    FOREIGN_DATA(
            "the local system identifier %s does not match the cluster system identifier %s: this data belongs to another cluster"),
    FOREIGN_LEADER(
            "released the leader key: the local system identifier does not match the cluster"),
    PRIMARY_FIRST(
            "the DCS has no initialize key and this member is a standby: start the agent on the primary first"),
    ASK_RECORDS(
            "the DCS may be outdated: asking %s for the last state of the cluster that they have seen"),
    ASK_MEMBERS(
            "the DCS is older than the cluster state that this member last saw: requesting the status of %s"),
    ASK_UPSTREAM("the DCS is empty: checking whether the last upstream %s is in service"),
    REPLACE_OLD_CONFIG("the DCS has gone back to an earlier configuration: writing the latest one"),
    READ_WAL_END(
            "checking that the data directory still has all the WAL that this member has written"),
    MEMBERS_IN_OTHER_DCS(
            "skipping the leader race: this DCS is outdated, and %s may be using another DCS"),
    LEADER_IN_OTHER_DCS(
            "skipping the leader race: this DCS is outdated, and %s is the leader in another DCS"),
    DELETE_LEFTOVER_KEY("deleting the key /%s of a previous cluster with this name"),
    CLAIM_CLUSTER("writing the system identifier %s to the initialize key"),

    RELEASE_WITHOUT_DATA(
            Topic.MAKING_A_CLUSTER_JOINING_A_CLUSTER,
            "released the leader key: the data directory has no usable data"),
    DATA_UNREADABLE("the data directory cannot be used: %s"),
    EMPTY_IN_PAUSE("running with empty data directory"),
    ASK_PARTNERS("there is no cluster yet: checking that the partners in the DCS have registered"),
    WAIT_FOR_PARTNERS(
            "not creating a cluster: a partner that has not registered yet may be configured to restore it from a backup: %s"),
    WAIT_FOR_RESTORE("not creating a cluster: %s is configured to restore it from a backup"),
    WIN_BOOTSTRAP("trying to bootstrap a new cluster"),
    BOOTSTRAP("trying to bootstrap a new cluster: acquired the initialize key"),
    BOOTSTRAP_STANDBY_LEADER("trying to bootstrap a new standby leader"),
    POST_BOOTSTRAP("running post_bootstrap"),
    STOP_INTERRUPTED_BOOTSTRAP(
            "stopping PostgreSQL: its bootstrap was interrupted and has to be resumed"),
    WAIT_FOR_RECOVERY_END("waiting for end of recovery after bootstrap"),
    BOOTSTRAP_GUARD("activating fencing, if configured, before publishing the new cluster"),
    BOOTSTRAP_IDENTITY("publishing the system identifier of the new cluster"),
    BOOTSTRAP_CONFIG("publishing the configuration of the new cluster"),
    BOOTSTRAP_LEAD("acquiring the leader key of the new cluster"),
    BOOTSTRAPPED("initialized a new cluster"),
    BOOTSTRAP_TELL_AGAIN("failed to publish the new cluster in the DCS: retrying"),
    BOOTSTRAP_CANCEL("bootstrap failed: removing the initialize key"),
    BOOTSTRAP_DISCARD("bootstrap failed: moving the data directory aside"),
    BOOTSTRAP_ABANDONED("the bootstrap was abandoned by its member: removing the initialize key"),
    BOOTSTRAP_FAILED("failed to bootstrap the cluster"),
    CLONE("trying to bootstrap from %s"),
    CLONE_WITHOUT_LEADER("trying to bootstrap (without leader)"),
    CLONE_FAILED("failed to create the replica: %s"),
    WAIT_FOR_BOOTSTRAP("waiting for leader to bootstrap"),

    DOWN_IN_PAUSE(Topic.POSTGRESQL_IS_DOWN, "PostgreSQL is not running"),
    WAIT_FOR_RESUME("waiting for the end of maintenance mode, which does not permit %s"),
    RELEASE_DOWN_IN_PAUSE("removed leader lock because postgres is not running"),
    RELEASE_STEPPING_DOWN("released the leader key after stopping PostgreSQL"),
    WAIT_FOR_SUCCESSOR("released the leader key: waiting for another member to take over"),
    RELEASE_CANNOT_START("removed leader key after trying and failing to start postgres"),
    RELEASE_CRASHED("released the leader key for an immediate failover after a crash"),
    RELEASE_STORAGE("released the leader key because of a storage fault: %s"),
    WAIT_FOR_STORAGE("not starting PostgreSQL: %s"),
    START_FAILED("failed to start postgres: %s"),
    START_CRASHED_PRIMARY("starting primary after failure"),
    START_TO_PROMOTE("starting as readonly because i had the session lock"),
    START_STANDBY_LEADER("starting as a standby leader because i had the session lock"),
    START_STANDBY("starting as a secondary, upstream: %s"),
    RECOVER_IN_SINGLE_USER_MODE("doing crash recovery in a single user mode"),

    COMPARE_WITH_LEADER(Topic.DIVERGENCE, "comparing timelines with the leader"),
    DIVERGENCE_UNKNOWN("waiting to check whether the data has diverged: %s"),
    WAIT_FOR_LEADER_CHECKPOINT("waiting for the checkpoint of %s before pg_rewind"),
    WAIT_TO_LEAVE_SYNC_KEY(
            "not changing the data yet: waiting until the leader no longer counts this member as a synchronous standby"),
    REWIND("running pg_rewind: %s"),
    REWIND_FAILED("pg_rewind failed and will be retried: %s"),
    HALF_REWOUND(
            "not starting PostgreSQL: pg_rewind was interrupted and left the data inconsistent"),
    DIVERGED_FOR_GOOD("not following the leader: the data has diverged and cannot be rewound: %s"),
    NEWER_TIMELINE_KEPT(
            "not following or rewinding: the local data is on a later timeline than the leader"),
    UNAUTHORIZED_TIMELINE_KEPT(
            "not following or rewinding: this server was promoted without the leader lease"),
    CLONE_DIVERGED("reinitializing due to diverged timelines: %s"),
    CLONE_AFTER_REWIND_FAILED("reinitializing because pg_rewind failed: %s"),

    NOT_READY_FOR_RACE(
            Topic.NOBODY_LEADS,
            "the cluster has no leader, and PostgreSQL is not ready for the leader race"),
    FENCE_WITHOUT_LEASE("demoted self: a primary must not accept writes without the leader lease"),
    FENCE_OLD_TIMELINE("demoted self: the local timeline %s is behind the cluster timeline %s"),
    FENCE_UNAUTHORIZED_PRIMARY("demoted self: this server was promoted without the leader lease"),
    RETAKE_LEASE(
            "the cluster has no leader and this member already has the leader's role: acquiring the leader lease"),
    RETAKE_LEASE_AGAIN(
            "the leader key disappeared: retrying to acquire it while the other members wait for lease expiry"),
    WAIT_FOR_LEASE_END(
            "the leader key disappeared early: waiting until the lease of %s expires or that member stops"),
    LEASE_NOT_REGAINED("the leader key names this member, which could not reacquire the lease"),
    PRIMARY_WITHOUT_LEASE_IN_PAUSE("continue to run as primary without lock"),
    RACE_AFTER_FAILED_PROMOTE("skipping the leader race after a recent failed promotion"),
    NO_RACE_IN_PAUSE("skipping the leader race: the cluster is paused"),
    NOT_ALLOWED_TO_PROMOTE("following a different leader because I am not allowed to promote"),
    NO_RACE_WITHOUT_WATCHDOG("skipping the leader race: the required watchdog is unavailable"),
    NO_RACE_WITHOUT_STORAGE("skipping the leader race: %s"),
    NO_RACE_WHILE_HUNG("skipping the leader race: PostgreSQL accepts no new connections"),
    NOT_IN_FAILSAFE("skipping the leader race: this member is not in the failsafe list"),
    PROMISE_MAY_RUN(
            "skipping the leader race: a primary may still be running on the failsafe consent that this member gave before it restarted"),
    NOT_SYNCHRONOUS("skipping the leader race: only synchronous standbys may be promoted: %s"),
    RACE_BACKOFF("wal position moved since last heart beat loop: %s s until the leader race"),
    STOP_RECEIVER(
            "stopping the WAL receiver, so that the standbys can compare how much WAL they have"),
    RECEIVER_STOPS("waiting for the WAL receiver to stop"),
    POSITION_IS_FINAL(
            "the WAL receiver has stopped: ready to compare WAL positions with the other standbys"),
    ASK_PEERS("requesting the WAL positions of %s"),
    ASK_CANDIDATE("checking the requested candidate %s"),
    CANDIDATE_GOES_FIRST("waiting for the requested candidate %s to take over"),
    OTHERS_GO_FIRST("waiting for another member to take over, as requested"),
    ASK_VOTES("requesting votes from %s"),
    ASK_FAILSAFE_MEMBERS("checking whether the failsafe members %s run as standbys"),
    TOO_FEW_VOTES(
            "not promoting without the votes of %s of the %s failsafe members, because a primary may be running with majority consent; if they are permanently lost, turn failsafe_mode off and request a failover to a remaining member"),
    FAILSAFE_LIST_CHANGED(
            "releasing the leader lease: the failsafe list may have changed since the lease was requested"),
    POSITIONS_NOT_FINAL(
            "waiting for the other standbys to stop receiving WAL and report their positions"),
    WAIT_FOR_LIVE_PEERS("waiting for the WAL position of %s, which may be ahead"),
    WAIT_FOR_MEMBER_AHEAD(
            "not promoting yet, because more WAL than maximum_lag_on_failover would be lost: %s"),
    WAIT_FOR_MEMBERS(
            "waiting for %s to start, for up to one ttl: they may have followed a more recent leader"),
    DCS_OUTDATED(
            "not promoting: the DCS is empty or older than the data, and %s may be running as the leader or have commits that this member lacks; start them, or make sure that they are stopped and run tamadactl failover, which discards their commits after %s"),
    TWO_BRANCHES(
            "not promoting: this member and %s are on different branches, and both may have acknowledged commits"),
    WIN_RACE("won the leader race: acquiring the leader key"),
    LOST_RACE("failed to acquire the leader lease: checking for a new leader"),
    NOT_THE_HEALTHIEST("following a different leader because i am not the healthiest node: %s"),

    GUARD(Topic.LEADING, "activating fencing, if configured"),
    GUARD_OFF_IN_PAUSE("deactivating fencing, if configured, while the cluster is paused"),
    DEMOTE_WITHOUT_WATCHDOG("demoting self because watchdog could not be activated"),
    NO_PROMOTION_WITHOUT_WATCHDOG("not promoting self because watchdog could not be activated"),
    LEASE_TOO_SHORT_TO_PROMOTE(
            "postponing promotion until the lease is renewed: it expires in %s ms"),
    RESERVE_TIMELINE("recording in the DCS that the promotion will begin timeline %s"),
    WITHDRAW_TIMELINE("withdrawing the reservation of timeline %s, which was not used"),
    TIMELINE_NOT_RESERVED(
            "postponing promotion because the timeline could not be reserved in the DCS"),
    PROMOTE("promoted self to leader by acquiring session lock"),
    PROMOTE_FAILED("promotion failed and will be retried: %s"),
    CANNOT_PROMOTE(
            "promotion failed %s times: stopping PostgreSQL so that another member can take over: %s"),
    PROMOTION_STALLED(
            "the promotion makes no progress: stopping PostgreSQL so that the next candidate can take over"),
    PRE_PROMOTE_FAILED("promotion cancelled, releasing the leader key: %s"),
    RELEASE_NOT_PRIMARY_IN_PAUSE("removed leader lock because postgres is not running as primary"),
    LEADER_STOPS("PostgreSQL is stopping"),
    STILL_STARTING("PostgreSQL is still starting up, %s seconds until timeout"),
    START_TOO_SLOW("stopped PostgreSQL because of startup timeout"),
    UNRESPONSIVE("PostgreSQL is not responding: %s"),
    HUNG("stopped PostgreSQL because it was unresponsive for too long"),
    HAND_OVER_STORAGE("stopping PostgreSQL so that another member can take over: %s"),
    NO_SUCCESSOR("a failover is needed, but no member can take over: %s"),
    ASK_SUCCESSORS("checking whether %s can take over"),
    CLEAR_WON_REQUEST("clearing the request that led to this promotion"),
    CLEAR_REQUEST("clearing the switchover or failover request: %s"),
    BEGIN_SCHEDULED_SWITCHOVER(
            "the scheduled switchover is due: removing its time from the request"),
    NAME_READY_CANDIDATE(
            "choosing %s for the switchover, because the other candidates still have WAL to replay"),
    HAND_OVER("switchover: demoting self in favor of %s"),
    WAIT_FOR_CANDIDATE(
            "stopped for a switchover: keeping the leader key until the candidate has all WAL: %s"),
    GO_ON_LEADING("the switchover would lose commits: starting as the primary again: %s"),
    BEGIN_SITE_HANDOVER("recording that the other site must receive the last WAL"),
    DEMOTE_CLUSTER("demoting to a standby cluster"),
    END_SITE_HANDOVER("the other site has the last WAL of this cluster"),
    RESTORE_CONFIG("restoring the dynamic configuration in the DCS"),
    CHECKPOINT_AFTER_PROMOTE("starting the checkpoint after promotion"),
    PUBLISH_HISTORY("publishing the timeline history"),
    PUBLISH_STATUS("publishing WAL positions"),
    PUBLISH_FAILSAFE("publishing the failsafe list"),
    NOTE_STOP_IN_FAILSAFE("noting in the failsafe list that this member has stopped its server"),
    LEADS("no action. I am ({me}), the leader with the lock"),
    LEADS_STANDBY_CLUSTER("no action. I am ({me}), the standby leader with the lock"),
    FOLLOW_REMOTE("following the remote source"),
    FOLLOW_REMOTE_BY_RESTART("restarting to follow the remote source"),

    SYNC_KEY(Topic.SYNCHRONOUS_REPLICATION, "publishing synchronous standbys %s with quorum %s"),
    SYNC_KEY_VOID("removing all synchronous standbys from the DCS: %s"),
    SYNC_NAMES("setting synchronous_standby_names to '%s'"),
    SYNC_OFF(
            "synchronous replication is off: removing the list of synchronous standbys from the DCS"),
    SYNC_NAMES_OFF("synchronous replication is off: clearing synchronous_standby_names"),
    SYNC_KEY_BEFORE_PROMOTION("recording the new synchronous standbys in the DCS before promotion"),
    SYNC_NAMES_BEFORE_PROMOTION("setting synchronous_standby_names to '%s' before promotion"),
    SYNC_NAMES_NOT_SET(
            "promotion cancelled, releasing the leader key: failed to set synchronous_standby_names: %s"),
    SYNC_KEY_RESTORED("restoring the synchronous standbys from before the cancelled promotion"),
    SYNC_KEY_CHANGED(
            "postponing promotion because synchronous replication state was updated by somebody else"),
    GIVES_BACK_SYNC_DUTY("requesting removal from the synchronous standbys before stopping"),

    NOT_READY_TO_FOLLOW(Topic.FOLLOWING, "PostgreSQL is not ready to follow the leader yet"),
    FENCE_STALE_PRIMARY("demoted self because {me} does not have the lock: the leader is %s"),
    FOLLOW("changing the upstream to %s"),
    FOLLOW_BY_RESTART("restarting to change the upstream to %s"),
    CHECK_LOGICAL_SLOTS("checking whether logical slots %s can be copied from %s"),
    COPY_LOGICAL_SLOTS("copying logical slots %s from %s, which restarts PostgreSQL"),
    PROVE_LOGICAL_SLOTS(
            "checking that %s retains the catalog rows for the copied logical slots %s"),
    CLONE_FOR_MISSING_WAL("reinitializing because WAL is missing: %s"),
    PROBE_LEADER("the leader lease is about to expire: checking whether %s is reachable"),
    RESUME_REPLAY("resuming paused WAL replay"),
    END_CONFLICTS("ending the queries that hold up WAL replay: %s"),
    FOLLOWS("no action. I am ({me}), a secondary, and following a leader (%s)"),
    FOLLOWS_STANDBY_LEADER(
            "no action. I am ({me}), a secondary, and following a standby leader (%s)"),

    CONFIGURE(Topic.EVERY_MEMBER, "applying the dynamic configuration"),
    RESTART_HUNG("restarting PostgreSQL: it accepts no connections and makes no progress"),
    COMPLETE_SHUTDOWN(
            "a shutdown started outside the agent is not completing: switching to a fast shutdown"),
    SYNC_SLOTS("synchronizing replication slots"),

    KEEPS_LEASE_DURING_TASK(Topic.A_LONG_TASK_RUNS, "updated leader lock during %s"),
    TASK_RUNS("%s in progress"),
    STOPS_TO_HAND_OVER(
            "%s in progress: keeping the leader key until a standby has the shutdown checkpoint"),
    RELEASE_EARLY("a standby has the shutdown checkpoint: releasing the leader key"),
    CRASH_RECOVERY_TOO_SLOW("crash recovery makes no progress: cancelling it"),
    COPY_STALLED(
            "the copy makes no progress and its source %s has left the cluster: cancelling it"),
    LOST_LEASE_BEFORE_PROMOTE("lost leader before promote"),
    FENCE_DURING_TASK("lost leader lock during %s: stopping PostgreSQL"),
    BUSY_WITH_ANOTHER("refusing a request while another task is running"),
    CANCEL_FOR_REINITIALIZE("cancelling the running task for a forced reinitialize"),

    STORE_SILENT(Topic.THE_STORE_IS_SILENT, "DCS is not accessible: %s"),
    STORE_SILENT_DURING_BOOTSTRAP("DCS is not accessible during bootstrap: %s"),
    STORE_SILENT_LEASE_LASTS("DCS is not accessible; the leader lease expires in %s s: %s"),
    ASK_CONSENT("DCS is not accessible: requesting failsafe consent from %s to remain primary"),
    LEADS_BY_CONSENT(
            "continue to run as a leader because failsafe mode is enabled and enough members consent: %s"),
    STOP_BEFORE_EDGE("demoting self because DCS is not accessible and I was a leader: %s"),
    STOPS_BEFORE_EDGE("stopping PostgreSQL before the leader lease expires"),
    FENCE_AT_EDGE("stopping PostgreSQL by force before the leader lease expires: %s"),
    START_READ_ONLY("starting as a standby without an upstream until the DCS is accessible again"),

    RESTART(Topic.OPERATORS_REQUESTS, "restarting PostgreSQL on request"),
    REINITIALIZE("reinitializing on request"),
    ACCEPT_REQUEST("request accepted"),
    REFUSE_REQUEST("request refused: %s"),

    LEAVE_CANCELS_TASK(Topic.THE_AGENT_ENDS, "shutting down: cancelling %s"),
    LEAVE_WAITS_FOR_TASK("shutting down: waiting for %s"),
    LEAVE_STOPS("shutting down: stopping PostgreSQL"),
    LEAVE_HANDS_OVER("shutting down: stopping PostgreSQL and handing over the leader role"),
    FENCE_LEAVING("shutting down: stopping PostgreSQL by force"),
    LEAVE_RELEASES("shutting down: releasing the leader key"),
    LEAVE("shutting down"),
    LEAVE_RUNNING("shutting down while the cluster is paused: PostgreSQL keeps running"),

    MAJOR_UPGRADE(Topic.MAJOR_UPGRADE, "major upgrade: %s"),
    UPGRADE_PREPARE(UpgradeTask.PREPARE),
    UPGRADE_PARK(UpgradeTask.PARK),
    UPGRADE_CONVERT(UpgradeTask.CONVERT),
    UPGRADE_LINK(UpgradeTask.LINK),
    UPGRADE_SET_ASIDE(UpgradeTask.SET_ASIDE),
    UPGRADE_SWAP(UpgradeTask.SWAP),
    UPGRADE_ANNOUNCE(UpgradeTask.ANNOUNCE),
    UPGRADE_JOIN(UpgradeTask.JOIN),
    UPGRADE_COMMIT(UpgradeTask.COMMIT),
    UPGRADE_FREE(UpgradeTask.FREE),
    UPGRADE_ANALYZE(UpgradeTask.ANALYZE),
    UPGRADE_CLEAN_UP(UpgradeTask.CLEAN_UP),
    UPGRADE_DISCARD(UpgradeTask.DISCARD),
    UPGRADE_RESTORE(UpgradeTask.RESTORE),
    UPGRADE_RECOVER(UpgradeTask.RECOVER),
    UPGRADE_FORGET(UpgradeTask.FORGET),
    UPGRADE_CANCELS("Major upgrade: cancelling %s"),
    UPGRADE_STOPS_OLD("Major upgrade: stopping the old server"),
    UPGRADE_STOPS("Major upgrade: stopping the server for a change of version"),
    UPGRADE_ACQUIRES("Major upgrade: acquiring the leader lease"),
    UPGRADE_RELEASES("Major upgrade: giving up the leader lease"),
    UPGRADE_SWITCHES_KEY("Major upgrade: changing the keys in the DCS (%s)"),
    UPGRADE_STARTS_PRIMARY("Major upgrade: starting the new primary"),
    UPGRADE_STARTS_SUCCESSOR("Major upgrade: starting the successor as a standby"),
    UPGRADE_PROMOTES("Major upgrade: promoting the successor"),
    UPGRADE_ADVANCES("Major upgrade: entering the phase %s"),
    UPGRADE_REPORTS("Major upgrade: recording %s"),
    UPGRADE_ABANDONED("Major upgrade: rolling back without loss: %s"),
    UPGRADE_RESUMES_FAILOVER("Major upgrade: resuming the failover policy"),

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
        MAJOR_UPGRADE("Major upgrade"),
        A_BUG("Internal errors");

        private final String title;

        Topic(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private final @Nullable Topic startsTopic;
    private final String label = name().toLowerCase(Locale.ROOT);
    private final String sentence;

    Rule(UpgradeTask task) {
        this("Major upgrade: " + task.title());
    }

    Rule(String sentence) {
        this(null, sentence);
    }

    Rule(@Nullable Topic startsTopic, String sentence) {
        this.startsTopic = startsTopic;
        this.sentence = sentence;
    }

    public Topic topic() {
        Topic section = Topic.THE_LEASE;
        for (Rule rule : EnumSet.range(LEASE_GONE, this)) {
            section = Objects.requireNonNullElse(rule.startsTopic, section);
        }
        return section;
    }

    /// Returns the message with its placeholders.
    public String sentence() {
        return sentence;
    }

    /// Returns the message with as many placeholders filled as there are details.
    public String sentence(MemberName me, Object... details) {
        String text = sentence.replace("{me}", me.value());
        for (Object detail : details) {
            int placeholder = text.indexOf("%s");
            if (placeholder < 0) {
                break;
            }
            text = text.substring(0, placeholder) + detail + text.substring(placeholder + 2);
        }
        return text;
    }

    /// Returns the rule ID as it appears in logs, metrics and the journal.
    public String label() {
        return label;
    }
}
