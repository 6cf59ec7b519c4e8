package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Plans a safe sequence of steps from the current to the desired state of quorum-based synchronous
/// replication.
///
/// Any `numsync` members of `sync` confirm a commit, and a candidate must reach `quorum` other
/// voters. Let A be the voters and the leader in the key, and B be `sync` and the primary. At all
/// times A and B must be nested, and |A ∪ B| ≤ quorum + numsync + 1. This ensures that every
/// election includes a member with every confirmed commit. Steps that tighten one side therefore
/// precede steps that relax the other.
public final class QuorumPlanner {

    /// @param me the primary
    /// @param key the `/sync` key
    /// @param running the current `synchronous_standby_names`
    /// @param active the streaming standbys that may be synchronous
    /// @param confirmed how many listed standbys have confirmed under the current setting
    /// @param wanted how many standbys must confirm a commit
    public record Input(
            MemberName me,
            SyncState key,
            SyncNames running,
            Set<MemberName> active,
            int confirmed,
            int wanted) {}

    public sealed interface Step {
        record Key(SyncState state) implements Step {}

        record Names(int number, SortedSet<MemberName> standbys) implements Step {}

        /// Observe again before continuing.
        record Restart() implements Step {}
    }

    /// A step would violate the invariant.
    private static final class Unsafe extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Unsafe(String message) {
            super(message, null, false, false);
        }
    }

    private final MemberName me;
    private final SortedSet<MemberName> active;
    private final int wanted;
    private final List<Step> steps = new ArrayList<>();

    private @Nullable MemberName leader;
    private int quorum;
    private SortedSet<MemberName> voters;
    private int numsync;
    private SortedSet<MemberName> sync;
    private int confirmed;

    private QuorumPlanner(Input in) {
        me = in.me();
        active = new TreeSet<>(in.active());
        wanted = in.wanted();
        leader = in.key().leader();
        quorum = in.key().quorum();
        voters = in.key().standbys();
        sync = in.running().members();
        numsync = Math.min(in.running().number(), sync.size());
        confirmed = in.confirmed();
    }

    /// Returns the steps toward the desired state, as far as they can be planned; empty if it is
    /// reached.
    public static List<Step> plan(Input in) {
        QuorumPlanner planner = new QuorumPlanner(in);
        try {
            planner.resolve();
        } catch (Unsafe e) {
            planner.steps.add(new Step.Restart());
        }
        return collapsed(planner.steps);
    }

    /// Returns the smallest quorum with which an election among the new voters still includes a
    /// member that has every commit from before the last change of the setting.
    ///
    /// At most `quorum` of the voters and the leader in the key lack such a commit. Among the new
    /// voters, at most that many plus the added ones lack it, and never more than those that have
    /// not confirmed.
    static int leastQuorum(
            MemberName me,
            SyncState key,
            Collection<MemberName> newVoters,
            Collection<MemberName> ready) {
        SortedSet<MemberName> before = new TreeSet<>(key.standbys());
        if (key.leader() != null) {
            before.add(key.leader());
        }
        before.remove(me);
        SortedSet<MemberName> unproven = without(newVoters, ready);
        return Math.min(unproven.size(), key.quorum() + without(unproven, before).size());
    }

    /// Keeps only the last of consecutive steps of the same kind, and drops all steps after a
    /// restart.
    private static List<Step> collapsed(List<Step> steps) {
        List<Step> result = new ArrayList<>();
        for (Step step : steps) {
            if (!result.isEmpty() && result.getLast().getClass() == step.getClass()) {
                result.removeLast();
            }
            result.add(step);
            if (step instanceof Step.Restart) {
                break;
            }
        }
        return result;
    }

    // ---- primitive steps

    private void verify() {
        String broken = invariantViolation(me, leader, quorum, voters, numsync, sync);
        if (broken != null) {
            throw new Unsafe(broken);
        }
    }

    /// Whether the key and the setting together satisfy the invariant.
    public static boolean isSafe(
            MemberName me, SyncState key, int number, SortedSet<MemberName> standbys) {
        return invariantViolation(me, key.leader(), key.quorum(), key.standbys(), number, standbys)
                == null;
    }

    private static @Nullable String invariantViolation(
            MemberName me,
            @Nullable MemberName leader,
            int quorum,
            SortedSet<MemberName> voters,
            int numsync,
            SortedSet<MemberName> sync) {
        if (voters.isEmpty()) {
            return null;
        }
        Set<MemberName> a = union(voters, leader == null ? List.of() : List.of(leader));
        Set<MemberName> b = union(sync, List.of(me));
        if (union(a, b).size() > quorum + numsync + 1) {
            return "quorum %s and %s are too few for %s and %s".formatted(quorum, numsync, a, b);
        }
        return a.containsAll(b) || b.containsAll(a) ? null : a + " and " + b + " are not nested";
    }

    /// @param adjust whether to raise the quorum if fewer standbys have confirmed than commits wait
    ///   for
    private void key(int newQuorum, Collection<MemberName> newVoters, boolean adjust) {
        if (confirmed == 0 && voters.isEmpty()) {
            store(0, List.of());
            return;
        }
        int adjusted = newQuorum + (adjust ? Math.max(numsync - confirmed, 0) : 0);
        store(Math.max(adjusted, 0), newVoters);
    }

    private void keyWithLeader(int newQuorum, Collection<MemberName> newVoters) {
        require(
                newQuorum >= 0 && (newQuorum == 0 || newQuorum < newVoters.size()),
                "quorum " + newQuorum);
        leader = me;
        quorum = newQuorum;
        voters = new TreeSet<>(newVoters);
        verify();
        steps.add(new Step.Key(state()));
    }

    private void store(int newQuorum, Collection<MemberName> newVoters) {
        SortedSet<MemberName> set = new TreeSet<>(newVoters);
        if (newQuorum == quorum && set.equals(voters)) {
            if (voters.isEmpty()) {
                steps.add(new Step.Restart());
            }
            return;
        }
        boolean reachable = newQuorum == 0 || newQuorum < set.size();
        if (!reachable && set.equals(voters)) {
            // Too few standbys have confirmed for a reachable quorum, so keep the current one.
            return;
        }
        require(reachable, "quorum " + newQuorum);
        quorum = newQuorum;
        voters = set;
        verify();
        steps.add(new Step.Key(state()));
    }

    private SyncState state() {
        return new SyncState(leader, voters, quorum);
    }

    private void names(int number, Collection<MemberName> standbys) {
        require(number >= 0 && number <= standbys.size(), "number " + number);
        numsync = number;
        sync = new TreeSet<>(standbys);
        verify();
        steps.add(new Step.Names(numsync, sync));
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new Unsafe(what);
        }
    }

    // ---- planning

    private void resolve() {
        if (!takeOver()) {
            return;
        }
        if (confirmed == 0 && !common(sync, active).isEmpty()) {
            confirmed = Math.min(common(sync, active).size(), voters.size() - quorum);
        }
        finishTransition();
        removeAbsentStandbys();
        addNewStandbys();
        changeNumber();
    }

    /// @return false if replicas need time to connect first
    private boolean takeOver() {
        try {
            if (me.equals(leader)) {
                verify();
                return true;
            }
            SortedSet<MemberName> newVoters = without(voters, Set.of(me));
            if (leader != null) {
                newVoters.add(leader);
            }
            if (sync.isEmpty()) {
                names(newVoters.size() - quorum, newVoters);
            }
            keyWithLeader(quorum, newVoters);
        } catch (Unsafe e) {
            leader = me;
            key(sync.size() - numsync, sync, true);
        }
        return !common(sync, active).isEmpty();
    }

    /// Completes an interrupted transition, until the setting and the key list the same standbys.
    private void finishTransition() {
        if (voters.containsAll(sync) && voters.size() > sync.size()) {
            finishWithSmallerSetting();
        } else if (sync.containsAll(voters) && sync.size() > voters.size()) {
            finishWithLargerSetting();
        }
        require(sync.equals(voters), "the setting names " + sync + ", the key " + voters);
        int margin = quorum + Math.min(numsync, confirmed) - voters.size();
        if (margin > 0) {
            if (numsync > wanted) {
                names(Math.max(wanted, voters.size() - quorum), sync);
            } else {
                key(sync.size() - numsync, voters, true);
            }
        } else if (numsync == wanted && quorum + numsync > voters.size() && numsync > confirmed) {
            key(sync.size() - numsync, voters, true);
        }
    }

    private void finishWithSmallerSetting() {
        SortedSet<MemberName> dead = without(without(voters, sync), active);
        if (!dead.isEmpty()) {
            key(
                    voters.size() - dead.size() - numsync,
                    without(voters, dead),
                    active.containsAll(sync));
        }
        SortedSet<MemberName> alive = without(common(voters, active), sync);
        if (!alive.isEmpty()) {
            names(numsync, union(sync, alive));
        }
    }

    private void finishWithLargerSetting() {
        SortedSet<MemberName> dead = without(sync, active);
        SortedSet<MemberName> rest = without(sync, dead);
        if (!dead.isEmpty()
                && !rest.isEmpty()
                && (voters.isEmpty() || !common(rest, voters).isEmpty())) {
            if (invariantViolation(me, leader, quorum, voters, Math.min(numsync, rest.size()), rest)
                    != null) {
                // Those that are voters must be removed from the key first.
                dead = without(dead, voters);
                rest = without(sync, dead);
            }
            if (!dead.isEmpty()) {
                names(Math.min(numsync, rest.size()), rest);
            }
        }
        SortedSet<MemberName> added = common(without(sync, voters), active);
        if (!added.isEmpty()) {
            SortedSet<MemberName> all = union(voters, added);
            key(all.size() - numsync, all, true);
        }
        SortedSet<MemberName> extra = without(sync, voters);
        if (!extra.isEmpty()) {
            names(Math.min(numsync, sync.size() - extra.size()), without(sync, extra));
        }
    }

    private void removeAbsentStandbys() {
        SortedSet<MemberName> gone = without(sync, active);
        if (gone.isEmpty()) {
            return;
        }
        if (gone.equals(sync)) {
            key(0, List.of(), false);
            names(0, List.of());
            return;
        }
        if (quorum > 0) {
            SortedSet<MemberName> first = lastOf(gone, quorum);
            gone = without(gone, first);
            SortedSet<MemberName> rest = without(sync, first);
            names(Math.min(Math.max(wanted, numsync), rest.size()), rest);
            SortedSet<MemberName> restVoters = without(voters, first);
            key(restVoters.size() - numsync, restVoters, gone.isEmpty());
        }
        if (!gone.isEmpty()) {
            SortedSet<MemberName> rest = without(sync, gone);
            SortedSet<MemberName> restVoters = without(voters, gone);
            int number = numsync - gone.size();
            int drop = number - Math.min(wanted, rest.size());
            int newQuorum = drop == 0 ? 0 : Math.min(drop, restVoters.size() - 1);
            key(Math.max(newQuorum, 0), restVoters, false);
            names(number, rest);
        }
    }

    private void addNewStandbys() {
        SortedSet<MemberName> fresh = without(active, sync);
        if (fresh.isEmpty()) {
            return;
        }
        int target = Math.min(wanted, union(sync, fresh).size());
        int more = target - numsync;
        if (more > 0) {
            SortedSet<MemberName> add = sync.isEmpty() ? fresh : firstOf(fresh, more);
            fresh = without(fresh, add);
            names(numsync + more, union(sync, add));
            SortedSet<MemberName> all = union(voters, add);
            key(all.size() - target, all, true);
        }
        if (!fresh.isEmpty()) {
            SortedSet<MemberName> all = union(voters, fresh);
            key(all.size() - target, all, target > confirmed);
            names(target, union(sync, fresh));
        }
    }

    private void changeNumber() {
        int difference = Math.min(wanted, sync.size()) - numsync;
        if (difference > 0) {
            names(numsync + difference, sync);
            key(voters.size() - numsync, voters, true);
        } else if (difference < 0) {
            if (quorum - difference < voters.size()) {
                key(voters.size() - numsync - difference, voters, wanted > confirmed);
            }
            names(numsync + difference, sync);
        }
    }

    // ---- sets

    private static SortedSet<MemberName> union(Collection<MemberName> a, Collection<MemberName> b) {
        SortedSet<MemberName> result = new TreeSet<>(a);
        result.addAll(b);
        return result;
    }

    private static SortedSet<MemberName> without(
            Collection<MemberName> a, Collection<MemberName> b) {
        SortedSet<MemberName> result = new TreeSet<>(a);
        result.removeAll(b);
        return result;
    }

    private static SortedSet<MemberName> common(
            Collection<MemberName> a, Collection<MemberName> b) {
        SortedSet<MemberName> result = new TreeSet<>(a);
        result.retainAll(b);
        return result;
    }

    private static SortedSet<MemberName> firstOf(SortedSet<MemberName> set, int most) {
        return new TreeSet<>(set.stream().limit(most).toList());
    }

    private static SortedSet<MemberName> lastOf(SortedSet<MemberName> set, int most) {
        return new TreeSet<>(set.stream().skip(Math.max(0, set.size() - most)).toList());
    }
}
