package io.tamada.dcs.health.internal;

import io.tamada.dcs.health.ClusterHealth.Reason;
import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.dcs.health.MemberReport;
import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds everything that keeps a cluster from being healthy.
///
/// Scripts search the output of `list` for the words of its table, such as `running` and
/// `streaming`, so the messages avoid them.
public final class HealthReasons {

    /// Automatic failover is disabled.
    public static final AlarmCode PAUSED =
            AlarmCode.warning("cluster_paused", "Failover would fail");

    /// A member does not respond.
    public static final AlarmCode UNREACHABLE =
            AlarmCode.critical("member_unreachable", "Member is missing, unreachable or down");

    /// The caller does not accept a member's certificate, so it has not asked that member.
    public static final AlarmCode NOT_CHECKED =
            AlarmCode.warning("member_not_checked", "Member was not checked");

    public static final AlarmCode LEADER_DOWN =
            AlarmCode.critical("leader_down", "Leader does not serve");
    static final AlarmCode SEVERAL_LEADERS =
            AlarmCode.critical("several_leaders", "Several members lead");
    public static final AlarmCode VOTER_LOST =
            AlarmCode.critical("dcs_voter_lost", "Voter of the embedded DCS is lost");
    public static final AlarmCode FEW_SYNC_STANDBYS =
            AlarmCode.warning("too_few_sync_standbys", "Too few synchronous standbys");
    public static final AlarmCode FAILSAFE_ACTIVE =
            AlarmCode.critical("failsafe_active", "Failover would fail");
    public static final AlarmCode NO_FAILOVER =
            AlarmCode.critical("no_failover_candidate", "Failover would fail");
    public static final AlarmCode MISSING =
            AlarmCode.warning("member_missing", "Member is missing, unreachable or down");

    public static final AlarmCode DOWN =
            AlarmCode.critical("member_down", "Member is missing, unreachable or down");
    public static final AlarmCode NOT_REPLICATING =
            AlarmCode.critical("replication_broken", "Standby is not fit to take over");
    public static final AlarmCode OTHER_TIMELINE =
            AlarmCode.critical("on_other_timeline", "Standby is not fit to take over");
    public static final AlarmCode LAGGING =
            AlarmCode.warning("replication_lag", "Standby is not fit to take over");
    static final AlarmCode SLOW_FAILOVER =
            AlarmCode.warning("slow_failover", "A failover would be slow");
    public static final AlarmCode NOT_PROMOTABLE =
            AlarmCode.warning("promotion_obstacle", "Standby is not fit to take over");

    static final AlarmCode LACKS_SETTING =
            AlarmCode.warning("candidate_lacks_setting", "Candidate lacks a setting");
    static final AlarmCode NOT_REHEARSED =
            AlarmCode.warning("not_rehearsed", "Failover is not rehearsed yet");

    private final HealthFacts facts;
    private final Advice advice;
    private final Eligibility rules;
    private final @Nullable MemberName serving;
    private final List<Reason> found = new ArrayList<>();

    private HealthReasons(HealthFacts facts) {
        this.facts = facts;
        this.advice = new Advice(facts);
        this.rules = facts.eligibility();
        this.serving = facts.serving();
    }

    public static List<Reason> of(
            HealthFacts facts, FailoverOutlook failover, StoreServers.@Nullable Listing voters) {
        HealthReasons reasons = new HealthReasons(facts);
        reasons.leadership();
        reasons.synchronous();
        facts.members().forEach(reasons::member);
        reasons.found.addAll(new RehearsedRoutes(facts).reasons());
        facts.missing().forEach(reasons::missing);
        if (voters instanceof StoreServers.Listing.Seen(var all)) {
            all.stream().filter(voter -> !voter.heard()).forEach(reasons::lost);
        }
        reasons.succession(
                failover, voters != null && !Claim.dcsSurvives(facts, voters).isProven());
        FailoverTime.excessive(facts, failover)
                .ifPresent(replay ->
                        reasons.add(
                                replay.member(),
                                SLOW_FAILOVER,
                                "a failover would stop writes for about %d s, until this member has replayed its WAL"
                                        .formatted(
                                                FailoverTime.of(facts, failover)
                                                        .orElseThrow()
                                                        .toSeconds()),
                                "find what slows its replay; until then, tag it nofailover and nosync if the other standbys suffice"));
        return reasons.found;
    }

    private void leadership() {
        MemberName holder = facts.view().leaderName();
        if (!facts.dcsReachable()) {
            add(
                    null,
                    AlarmCode.DCS_UNREACHABLE,
                    "the DCS is unreachable, so the list of members may be outdated",
                    "restore access to the DCS");
        }
        if (holder == null && (facts.dcsReachable() || serving == null)) {
            add(null, AlarmCode.NO_LEADER, "there is no leader", advice.command("why"));
        } else if (holder != null && serving == null) {
            add(
                    null,
                    LEADER_DOWN,
                    holder + " holds the leader key, but is not seen to serve as the leader",
                    advice.command("why"));
        }
        List<MemberName> leading = facts.leading();
        if (leading.size() > 1) {
            add(
                    null,
                    SEVERAL_LEADERS,
                    "several members act as the leader: " + leading,
                    "stop PostgreSQL on those that do not hold the leader key");
        }
        for (MemberName name : facts.inFailsafe()) {
            add(
                    name,
                    FAILSAFE_ACTIVE,
                    "failsafe mode is active because the DCS is unreachable",
                    "restore access to the DCS");
        }
        if (facts.settings().paused()) {
            add(null, PAUSED, "paused; automatic failover is disabled", advice.command("resume"));
        }
    }

    private void synchronous() {
        ReplicationMode mode = facts.settings().replication();
        MemberName leader = serving;
        if (leader == null || !facts.dcsReachable()) {
            return;
        }
        List<MemberStatus> listed =
                facts.members().stream()
                        .filter(m -> facts.view().sync().value().lists(m.name()))
                        .toList();
        List<MemberStatus> stalled =
                listed.stream().filter(m -> facts.report(leader).seesStalled(m.name())).toList();
        long available =
                listed.stream()
                        .filter(m -> Eligibility.receivesWal(m) && !stalled.contains(m))
                        .count();

        if (available >= mode.wanted()) {
            return;
        }
        String message =
                "%d of %d synchronous standbys are available".formatted(available, mode.wanted());
        String remedy = "check that the replicas receive WAL: " + advice.command("list");
        if (available == 0 && !stalled.isEmpty()) {
            add(
                    null,
                    AlarmCode.COMMITS_BLOCKED,
                    "commits are blocked: the synchronous standbys are connected, but acknowledge nothing",
                    "check their disks, and the network and the firewall of "
                            + leader
                            + advice.ifCutOff(leader));
        } else if (available == 0 && mode.isStrict()) {
            add(null, AlarmCode.COMMITS_BLOCKED, message + "; commits are blocked", remedy);
        } else {
            add(null, FEW_SYNC_STANDBYS, message, remedy);
        }
    }

    private void member(MemberStatus member) {
        MemberName name = member.name();
        MemberReport report = facts.report(name);
        facts.alarms(member).forEach(alarm -> found.add(new Reason(name.value(), alarm, true)));
        if (facts.isDistrusted(name)) {
            add(
                    name,
                    NOT_CHECKED,
                    "not checked, because " + report.problem(),
                    "give the client the CA or the self-signed certificate in ctl.cacert, or correct the member's certificate");
        } else if (report.problem() != null) {
            add(
                    name,
                    UNREACHABLE,
                    "the REST API is unreachable: " + report.problem(),
                    // An agent publishes this state last when it is shut down.
                    member.state().equals(PostgresState.STOPPED.text())
                            ? "it was stopped; start its agent; only if it is gone for good, remove it: "
                                    + advice.command("remove-member", name.value())
                            : "check that its agent is up, and check restapi.connect_address and its firewall"
                                    + advice.ifCutOff(name));
        } else if (!HealthFacts.isRunning(report)) {
            // The standby that an upgrade holds back is stopped on purpose.
            if (facts.alarms(member).stream()
                    .noneMatch(alarm -> alarm.is(UpgradeRecord.UNFINISHED))) {
                add(name, DOWN, "PostgreSQL is in state '" + report.state() + "'", why(name));
            }
        } else if (report.answer() instanceof Answered answer) {
            Objection obstacle = rules.first(name, answer, Set.of(Objection.Reason.OBSTACLE));
            if (obstacle != null) {
                add(name, NOT_PROMOTABLE, obstacle.sentence(), why(name));
            }
            if (serving != null && answer.inRecovery()) {
                standby(member, answer, serving);
            }
        }
    }

    private void standby(MemberStatus member, Answered answer, MemberName leader) {
        MemberName name = member.name();
        if (name.equals(leader)) {
            // A standby leader may live on the archive.
            if (member.replicationState() == null) {
                add(
                        name,
                        NOT_REPLICATING,
                        "replication from the source cluster is broken",
                        why(name));
            }
            return;
        }

        // The member's own alarm has the cause.
        if (!Eligibility.receivesWal(member)
                && facts.alarms(member).stream()
                        .noneMatch(a -> a.is(AlarmCode.STANDBY_WITHOUT_WAL))) {
            add(name, NOT_REPLICATING, "replication is broken: no WAL arrives", why(name));
        }
        Timeline wanted = facts.report(leader).answer() instanceof Answered a ? a.timeline() : null;
        if (wanted != null && answer.timeline() != null && !wanted.equals(answer.timeline())) {
            add(
                    name,
                    OTHER_TIMELINE,
                    "on timeline %s, but the leader is on timeline %s"
                            .formatted(answer.timeline(), wanted),
                    why(name));
        }
        Objection lag = HealthFacts.lag(facts.view(), facts.settings(), name, answer);
        if (lag != null && !answer.tags().noFailover()) {
            add(name, LAGGING, lag.sentence(), "check its disk and network throughput");
        }
        if (!answer.tags().noFailover()) {
            duty(
                    name,
                    leader,
                    MemberObservations::archives,
                    "archive WAL",
                    "archive_mode and archive_command");
            duty(name, leader, MemberObservations::offersTls, "offer TLS", "ssl");
            duty(
                    name,
                    leader,
                    MemberObservations::acceptsWrites,
                    "accept writes",
                    "default_transaction_read_only");
        }
        collations(name, leader);
    }

    /// Where PostgreSQL has recorded a version, each member compares its own with that.
    private void collations(MemberName name, MemberName leader) {
        MemberReport own = facts.report(name);
        MemberReport leaders = facts.report(leader);
        if (Shortcomings.hasOtherLibc(own, leaders)) {
            add(
                    name,
                    AlarmCode.COLLATION_DIFFERS,
                    "has %s, but %s has %s, so it may sort text differently than the indexes do"
                            .formatted(
                                    own.observed().libcVersion(),
                                    leader,
                                    leaders.observed().libcVersion()),
                    "give all hosts the same C library; if it is a new one, rebuild the indexes on text");
        }
    }

    private void duty(
            MemberName name,
            MemberName leader,
            Function<MemberObservations, @Nullable Boolean> does,
            String what,
            String settings) {
        if (Boolean.TRUE.equals(does.apply(facts.report(leader).observed()))
                && Boolean.FALSE.equals(does.apply(facts.report(name).observed()))) {
            add(
                    name,
                    LACKS_SETTING,
                    "would not %s after a promotion, as %s does".formatted(what, leader),
                    "compare " + settings + " on both, also in included files");
        }
    }

    private void lost(StoreServers.Server voter) {
        add(
                null,
                VOTER_LOST,
                "DCS server " + voter.address() + " is unreachable",
                "start it, or check its firewall if it runs; only if it is gone for good, remove it: tamadactl remove-store-server "
                        + Values.shellWord(voter.address())
                        + " "
                        + Values.shellWord(facts.cluster()));
    }

    private void missing(String name) {
        String remedy =
                "start it; only if it is gone for good, remove it: "
                        + advice.command("remove-member", name);
        found.add(
                new Reason(
                        name,
                        MISSING.problem("is missing: its key has left the DCS", remedy).since(null),
                        false));
    }

    /// A pause and an unreachable DCS are reasons of their own.
    private void succession(FailoverOutlook failover, boolean tooFewVoters) {
        if (failover.awaitsRehearsal()) {
            add(null, NOT_REHEARSED, failover.obstacle(), "wait a few seconds");
        } else if (!failover.isPossible()
                && failover.isChecked()
                && !facts.settings().paused()
                && facts.dcsReachable()
                && facts.inFailsafe().isEmpty()) {
            add(
                    null,
                    NO_FAILOVER,
                    "no member can take over when the leader fails",
                    tooFewVoters
                            ? "run at least three voters of the embedded DCS, and a replica"
                            : "add a replica, or repair the existing ones");
        }
    }

    private void add(@Nullable MemberName member, AlarmCode code, String message, String remedy) {
        found.add(
                new Reason(
                        member == null ? null : member.value(),
                        code.problem(message, remedy).since(null),
                        false));
    }

    private String why(MemberName member) {
        return advice.command("why", "--member", member);
    }
}
