package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import java.util.function.Function;

/// Interprets the failsafe list: which of its members may be running as a primary, and which
/// members may become the leader without being in it.
public final class FailsafeMembers {

    /// The URL fragment that marks a member in the list as stopped. Patroni and earlier releases
    /// ignore it.
    public static final String STOPPED = "#stopped";

    private FailsafeMembers() {}

    /// Whether the member has noted in the list that its primary has stopped.
    public static boolean hasStopped(FailsafeList list, MemberName name) {
        return list.members().getOrDefault(name, "").endsWith(STOPPED);
    }

    /// Whether all other members in the list have responded as standbys, or stopped their server
    /// when they last held the lease.
    public static boolean allOthersAreStandbys(
            ClusterView view, MemberName member, Function<MemberName, PeerAnswer> answers) {
        FailsafeList list = view.failsafe().value();
        return list.members().keySet().stream()
                .filter(name -> !name.equals(member))
                .allMatch(name ->
                        answers.apply(name) instanceof PeerAnswer.Answered a
                                ? a.inRecovery()
                                : hasStopped(list, name));
    }

    /// Whether a member outside the failsafe list may join the leader race. Such a member cannot
    /// know whether a primary is running by failsafe consent. If it [may be
    /// needed][#mayJoinUnlisted], it joins after the listed members have had one ttl to take over,
    /// provided that all of them respond as standbys.
    public static boolean joinsUnlisted(
            Eligibility rules,
            MemberName name,
            boolean overdue,
            Function<MemberName, PeerAnswer> answers) {
        return mayJoinUnlisted(rules, name, overdue)
                && allOthersAreStandbys(rules.view(), name, answers);
    }

    /// Whether a member outside the failsafe list may be the only candidate: `/sync` names it, or
    /// it alone may have followed the source of a standby cluster to a later timeline.
    public static boolean mayJoinUnlisted(Eligibility rules, MemberName name, boolean overdue) {
        return overdue
                && (rules.settings().isStandbyCluster()
                        || (rules.isSynchronous() && rules.view().sync().value().includes(name)));
    }
}
