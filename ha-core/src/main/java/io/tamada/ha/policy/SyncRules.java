package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The primary keeps `synchronous_standby_names` and `/sync` in order, one safe step at a time.
final class SyncRules {

    /// What is to be done next. Settled where replication is not to be synchronous.
    SyncStep next(Deliberation d, ClusterView view, LocalPostgres.Primary p) {
        ReplicationMode mode = d.seen.settings().replication();
        return mode.isSynchronous() ? next(d, view, p, mode) : new SyncStep.Settled();
    }

    @Nullable Decision decide(Deliberation d, ClusterView view, SyncStep next) {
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
                d.because(
                        "No active replication connections from Patroni members and synchronous_mode_strict is"
                                + " requested; commits will wait");
                yield null;
            }
            case SyncStep.Await(String what) -> {
                d.because("synchronous replication waits for " + what);
                yield null;
            }
            case SyncStep.Settled() -> null;
        };
    }

    private static SyncStep next(
            Deliberation d, ClusterView view, LocalPostgres.Primary p, ReplicationMode mode) {
        boolean quorum = mode.isQuorum() && knowsQuorums(p);
        SyncCandidates candidates = SyncCandidates.of(d, view, p, quorum, mode.wanted());
        d.memory.sync = candidates.memory();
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

    /// Older ones would not start again with `ANY` in their configuration.
    private static boolean knowsQuorums(LocalPostgres postgres) {
        LocalPostgres.Server server = postgres.running();
        return server != null && server.version() >= 100_000;
    }

    /// The next step of quorum mode.
    ///
    /// @param running what PostgreSQL runs with
    static SyncStep quorumStep(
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
        // Under a setting that is left from the other mode nobody ever confirms for a quorum.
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

    /// A step of the plan, if it may be done as long as those before it may not.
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
                // In strict mode commits wait also between the last standby and the next.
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

    /// Commits from before the setting last changed were acknowledged by other rules than it
    /// states. Until its standbys have confirmed, an election has to hear as many as make sure that
    /// those commits are met, too.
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

    // ---- off

    /// Key first, then the setting: in between nobody is promised anything that isn't kept.
    private static @Nullable Decision switchOff(Deliberation d, ClusterView view) {
        Versioned<SyncState> key = view.sync();
        if (key.value().isActive() && d.notYet(Rule.SYNC_OFF)) {
            return d.coordinate(
                    Rule.SYNC_OFF,
                    new CoordinationStep.Delete(DcsKey.SYNC, Precondition.at(key.revision())));
        }
        // The key may be gone without our having heard of it, and an order may fail: commits would
        // go on waiting for standbys that nobody looks after any more.
        boolean named = d.applied(Rule.SYNC_OFF) || !d.memory.sync.equals(SyncMemory.UNKNOWN);
        if (named && d.notYet(Rule.SYNC_NAMES_OFF)) {
            return d.operate(
                    Rule.SYNC_NAMES_OFF, new PostgresOrder.SetSynchronousStandbys(ownNames(d)));
        }
        if (!failed(d, Rule.SYNC_NAMES_OFF)) {
            d.memory.sync = SyncMemory.UNKNOWN;
        }
        return null;
    }

    /// What the user's own parameters say.
    private static String ownNames(Deliberation d) {
        Object own =
                d.seen.settings()
                        .document()
                        .at("postgresql", "parameters", "synchronous_standby_names");
        return own == null ? "" : own.toString();
    }

    // ---- before promotion

    /// What must be in place before this standby accepts its first write.
    ///
    /// @return null when it may be promoted
    @Nullable Decision beforePromotion(Deliberation d, ClusterView view) {
        ReplicationMode mode = d.seen.settings().replication();
        d.memory.sync = SyncMemory.UNKNOWN;
        if (!mode.isSynchronous()) {
            return namesBeforePromotion(d, ownNames(d));
        }
        SyncState key = view.sync().value();
        Set<MemberName> others = others(d.me(), key);
        if (mode.isQuorum() && knowsQuorums(d.seen.postgres())) {
            // The key names the new leader before its first commit. Else the former one could come
            // back alone, and take itself for the last that led.
            SyncState mine =
                    key.isActive() ? SyncState.of(d.me(), others, key.quorum()) : SyncState.EMPTY;
            Decision claim = mine.equals(key) ? null : claimKey(d, view, mine);
            return claim != null
                    ? claim
                    : namesBeforePromotion(d, quorumNames(d.me(), key, mode.isStrict()));
        }
        // What a quorum confirmed not all of them have.
        Set<MemberName> heirs = mode.isStrict() && key.quorum() == 0 ? others : Set.of();
        Decision claim = claimKey(d, view, SyncState.of(d.me(), heirs, 0));
        if (claim != null) {
            return claim;
        }
        int number = mode.isStrict() ? Math.max(1, heirs.size()) : 0;
        return namesBeforePromotion(d, SyncNames.format(false, number, heirs));
    }

    /// Everybody else whom the key names.
    static Set<MemberName> others(MemberName me, SyncState key) {
        Set<MemberName> others = new TreeSet<>(key.standbys());
        if (key.leader() != null) {
            others.add(key.leader());
        }
        others.removeIf(me::sameStandby);
        return others;
    }

    /// @return null when the key was written in this turn
    private static @Nullable Decision claimKey(Deliberation d, ClusterView view, SyncState mine) {
        if (refused(d, Rule.SYNC_KEY_BEFORE_PROMOTION)) {
            return d.holdFor(Duration.ofMillis(200), Rule.SYNC_KEY_CHANGED);
        }
        SyncState key = view.sync().value();
        if (d.memory.syncBeforeClaim == null && key.includes(d.me())) {
            d.memory.syncBeforeClaim = key;
        }
        return d.notYet(Rule.SYNC_KEY_BEFORE_PROMOTION)
                ? d.write(
                        Rule.SYNC_KEY_BEFORE_PROMOTION,
                        new DcsEntry.Sync(mine),
                        Precondition.at(view.sync().revision()))
                : null;
    }

    /// What a member that was elected by this key sets before its first write, so that whoever is
    /// elected next by the same key has met somebody who confirmed.
    static String quorumNames(MemberName me, SyncState key, boolean strict) {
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

    private static @Nullable Decision namesBeforePromotion(Deliberation d, String names) {
        if (d.outcome(Rule.SYNC_NAMES_BEFORE_PROMOTION)
                        instanceof Outcome.OfOrder(OrderResult.Failed(String problem))
                && d.seen.settings().replication().isSynchronous()) {
            // Its first commits would be acknowledged without those who are to have them.
            d.memory.noRaceUntilNanos = d.seen.now() + d.ttl().toNanos();
            return d.release(Rule.SYNC_NAMES_NOT_SET, null, problem);
        }
        return d.notYet(Rule.SYNC_NAMES_BEFORE_PROMOTION)
                ? d.operate(
                        Rule.SYNC_NAMES_BEFORE_PROMOTION,
                        new PostgresOrder.SetSynchronousStandbys(names),
                        names)
                : null;
    }

    private static boolean refused(Deliberation d, Rule rule) {
        return d.outcome(rule) instanceof Outcome.OfWrite(var result) && !result.isApplied();
    }

    private static boolean failed(Deliberation d, Rule rule) {
        return d.outcome(rule) instanceof Outcome.OfOrder(OrderResult.Failed _);
    }
}
