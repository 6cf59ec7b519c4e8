package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.agent.Pause;
import io.tamada.ha.policy.election.LeaderProbe;
import io.tamada.ha.policy.election.Obstacles;
import io.tamada.ha.policy.lease.LeaseState;
import io.tamada.ha.policy.lease.WriteAuthority;
import io.tamada.ha.policy.recovery.RewindState;
import io.tamada.ha.policy.standby.Upstreams;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The working state of one decision: the observation, the next memory, and the reasons for
/// rejected alternatives.
///
/// It is mutable, but never escapes [HaPolicy#decide], which remains a pure function.
public final class DecisionContext {

    public final Observation seen;
    public final Memory.Draft memory;
    private final List<String> because = new ArrayList<>();
    private final Set<String> warnings = new HashSet<>();
    private final Map<String, String> facts = new HashMap<>();
    private String says = "";

    DecisionContext(Observation seen) {
        this.seen = seen;
        this.memory = new Memory.Draft(seen.memory());
    }

    public MemberName me() {
        return seen.me().name();
    }

    /// Returns the effective tags.
    public Tags tags() {
        return memory.standby.stream().inForce(seen.me().tags());
    }

    public boolean paused() {
        return seen.settings().paused();
    }

    /// Whether the rule may fire, which only a [Pause] prevents.
    public boolean permits(Rule rule) {
        return Pause.permits(this, rule);
    }

    /// Returns the unfiltered DCS state, including keys that an election may ignore.
    public ClusterView storedView() {
        return ((StoreAnswer.Seen) seen.store()).view();
    }

    public boolean anotherLeads(ClusterView view) {
        return !view.isLeaderless() && !me().equals(view.leaderName());
    }

    public boolean standbyCluster() {
        return seen.settings().isStandbyCluster();
    }

    public Duration ttl() {
        return seen.settings().timings().ttl();
    }

    public Duration retryTimeout() {
        return seen.settings().timings().retryTimeout();
    }

    public Duration loopWait() {
        return seen.settings().timings().loopWait();
    }

    /// Whether a scheduled action that is this late was missed.
    public boolean isTooLate(Duration late) {
        return late.compareTo(loopWait().multipliedBy(3).dividedBy(2)) > 0;
    }

    /// Whether at least `ago` has elapsed since the given clock reading.
    public boolean hasElapsed(long sinceNanos, Duration ago) {
        return seen.now() - sinceNanos >= ago.toNanos();
    }

    /// The same for a condition that may not hold at all.
    public boolean hasLasted(@Nullable Long sinceNanos, Duration atLeast) {
        return sinceNanos != null && hasElapsed(sinceNanos, atLeast);
    }

    /// Whether the cluster has had no leader for this long.
    public boolean raceLasts(Duration atLeast) {
        return hasLasted(memory.election.sinceNanos(), atLeast);
    }

    /// Returns since when a condition has held, given the last result; null if it does not hold.
    public @Nullable Long since(@Nullable Long before, boolean holds) {
        return holds ? Objects.requireNonNullElse(before, seen.now()) : null;
    }

    /// Records why an alternative was rejected.
    public void because(String sentence) {
        because.add(sentence);
    }

    /// Records a code in the journal, for programs.
    public void fact(String key, String value) {
        facts.put(key, value);
    }

    /// The same for a rule that ends without a decision.
    public @Nullable Decision pass(String reason) {
        because(reason);
        return null;
    }

    /// The same for a reason that is logged as a warning.
    public void warn(String sentence) {
        because(sentence);
        warnings.add(sentence);
    }

    /// Rules that may have a decision.
    @FunctionalInterface
    public interface Consideration {
        @Nullable Decision decide();
    }

    /// Evaluates the rules in order until one decides; null if none does.
    public @Nullable Decision firstIfAny(Consideration... rules) {
        for (Consideration rule : rules) {
            Decision decision = rule.decide();
            if (decision != null) {
                return decision;
            }
        }
        return null;
    }

    /// The same if the last of them always decides.
    public Decision first(Consideration... rules) {
        return Objects.requireNonNull(firstIfAny(rules), "no rule produced a decision");
    }

    public Decision hold(Rule rule, Object... details) {
        return holdFor(loopWait(), rule, details);
    }

    public Decision holdFor(Duration atMost, Rule rule, Object... details) {
        return said(new Decision.Hold(rule, atMost), details);
    }

    public Decision begin(Rule rule, PostgresTask task, Object... details) {
        return said(new Decision.Begin(rule, task, null), details);
    }

    public Decision startStandby(Rule rule, Upstream from, boolean leads, Object... details) {
        return begin(rule, new PostgresTask.StartStandby(from, leads, startTimeout()), details);
    }

    public Decision operate(Rule rule, PostgresOrder order, Object... details) {
        return said(new Decision.Operate(rule, order), details);
    }

    public Decision write(Rule rule, DcsEntry entry, Precondition when, Object... details) {
        return coordinate(rule, new CoordinationStep.Write(entry, when), details);
    }

    /// Writes a key whatever its revision is.
    public Decision overwrite(Rule rule, DcsEntry entry, Object... details) {
        return write(rule, entry, Precondition.whatever(), details);
    }

    /// Replaces the `/sync` key of this view.
    public Decision writeSync(Rule rule, ClusterView view, SyncState state, Object... details) {
        return write(
                rule, new DcsEntry.Sync(state), Precondition.at(view.sync().revision()), details);
    }

    public Decision delete(Rule rule, DcsKey key, Precondition when, Object... details) {
        return coordinate(rule, new CoordinationStep.Delete(key, when), details);
    }

    public Decision coordinate(Rule rule, CoordinationStep step, Object... details) {
        return said(new Decision.Coordinate(rule, step), details);
    }

    public Decision release(Rule rule, @Nullable Lsn lastPosition, Object... details) {
        LeaseState.releases(this);
        return coordinate(rule, new CoordinationStep.Release(lastPosition), details);
    }

    public Decision fence(Rule rule, Object... details) {
        RewindState.suspect(this);
        return said(new Decision.Fence(rule), details);
    }

    public Decision acquire(Rule rule, LeaseRequest.Mode mode, Object... details) {
        return coordinate(rule, new CoordinationStep.Acquire(mode), details);
    }

    public <D extends Decision> D said(D decision, Object... details) {
        says = decision.rule().sentence(me(), details);
        return decision;
    }

    Step step(Decision decision) {
        String text = says.isEmpty() ? decision.rule().sentence(me()) : says;
        return new Step(decision, memory.build(), text, because, warnings, facts);
    }

    /// Whether the rule has not fired in this HA cycle.
    public boolean notYet(Rule rule) {
        return !seen.evidence().has(rule);
    }

    /// Whether the lease is held, and this rule has not tried to release it in this HA cycle.
    public boolean mayRelease(Rule rule) {
        return seen.lease() != null && notYet(rule);
    }

    /// Whether the rule fired in this HA cycle and the DCS applied its write.
    public boolean applied(Rule rule) {
        return seen.evidence().outcomes().get(rule)
                instanceof Outcome.OfWrite(WriteResult.Applied _);
    }

    /// Whether the rule fired in this HA cycle and the DCS granted the lease.
    public boolean granted(Rule rule) {
        return seen.evidence().outcomes().get(rule)
                instanceof Outcome.OfLease(LeaseResult.Granted _);
    }

    /// Returns why the order of this rule failed in this HA cycle; null if it did not.
    public @Nullable String failure(Rule rule) {
        return outcome(rule) instanceof Outcome.OfOrder(OrderResult.Failed f) ? f.problem() : null;
    }

    public @Nullable Outcome outcome(Rule rule) {
        return seen.evidence().outcomes().get(rule);
    }

    public @Nullable PeerAnswer answerOf(MemberName peer) {
        PeerAnswer answer = seen.evidence().peers().get(peer);
        return answer == null && LeaderProbe.foundUnreachable(this, peer)
                ? new PeerAnswer.Silent("no response just before its lease expired")
                : answer;
    }

    /// Returns a request to the peers that have not been queried in this HA cycle; null if there
    /// are none.
    public @Nullable Decision askMissing(Rule rule, Collection<Peer> peers) {
        Set<Peer> missing =
                peers.stream().filter(p -> answerOf(p.name()) == null).collect(Collectors.toSet());
        return missing.isEmpty() || seen.evidence().has(rule)
                ? null
                : said(new Decision.AskPeers(rule, missing), Decision.namesOf(missing));
    }

    /// Returns what this member would report as its obstacles to a promotion.
    public Set<PromotionObstacle> obstacles() {
        return Obstacles.of(seen, memory.build());
    }

    public WriteAuthority authority() {
        return WriteAuthority.of(seen.lease(), seen.leaseRefused(), memory.lease);
    }

    /// Returns how long this member may still accept writes; negative if it may not.
    public Duration entitledFor() {
        return authority().remainingAt(seen.now());
    }

    /// Returns the ttl for the [LeaseMargins] of this member's own lease.
    public Duration effectiveTtl() {
        return LeaseMargins.effectiveTtl(ttl(), seen.watchdogMargin());
    }

    /// Returns the shutdown checkpoint; null unless the server was, or is being, shut down cleanly.
    public ControlData.@Nullable Shutdown shutdown() {
        ControlData control = seen.postgres().control();
        return control == null ? null : control.shutdown();
    }

    /// Returns the position that standbys should have after a clean shutdown.
    public @Nullable Lsn published() {
        ControlData.Shutdown shutdown = shutdown();
        return shutdown == null ? null : shutdown.publish();
    }

    /// Returns the start timeout: that of a restart request, or the configured one. A
    /// `primary_start_timeout` of 0 applies only to crashes, because every start takes time.
    public Duration startTimeout() {
        Duration requested = memory.start.timeout();
        Duration configured = seen.settings().primaryStartTimeout();
        if (requested != null) {
            return requested;
        }
        return configured.isZero() ? Duration.ofMinutes(5) : configured;
    }

    /// Returns how long a start or another long operation has made no progress. If progress is not
    /// measured, this is the total elapsed time.
    public Duration stalled(Duration elapsed) {
        ServerHealth.Progress progress = seen.health().progress();
        return progress == null ? elapsed : progress.stalled();
    }

    public static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    /// Returns the upstream that the local standby should use.
    public Upstream upstream(ClusterView view, @Nullable MemberName leader) {
        return Upstreams.wanted(this, view, leader);
    }
}
