package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Selects the next step of quorum mode that is safe now, from the plan of [QuorumPlanner].
///
/// @param running the current `synchronous_standby_names`
public record QuorumSteps(
        MemberName me,
        SyncState key,
        SyncNames running,
        SyncCandidates candidates,
        ReplicationMode mode) {
    public SyncStep next() {
        if (!key.isActive()) {
            return new SyncStep.WriteKey(SyncState.of(me, Set.of(), 0));
        }
        if (mode.isStrict() && key.isLeader(me) && candidates.active().isEmpty()) {
            int number = Math.max(1, key.standbys().size() - key.quorum());
            String names = SyncNames.format(true, number, key.standbys());
            return running.equals(SyncNames.parse(names))
                    ? new SyncStep.TooFewStandbys()
                    : new SyncStep.SetNames(names);
        }
        SyncStep widened = addStandbysFirst();
        if (widened != null) {
            return widened;
        }
        int confirmed = candidates.confirmed().size();
        var input =
                new QuorumPlanner.Input(
                        me, key, running, candidates.active(), confirmed, mode.wanted());
        List<QuorumPlanner.Step> steps = QuorumPlanner.plan(input);
        for (QuorumPlanner.Step step : steps) {
            SyncStep possible = ifSafe(step);
            if (possible != null) {
                return possible;
            }
        }
        // Under a setting left over from priority mode, no standby ever confirms for a quorum.
        if (running.kind() == SyncNames.Kind.PRIORITY && !running.members().isEmpty()) {
            var sameAsAny = new QuorumPlanner.Step.Names(running.number(), running.members());
            SyncStep possible = ifSafe(sameAsAny);
            if (possible != null) {
                return possible;
            }
        }
        return steps.isEmpty() ? afterLastStep() : await();
    }

    /// Adds new standbys before the absent ones are removed. In the other order, commits would wait
    /// for fewer standbys in between, or for none.
    private @Nullable SyncStep addStandbysFirst() {
        SortedSet<MemberName> all = running.members();
        long present = all.stream().filter(candidates.active()::contains).count();
        int number = Math.min(running.number(), all.size());
        if (!key.isLeader(me)
                || present >= Math.min(number, mode.wanted())
                || !all.addAll(candidates.active())) {
            return null;
        }
        SortedSet<MemberName> voters = new TreeSet<>(key.standbys());
        if (!voters.isEmpty() && voters.addAll(all)) {
            return new SyncStep.WriteKey(
                    SyncState.of(me, voters, key.quorum() + voters.size() - key.standbys().size()));
        }
        return ifSafe(new QuorumPlanner.Step.Names(number, all));
    }

    /// Returns the step for when the plan is empty.
    private SyncStep afterLastStep() {
        int active = candidates.active().size();
        boolean nobody = active == 0 && key.standbys().isEmpty();
        if (nobody && !mode.isStrict() && running.kind() != SyncNames.Kind.OFF) {
            return new SyncStep.SetNames("");
        }
        return key.quorum() == active - Math.min(mode.wanted(), active)
                ? new SyncStep.Settled()
                : await();
    }

    private SyncStep await() {
        return new SyncStep.Await("standbys " + candidates.active() + " to become synchronous");
    }

    /// Returns a step of the plan if it is safe while the preceding steps are blocked.
    private @Nullable SyncStep ifSafe(QuorumPlanner.Step step) {
        return switch (step) {
            case QuorumPlanner.Step.Key(SyncState state) -> safeKeyWrite(state);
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

    /// Returns a safe write of the `/sync` key toward the wanted state; null if there is none.
    /// Commits from before the last change of the setting were acknowledged under different rules.
    /// Until the standbys have confirmed, the quorum must be large enough to cover those commits
    /// too.
    private @Nullable SyncStep safeKeyWrite(SyncState wanted) {
        int least =
                QuorumPlanner.leastQuorum(me, key, wanted.standbys(), candidates.memory().ready());
        int quorum = Math.max(wanted.quorum(), least);
        // Avoid a temporary quorum that is larger than the final one, because an election would
        // need more surviving members.
        int size = wanted.standbys().size();
        int number = Math.min(mode.wanted(), candidates.active().size());
        int enough = size - Math.min(Math.min(number, size), key.standbys().size() - key.quorum());
        if (quorum > enough && key.isLeader(me) && !key.standbys().isEmpty()) {
            if (least <= enough && isSafe(SyncState.of(me, wanted.standbys(), enough))) {
                quorum = enough;
            } else if (key.standbys().containsAll(wanted.standbys())) {
                return null;
            }
        }
        boolean possible = quorum == 0 || quorum < wanted.standbys().size();
        SyncState covering =
                possible && wanted.leader() != null
                        ? SyncState.of(wanted.leader(), wanted.standbys(), quorum)
                        : key;
        return covering.equals(key) || !isSafe(covering) ? null : new SyncStep.WriteKey(covering);
    }

    private boolean isSafe(SyncState state) {
        SortedSet<MemberName> named = running.members();
        return QuorumPlanner.isSafe(me, state, Math.min(running.number(), named.size()), named);
    }
}
