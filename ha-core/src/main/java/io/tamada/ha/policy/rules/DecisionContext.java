package io.tamada.ha.policy.rules;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.PausePermissions;
import io.tamada.ha.policy.questions.WriteAuthority;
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
/// It is mutable, but never escapes `HaPolicy.decide`, which remains a pure function.
public final class DecisionContext implements DecisionInput {

    public final Observation seen;
    public final Memory.Draft memory;
    private final List<String> because = new ArrayList<>();
    private final Set<String> warnings = new HashSet<>();
    private final Set<String> alarms = new HashSet<>();
    private final Map<String, String> facts = new HashMap<>();
    private String says = "";

    public DecisionContext(Observation seen) {
        this.seen = seen;
        this.memory = new Memory.Draft(seen.memory());
    }

    @Override
    public Observation seen() {
        return seen;
    }

    @Override
    public Memory memory() {
        return memory.build();
    }

    /// Whether the rule may fire. Only maintenance mode prevents that; see [PausePermissions].
    public boolean permits(Rule rule) {
        return PausePermissions.permits(this, rule);
    }

    /// Whether a scheduled action is so late that it is discarded.
    public boolean isTooLate(Duration late) {
        return late.compareTo(loopWait().multipliedBy(3).dividedBy(2)) > 0;
    }

    /// Records why an alternative was rejected.
    public void because(String sentence) {
        because.add(sentence);
    }

    /// Records a key and value in the journal, for programs to read.
    public void addJournalFact(String key, String value) {
        facts.put(key, value);
    }

    /// Records why a rule does not apply, and returns null so that the next rule is evaluated.
    public @Nullable Decision skipBecause(String reason) {
        because(reason);
        return null;
    }

    /// Records a reason that is also logged as a warning.
    public void warn(String sentence) {
        because(sentence);
        warnings.add(sentence);
    }

    /// Records an alarm as a reason. It is not logged again, because alarms are logged when they
    /// change.
    public void alarm(Finding problem) {
        String sentence = "ALARM: " + problem.message();
        because(sentence);
        alarms.add(sentence);
    }

    /// A group of rules that returns a decision, or null if none of them applies.
    @FunctionalInterface
    public interface RuleGroup {
        @Nullable Decision decide();
    }

    /// Evaluates the rules in order until one decides; null if none does.
    public @Nullable Decision firstIfAny(RuleGroup... rules) {
        for (RuleGroup rule : rules) {
            Decision decision = rule.decide();
            if (decision != null) {
                return decision;
            }
        }
        return null;
    }

    /// Evaluates the rules in order until one decides. The last one must always decide.
    public Decision first(RuleGroup... rules) {
        return Objects.requireNonNull(firstIfAny(rules), "no rule produced a decision");
    }

    public Decision hold(Rule rule, Object... details) {
        return holdFor(loopWait(), rule, details);
    }

    public Decision holdFor(Duration atMost, Rule rule, Object... details) {
        return withMessage(new Decision.Hold(rule, atMost), details);
    }

    public Decision begin(Rule rule, PostgresTask task, Object... details) {
        return withMessage(new Decision.Begin(rule, task, null), details);
    }

    public Decision startStandby(Rule rule, Upstream from, boolean leads, Object... details) {
        return begin(rule, new PostgresTask.StartStandby(from, leads, startTimeout()), details);
    }

    public Decision operate(Rule rule, PostgresOrder order, Object... details) {
        return withMessage(new Decision.Operate(rule, order), details);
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
        return withMessage(new Decision.Coordinate(rule, step), details);
    }

    /// Releases the lease. This also ends the grace period during which the primary could keep
    /// running without its leader key.
    public Decision release(Rule rule, @Nullable Lsn lastPosition, Object... details) {
        memory.lease = memory.lease.afterRelease();
        return coordinate(rule, new CoordinationStep.Release(lastPosition), details);
    }

    public Decision acquire(Rule rule, LeaseRequest.Mode mode, Object... details) {
        return coordinate(rule, new CoordinationStep.Acquire(mode), details);
    }

    public <D extends Decision> D withMessage(D decision, Object... details) {
        says = decision.rule().sentence(me(), details);
        return decision;
    }

    public Step step(Decision decision) {
        String text = says.isEmpty() ? decision.rule().sentence(me()) : says;
        return new Step(decision, memory.build(), text, because, warnings, alarms, facts);
    }

    /// Whether the lease is held, and this rule has not tried to release it in this HA cycle.
    public boolean mayRelease(Rule rule) {
        return seen.lease() != null && hasNotFired(rule);
    }

    /// Whether the rule fired in this HA cycle and the DCS granted the lease.
    public boolean wasGranted(Rule rule) {
        return seen.evidence().outcomes().get(rule)
                instanceof Outcome.OfLease(LeaseResult.Granted _);
    }

    /// Returns why the order of this rule failed in this HA cycle; null if it did not.
    public @Nullable String failure(Rule rule) {
        return outcome(rule) instanceof Outcome.OfOrder(OrderResult.Failed f) ? f.problem() : null;
    }

    /// Returns a request to the peers that have not been queried in this HA cycle; null if there
    /// are none.
    public @Nullable Decision queryRemainingPeers(Rule rule, Collection<Peer> peers) {
        Set<Peer> missing =
                peers.stream().filter(p -> answerOf(p.name()) == null).collect(Collectors.toSet());
        return missing.isEmpty() || seen.evidence().has(rule)
                ? null
                : withMessage(new Decision.AskPeers(rule, missing), Decision.namesOf(missing));
    }

    public WriteAuthority authority() {
        return WriteAuthority.of(seen.lease(), seen.leaseRefused(), memory.lease);
    }

    /// Returns how long this member may still accept writes; negative if it may not.
    public Duration writeTimeLeft() {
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
    public @Nullable Lsn shutdownPosition() {
        ControlData.Shutdown shutdown = shutdown();
        return shutdown == null ? null : shutdown.publish();
    }

    /// Returns how long a start or another long operation has made no progress. If progress is not
    /// measured, this is the total elapsed time.
    public Duration timeWithoutProgress(Duration elapsed) {
        ServerHealth.Progress progress = seen.health().progress();
        return progress == null ? elapsed : progress.stalled();
    }
}
