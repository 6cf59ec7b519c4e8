package io.tamada.ha.policy.rules.sync;

import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.sync.AbsentStandbys;
import io.tamada.ha.policy.questions.sync.PriorityPlanner;
import io.tamada.ha.policy.questions.sync.QuorumSteps;
import io.tamada.ha.policy.questions.sync.SiteOrder;
import io.tamada.ha.policy.questions.sync.SyncCandidates;
import io.tamada.ha.policy.questions.sync.SyncNames;
import io.tamada.ha.policy.questions.sync.SyncStep;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.Stalls;
import io.tamada.ha.policy.state.SyncMemory;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Rules that keep `synchronous_standby_names` and `/sync` consistent on the primary, one safe step
/// at a time.
public record SyncRules(DecisionContext d, ClusterView view) {

    /// Returns the next step; settled if synchronous mode is off.
    public SyncStep next(LocalPostgres.Primary p) {
        ReplicationMode mode = d.seen.settings().replication();
        if (!mode.isSynchronous()) {
            return new SyncStep.Settled();
        }
        boolean quorum = mode.isQuorum() && supportsQuorumCommit(p);
        updateStalls(p);
        SyncCandidates found = SyncCandidates.of(d, view, p, quorum, mode.wanted());
        d.memory.replication = d.memory.replication.withSyncMemory(found.memory());
        SyncNames running = SyncNames.parse(p.synchronousStandbyNames());
        SyncState key = view.sync().value();
        SyncState allowed = found.active().isEmpty() ? withoutExcludedSites(key) : key;
        if (!allowed.equals(key)) {
            return new SyncStep.WriteKey(allowed);
        }
        if (key.isLeader(d.me()) && !(mode.isStrict() && found.active().isEmpty())) {
            int needed = Math.min(running.number(), mode.wanted());
            Set<MemberName> expected =
                    AbsentStandbys.worthWaitingFor(d, view, found.active(), needed);
            if (!expected.isEmpty()) {
                return new SyncStep.Await(expected + " to connect");
            }
        }
        // No member can be promoted while `/sync` lists no standbys, so the first write of the key
        // already lists them.
        SyncState from =
                key.isActive() || found.active().isEmpty()
                        ? key
                        : SyncState.of(d.me(), Set.of(), 0);
        SyncStep step =
                quorum
                        ? new QuorumSteps(d.me(), from, running, found, mode).next()
                        : PriorityPlanner.next(
                                d.me(),
                                from,
                                running,
                                found.active(),
                                found.confirmed(),
                                mode.isStrict());
        if (!(step instanceof SyncStep.Settled)) {
            return step;
        }
        // Without a member key, only its acknowledgements show that a standby is alive.
        Set<MemberName> stalled = new TreeSet<>(d.memory.replication.stalls().waits().keySet());
        found.active().stream().filter(name -> view.member(name) == null).forEach(stalled::add);
        if (!stalled.isEmpty()) {
            return new SyncStep.Await("an acknowledgement of " + stalled);
        }
        Set<MemberName> returning =
                AbsentStandbys.catchingUp(d, view, found.active(), mode.wanted());
        return returning.isEmpty() ? step : new SyncStep.Await(returning + " to catch up");
    }

    /// Removes the standbys of sites that `synchronous_cross_site` excludes from the key. Strict
    /// mode keeps waiting for its last standbys, but these must not acknowledge commits. The others
    /// stay in the key only if each of them has every commit.
    private SyncState withoutExcludedSites(SyncState key) {
        SiteOrder sites = SiteOrder.of(d);
        Set<MemberName> rest = new TreeSet<>(key.standbys());
        if (!rest.removeIf(
                name -> view.member(name) != null && !sites.allows(Sites.of(view, name)))) {
            return key;
        }
        return SyncState.of(d.me(), key.isLeader(d.me()) && key.quorum() == 0 ? rest : Set.of(), 0);
    }

    public @Nullable Decision decide(SyncStep next) {
        if (refused(Rule.SYNC_KEY) || refused(Rule.SYNC_KEY_VOID) || refused(Rule.SYNC_OFF)) {
            return null;
        }
        if (!d.seen.settings().replication().isSynchronous()) {
            return switchOff();
        }
        return switch (next) {
            case SyncStep.WriteKey(SyncState state) ->
                    d.writeSync(Rule.SYNC_KEY, view, state, state.standbys(), state.quorum());
            case SyncStep.SetNames(String names) ->
                    d.failure(Rule.SYNC_NAMES) == null ? setNames(Rule.SYNC_NAMES, names) : null;
            case SyncStep.TooFewStandbys() -> {
                // Log parsers match Patroni's sentence, so it follows the explanation unchanged.
                d.warn(
                        "commits will wait, because strict mode requires a synchronous standby and none is streaming"
                                + " (Patroni's wording: No active replication connections from Patroni members"
                                + " and synchronous_mode_strict is requested)");
                yield null;
            }
            case SyncStep.Await(String what) ->
                    d.skipBecause("synchronous replication is waiting for " + what);
            case SyncStep.Settled() -> null;
        };
    }

    /// Updates the timeouts of stalled synchronous standbys, and warns about those that are
    /// replaced.
    private void updateStalls(LocalPostgres.Primary p) {
        Stalls.Update update =
                d.memory
                        .replication
                        .stalls()
                        .afterObservation(
                                d.seen, p.position(), SyncCandidates.eligible(d, view, p));
        d.memory.replication = d.memory.replication.with(update.next());
        for (MemberName standby : update.givenUp()) {
            d.warn(
                    "commits wait for %s, which has acknowledged nothing within synchronous_standby_timeout: another standby takes its place"
                            .formatted(standby));
        }
    }

    /// Whether the server supports quorum commit. Versions before 10 would not restart with `ANY`
    /// in their configuration.
    private static boolean supportsQuorumCommit(LocalPostgres postgres) {
        LocalPostgres.Server server = postgres.running();
        return server != null && server.version() >= 100_000;
    }

    // ---- disabling

    /// Removes the key before the setting, so that the key never claims a guarantee that does not
    /// hold.
    private @Nullable Decision switchOff() {
        Versioned<SyncState> key = view.sync();
        if (key.value().isActive() && d.hasNotFired(Rule.SYNC_OFF)) {
            return d.delete(Rule.SYNC_OFF, DcsKey.SYNC, Precondition.at(key.revision()));
        }
        // The key may have been deleted without a response, and changing the setting may fail.
        // Commits would then keep waiting for standbys that are no longer managed.
        boolean named =
                d.wasApplied(Rule.SYNC_OFF)
                        || !d.memory.replication.sync().equals(SyncMemory.UNKNOWN);
        if (named && d.hasNotFired(Rule.SYNC_NAMES_OFF)) {
            return setNames(Rule.SYNC_NAMES_OFF, userConfiguredNames());
        }
        if (d.failure(Rule.SYNC_NAMES_OFF) == null) {
            d.memory.replication = d.memory.replication.withSyncMemory(SyncMemory.UNKNOWN);
        }
        return null;
    }

    /// Returns `synchronous_standby_names` as the user has configured it.
    private String userConfiguredNames() {
        ConfigDocument own = d.seen.settings().document().section("postgresql", "parameters");
        return Objects.toString(own.at("synchronous_standby_names"), "");
    }

    // ---- before promotion

    /// Prepares the key and the setting before this standby accepts its first write.
    ///
    /// @return null if it may be promoted
    public @Nullable Decision beforePromotion() {
        ReplicationMode mode = d.seen.settings().replication();
        d.memory.replication = d.memory.replication.withSyncMemory(SyncMemory.UNKNOWN);
        if (!mode.isSynchronous()) {
            return namesBeforePromotion(userConfiguredNames());
        }
        SyncState key = view.sync().value();
        Set<MemberName> others = Candidates.othersInSyncKey(d.me(), key);
        if (mode.isQuorum() && supportsQuorumCommit(d.seen.postgres())) {
            // The key must name the new leader before its first commit. Otherwise the former leader
            // could return alone and assume that it was the last leader.
            SyncState mine =
                    key.isActive() ? SyncState.of(d.me(), others, key.quorum()) : SyncState.EMPTY;
            Decision claim = mine.equals(key) ? null : claimKey(mine);
            return claim != null
                    ? claim
                    : namesBeforePromotion(quorumNames(d.me(), key, mode.isStrict()));
        }
        boolean waits = mode.isStrict() || !AbsentStandbys.expected(d, view, Set.of()).isEmpty();
        // Not every voter has the commits that a quorum confirmed.
        Set<MemberName> successors = waits && key.quorum() == 0 ? others : Set.of();
        Decision claim = claimKey(SyncState.of(d.me(), successors, 0));
        if (claim != null) {
            return claim;
        }
        int number = waits ? Math.max(1, successors.size()) : 0;
        return namesBeforePromotion(SyncNames.format(false, number, successors));
    }

    /// @return null if the key was written in this HA cycle
    private @Nullable Decision claimKey(SyncState mine) {
        if (refused(Rule.SYNC_KEY_BEFORE_PROMOTION)) {
            return d.holdFor(Duration.ofMillis(200), Rule.SYNC_KEY_CHANGED);
        }
        SyncState key = view.sync().value();
        if (d.memory.leader.syncBeforeClaim() == null && key.includes(d.me())) {
            d.memory.leader = d.memory.leader.withSyncKeyToRestore(key);
        }
        return d.hasNotFired(Rule.SYNC_KEY_BEFORE_PROMOTION)
                ? d.writeSync(Rule.SYNC_KEY_BEFORE_PROMOTION, view, mine)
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

    private @Nullable Decision namesBeforePromotion(String names) {
        String problem = d.failure(Rule.SYNC_NAMES_BEFORE_PROMOTION);
        if (problem != null && d.seen.settings().replication().isSynchronous()) {
            // Its first commits would be acknowledged without the required standbys.
            d.memory.election = d.memory.election.withBackoff(d.seen, true);
            return d.release(Rule.SYNC_NAMES_NOT_SET, null, problem);
        }
        return d.hasNotFired(Rule.SYNC_NAMES_BEFORE_PROMOTION)
                ? setNames(Rule.SYNC_NAMES_BEFORE_PROMOTION, names)
                : null;
    }

    private boolean refused(Rule rule) {
        return d.outcome(rule) instanceof Outcome.OfWrite(var result) && !result.isApplied();
    }

    private Decision setNames(Rule rule, String names) {
        return d.operate(rule, new PostgresOrder.SetSynchronousStandbys(names), names);
    }
}
