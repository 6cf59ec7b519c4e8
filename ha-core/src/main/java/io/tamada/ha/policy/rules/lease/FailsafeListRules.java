package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.FailsafeMembers;
import io.tamada.ha.policy.questions.sync.AbsentStandbys;
import io.tamada.ha.policy.rules.DecisionContext;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains the failsafe list on the leader.
///
/// The leader relies only on a list that it wrote under its current lease. Each write is
/// conditional on the previous revision, so an applied write invalidates all earlier writes with an
/// unknown result, from any leader. It also proves that the lease was requested under the list that
/// is still in effect.
public final class FailsafeListRules {

    private FailsafeListRules() {}

    /// Whether the list is in use: failsafe mode is on, or the last list that requires votes has
    /// not been withdrawn.
    static boolean isInUse(DecisionContext d, FailsafeList list) {
        return d.seen.settings().failsafe() != FailsafeMode.OFF || list.needsVotes();
    }

    /// Verifies a new lease against the failsafe list. The lease is valid only if the list has not
    /// changed since the lease was requested and the votes are still binding. Otherwise another
    /// member may have become the leader and obtained consent in between.
    static @Nullable Decision verifyNewLease(DecisionContext d, ClusterView view) {
        Revision asked = d.memory.failsafeList.listWhenAsked();
        if (asked == null) {
            return null;
        }
        Duration lasts = view.failsafe().value().promise();
        boolean late = lasts != null && d.hasElapsed(d.memory.lease.askedNanos(), lasts);
        if (late || !asked.equals(view.failsafe().revision())) {
            return d.release(Rule.FAILSAFE_LIST_CHANGED, null);
        }
        return d.hasNotFired(Rule.PUBLISH_FAILSAFE)
                ? write(d, view)
                : d.release(Rule.FAILSAFE_LIST_CHANGED, null);
    }

    /// Marks this leader as stopped in the list, before it releases the lease. The other members
    /// then know that it is not running by failsafe consent, even if it no longer responds. It can
    /// run by consent again only under a list that it writes later, which removes the mark.
    ///
    /// @return null if the lease may be released
    public static @Nullable Decision markStopped(DecisionContext d) {
        ClusterView view = d.seen.viewOrEmpty();
        FailsafeList stored = view.failsafe().value();
        String url = stored.members().get(d.me());
        boolean stopped = !d.seen.postgres().isUp() || d.shutdown() != null;
        if (url == null
                || !stopped
                || FailsafeMembers.hasStopped(stored, d.me())
                || !isInUse(d, stored)
                || !d.hasNotFired(Rule.NOTE_STOP_IN_FAILSAFE)) {
            return null;
        }
        d.memory.failsafeList = d.memory.failsafeList.withRewriteRequired();
        d.memory.lease = d.memory.lease.afterPrimaryStopped();
        Map<MemberName, String> members = new TreeMap<>(stored.members());
        members.put(d.me(), url + FailsafeMembers.STOPPED);
        var list = new DcsEntry.Failsafe(new FailsafeList(members, stored.promise()));
        return d.write(
                Rule.NOTE_STOP_IN_FAILSAFE, list, Precondition.at(view.failsafe().revision()));
    }

    /// Updates the list in every HA cycle to match the members and the configured mode.
    public static @Nullable Decision keepUpToDate(DecisionContext d, ClusterView view) {
        FailsafeList stored = view.failsafe().value();
        if (!isInUse(d, stored) || !d.hasNotFired(Rule.PUBLISH_FAILSAFE)) {
            return null;
        }
        boolean certain =
                d.memory.failsafeList.listIsOurs() && d.memory.failsafeList.listInDoubt() == null;
        return certain && wanted(d, view).equals(stored) ? null : write(d, view);
    }

    private static Decision write(DecisionContext d, ClusterView view) {
        FailsafeList list = wanted(d, view);
        if (d.seen.settings().failsafe() == FailsafeMode.QUORUM && !list.needsVotes()) {
            d.because(
                    "failsafe_mode: quorum requires at least three members, all with an agent that supports voting; until then the consent of all members is required");
        }
        d.memory.failsafeList = d.memory.failsafeList.withSentList(list);
        Precondition unchanged = Precondition.at(view.failsafe().revision());
        return d.write(Rule.PUBLISH_FAILSAFE, new DcsEntry.Failsafe(list), unchanged);
    }

    /// Returns the list of this member and all members in the view that have a REST API URL. A
    /// member without a member key stays in the list while an outage of the DCS may explain the
    /// missing key, or while commits depend on that member.
    private static FailsafeList wanted(DecisionContext d, ClusterView view) {
        Map<MemberName, String> members = new TreeMap<>();
        Candidates.members(d.me(), view).values().forEach(p -> members.put(p.name(), p.apiUrl()));
        FailsafeList stored = view.failsafe().value();
        stored.members()
                .forEach((name, url) -> {
                    if (view.member(name) == null
                            && !d.memory.cluster.wasUnreachableLeader(d.seen, name)
                            && (d.memory.agent.mayMemberKeysReturn(d.seen)
                                    || AbsentStandbys.stillAcknowledges(d, view, name))) {
                        members.put(name, url);
                    }
                });
        if (d.memory.lease.needsVerification()
                || d.memory.election.hasAnotherMemberLed(d.storedView())) {
            // No member is removed yet. If the lease has to be released, one of them may be the
            // only member that can be elected.
            stored.members().forEach(members::putIfAbsent);
        }
        if (!members.isEmpty() && Candidates.isSyncActive(d, view)) {
            // Members in /sync stay in the list, because one of them may be the only candidate that
            // the voters confirm when it returns.
            stored.members()
                    .forEach((name, url) -> {
                        if (view.sync().value().includes(name)) {
                            members.putIfAbsent(name, url);
                        }
                    });
        }
        if (!stored.isEmpty()
                && view.status().reservation() != null
                && d.seen.postgres().mayAcceptWrites()) {
            // No member is added until the new timeline is published. Until then, only this list
            // keeps a former leader that has returned from being elected on the old timeline.
            members.keySet().retainAll(stored.members().keySet());
        }
        members.put(d.me(), d.seen.me().apiUrl());
        boolean majority =
                d.seen.settings().failsafe() == FailsafeMode.QUORUM
                        && !d.standbyCluster()
                        && members.size() >= FailsafeList.MIN_MEMBERS_FOR_MAJORITY
                        && members.keySet().stream()
                                .allMatch(name -> supportsVoting(d, view, name));
        return new FailsafeList(members, majority ? d.ttl() : null);
    }

    private static boolean supportsVoting(DecisionContext d, ClusterView view, MemberName name) {
        MemberStatus member = view.member(name);
        return name.equals(d.me())
                || (member == null
                        ? view.failsafe().value().needsVotes()
                        : member.software() != null);
    }
}
