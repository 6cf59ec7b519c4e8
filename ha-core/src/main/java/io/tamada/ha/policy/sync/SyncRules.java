package io.tamada.ha.policy.sync;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.election.ElectionState;
import io.tamada.ha.policy.leader.LeaderState;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Rules that keep `synchronous_standby_names` and `/sync` consistent on the primary, one safe step
/// at a time.
public final class SyncRules {

    /// Returns the next step; settled if synchronous mode is off.
    public SyncStep next(DecisionContext d, ClusterView view, LocalPostgres.Primary p) {
        ReplicationMode mode = d.seen.settings().replication();
        return mode.isSynchronous() ? next(d, view, p, mode) : new SyncStep.Settled();
    }

    public @Nullable Decision decide(DecisionContext d, ClusterView view, SyncStep next) {
        if (refused(d, Rule.SYNC_KEY)
                || refused(d, Rule.SYNC_KEY_VOID)
                || refused(d, Rule.SYNC_OFF)) {
            return null;
        }
        if (!d.seen.settings().replication().isSynchronous()) {
            return switchOff(d, view);
        }
        return switch (next) {
            case SyncStep.WriteKey(SyncState state) ->
                    d.write(
                            Rule.SYNC_KEY,
                            new DcsEntry.Sync(state),
                            Precondition.at(view.sync().revision()),
                            state.standbys(),
                            state.quorum());
            case SyncStep.SetNames(String names) ->
                    failed(d, Rule.SYNC_NAMES)
                            ? null
                            : d.operate(
                                    Rule.SYNC_NAMES,
                                    new PostgresOrder.SetSynchronousStandbys(names),
                                    names);
            case SyncStep.Lacking() -> {
                d.warn(
                        "No active replication connections from Patroni members and synchronous_mode_strict is"
                                + " requested; commits will wait");
                yield null;
            }
            case SyncStep.Await(String what) -> {
                d.because("synchronous replication is waiting for " + what);
                yield null;
            }
            case SyncStep.Settled() -> null;
        };
    }

    private static SyncStep next(
            DecisionContext d, ClusterView view, LocalPostgres.Primary p, ReplicationMode mode) {
        boolean quorum = mode.isQuorum() && knowsQuorums(p);
        SyncCandidates candidates = SyncCandidates.of(d, view, p, quorum, mode.wanted());
        ReplicationState.confirmed(d, candidates.memory());
        SyncNames running = SyncNames.parse(p.synchronousStandbyNames());
        SyncState key = view.sync().value();
        return quorum
                ? quorumStep(d.me(), key, running, candidates, mode)
                : PriorityPlanner.next(
                        d.me(),
                        key,
                        running,
                        candidates.active(),
                        candidates.confirmed(),
                        mode.isStrict());
    }

    /// Versions before 10 would not restart with `ANY` in their configuration.
    private static boolean knowsQuorums(LocalPostgres postgres) {
        LocalPostgres.Server server = postgres.running();
        return server != null && server.version() >= 100_000;
    }

    /// Returns the next step in quorum mode.
    ///
    /// @param running the current `synchronous_standby_names`
    public static SyncStep quorumStep(
            MemberName me,
            SyncState key,
            SyncNames running,
            SyncCandidates candidates,
            ReplicationMode mode) {
        if (!key.isActive()) {
            return new SyncStep.WriteKey(SyncState.of(me, Set.of(), 0));
        }
        if (mode.isStrict() && key.isLeader(me) && candidates.active().isEmpty()) {
            int number = Math.max(1, key.standbys().size() - key.quorum());
            String names = SyncNames.format(true, number, key.standbys());
            return running.equals(SyncNames.parse(names))
                    ? new SyncStep.Lacking()
                    : new SyncStep.SetNames(names);
        }
        List<QuorumPlanner.Step> steps =
                QuorumPlanner.plan(
                        new QuorumPlanner.Input(
                                me,
                                key,
                                running,
                                candidates.active(),
                                candidates.confirmed().size(),
                                mode.wanted()));
        for (QuorumPlanner.Step step : steps) {
            SyncStep possible = possible(me, key, running, step, candidates, mode);
            if (possible != null) {
                return possible;
            }
        }
        // Under a setting left over from priority mode, no standby ever confirms for a quorum.
        if (running.kind() == SyncNames.Kind.PRIORITY && !running.members().isEmpty()) {
            var sameAsAny = new QuorumPlanner.Step.Names(running.number(), running.members());
            SyncStep possible = possible(me, key, running, sameAsAny, candidates, mode);
            if (possible != null) {
                return possible;
            }
        }
        return steps.isEmpty() ? atRest(key, running, candidates, mode) : await(candidates);
    }

    /// The plan has no more steps.
    private static SyncStep atRest(
            SyncState key, SyncNames running, SyncCandidates candidates, ReplicationMode mode) {
        int active = candidates.active().size();
        boolean nobody = active == 0 && key.standbys().isEmpty();
        if (nobody && !mode.isStrict() && running.kind() != SyncNames.Kind.OFF) {
            return new SyncStep.SetNames("");
        }
        return key.quorum() == active - Math.min(mode.wanted(), active)
                ? new SyncStep.Settled()
                : await(candidates);
    }

    private static SyncStep await(SyncCandidates candidates) {
        return new SyncStep.Await("standbys " + candidates.active() + " to confirm");
    }

    /// Returns a step of the plan if it is safe while the preceding steps are blocked.
    private static @Nullable SyncStep possible(
            MemberName me,
            SyncState key,
            SyncNames running,
            QuorumPlanner.Step step,
            SyncCandidates candidates,
            ReplicationMode mode) {
        return switch (step) {
            case QuorumPlanner.Step.Key(SyncState state) ->
                    keyThatCovers(me, key, state, candidates);
            case QuorumPlanner.Step.Names(int number, var standbys) -> {
                // In strict mode, commits also wait between losing the last standby and gaining the
                // next.
                String names =
                        SyncNames.format(true, Math.max(number, mode.isStrict() ? 1 : 0), standbys);
                boolean same = running.equals(SyncNames.parse(names));
                yield !same && QuorumPlanner.isSafe(me, key, number, standbys)
                        ? new SyncStep.SetNames(names)
                        : null;
            }
            case QuorumPlanner.Step.Restart() -> null;
        };
    }

    /// Commits from before the last change of the setting were acknowledged under different rules.
    /// Until the standbys have confirmed, the quorum must be large enough to cover those commits
    /// too.
    private static @Nullable SyncStep keyThatCovers(
            MemberName me, SyncState key, SyncState wanted, SyncCandidates candidates) {
        int quorum =
                Math.max(
                        wanted.quorum(),
                        QuorumPlanner.leastQuorum(
                                me, key, wanted.standbys(), candidates.memory().ready()));
        boolean possible = quorum == 0 || quorum < wanted.standbys().size();
        SyncState covering =
                possible && wanted.leader() != null
                        ? SyncState.of(wanted.leader(), wanted.standbys(), quorum)
                        : key;
        return covering.equals(key) ? null : new SyncStep.WriteKey(covering);
    }

    // ---- disabling

    /// Removes the key before the setting, so that the key never claims a guarantee that does not
    /// hold.
    private static @Nullable Decision switchOff(DecisionContext d, ClusterView view) {
        Versioned<SyncState> key = view.sync();
        if (key.value().isActive() && d.notYet(Rule.SYNC_OFF)) {
            return d.coordinate(
                    Rule.SYNC_OFF,
                    new CoordinationStep.Delete(DcsKey.SYNC, Precondition.at(key.revision())));
        }
        // The key may have been deleted without a response, and changing the setting may fail.
        // Commits would then keep waiting for standbys that are no longer managed.
        boolean named =
                d.applied(Rule.SYNC_OFF) || !d.memory.replication.sync().equals(SyncMemory.UNKNOWN);
        if (named && d.notYet(Rule.SYNC_NAMES_OFF)) {
            return d.operate(
                    Rule.SYNC_NAMES_OFF, new PostgresOrder.SetSynchronousStandbys(ownNames(d)));
        }
        if (!failed(d, Rule.SYNC_NAMES_OFF)) {
            ReplicationState.confirmed(d, SyncMemory.UNKNOWN);
        }
        return null;
    }

    /// Returns the value from the user's own parameters.
    private static String ownNames(DecisionContext d) {
        Object own =
                d.seen.settings()
                        .document()
                        .at("postgresql", "parameters", "synchronous_standby_names");
        return own == null ? "" : own.toString();
    }

    // ---- before promotion

    /// Prepares the key and the setting before this standby accepts its first write.
    ///
    /// @return null if it may be promoted
    public @Nullable Decision beforePromotion(DecisionContext d, ClusterView view) {
        ReplicationMode mode = d.seen.settings().replication();
        ReplicationState.confirmed(d, SyncMemory.UNKNOWN);
        if (!mode.isSynchronous()) {
            return namesBeforePromotion(d, ownNames(d));
        }
        SyncState key = view.sync().value();
        Set<MemberName> others = others(d.me(), key);
        if (mode.isQuorum() && knowsQuorums(d.seen.postgres())) {
            // The key must name the new leader before its first commit. Otherwise the former leader
            // could return alone and assume that it was the last leader.
            SyncState mine =
                    key.isActive() ? SyncState.of(d.me(), others, key.quorum()) : SyncState.EMPTY;
            Decision claim = mine.equals(key) ? null : claimKey(d, view, mine);
            return claim != null
                    ? claim
                    : namesBeforePromotion(d, quorumNames(d.me(), key, mode.isStrict()));
        }
        // Not every voter has the commits that a quorum confirmed.
        Set<MemberName> heirs = mode.isStrict() && key.quorum() == 0 ? others : Set.of();
        Decision claim = claimKey(d, view, SyncState.of(d.me(), heirs, 0));
        if (claim != null) {
            return claim;
        }
        int number = mode.isStrict() ? Math.max(1, heirs.size()) : 0;
        return namesBeforePromotion(d, SyncNames.format(false, number, heirs));
    }

    /// Returns all other members in the key.
    public static Set<MemberName> others(MemberName me, SyncState key) {
        Set<MemberName> others = new TreeSet<>(key.standbys());
        if (key.leader() != null) {
            others.add(key.leader());
        }
        others.removeIf(me::sameStandby);
        return others;
    }

    /// @return null if the key was written in this HA cycle
    private static @Nullable Decision claimKey(
            DecisionContext d, ClusterView view, SyncState mine) {
        if (refused(d, Rule.SYNC_KEY_BEFORE_PROMOTION)) {
            return d.holdFor(Duration.ofMillis(200), Rule.SYNC_KEY_CHANGED);
        }
        SyncState key = view.sync().value();
        if (d.memory.leader.syncBeforeClaim() == null && key.includes(d.me())) {
            LeaderState.replacesSyncKey(d, key);
        }
        return d.notYet(Rule.SYNC_KEY_BEFORE_PROMOTION)
                ? d.write(
                        Rule.SYNC_KEY_BEFORE_PROMOTION,
                        new DcsEntry.Sync(mine),
                        Precondition.at(view.sync().revision()))
                : null;
    }

    /// Returns the setting that a member elected under this key applies before its first write. It
    /// ensures that the next election under the same key includes a member that confirmed.
    public static String quorumNames(MemberName me, SyncState key, boolean strict) {
        Set<MemberName> all = new TreeSet<>(key.standbys());
        if (key.leader() != null) {
            all.add(key.leader());
        }
        int number = all.size() - key.quorum() - 1;
        boolean listed = all.removeIf(me::sameStandby);
        if (!listed) {
            number++;
        }
        number = Math.max(number, strict ? 1 : 0);
        return all.isEmpty() && !strict
                ? ""
                : SyncNames.format(true, Math.min(number, Math.max(1, all.size())), all);
    }

    private static @Nullable Decision namesBeforePromotion(DecisionContext d, String names) {
        if (d.outcome(Rule.SYNC_NAMES_BEFORE_PROMOTION)
                        instanceof Outcome.OfOrder(OrderResult.Failed(String problem))
                && d.seen.settings().replication().isSynchronous()) {
            // Its first commits would be acknowledged without the required standbys.
            ElectionState.staysOut(d, true);
            return d.release(Rule.SYNC_NAMES_NOT_SET, null, problem);
        }
        return d.notYet(Rule.SYNC_NAMES_BEFORE_PROMOTION)
                ? d.operate(
                        Rule.SYNC_NAMES_BEFORE_PROMOTION,
                        new PostgresOrder.SetSynchronousStandbys(names),
                        names)
                : null;
    }

    private static boolean refused(DecisionContext d, Rule rule) {
        return d.outcome(rule) instanceof Outcome.OfWrite(var result) && !result.isApplied();
    }

    private static boolean failed(DecisionContext d, Rule rule) {
        return d.outcome(rule) instanceof Outcome.OfOrder(OrderResult.Failed _);
    }
}
