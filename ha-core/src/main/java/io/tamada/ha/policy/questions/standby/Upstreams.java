package io.tamada.ha.policy.questions.standby;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.election.Timelines;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Selects the sources for streaming and cloning.
public final class Upstreams {

    private Upstreams() {}

    /// Returns the upstream, in this order: none with `nostream`, the remote source for the leader
    /// of a standby cluster, the `replicatefrom` member if it exists, and otherwise the leader.
    /// Never returns this member.
    public static Upstream wanted(DecisionInput k, ClusterView view, @Nullable MemberName leader) {
        if (k.seen().me().tags().noStream()) {
            return Upstream.none();
        }
        StandbyCluster source = k.seen().settings().standbyCluster();
        boolean holdsLease = k.seen().lease() != null;
        if (source != null && (holdsLease || (leader == null && !k.paused()))) {
            return new Upstream.Remote(source);
        }
        MemberName preferred = replicateFromMember(view, k.me(), k.tags());
        MemberStatus relay =
                preferred == null || preferred.equals(k.me()) ? null : view.member(preferred);
        if (relay != null && !hasDiverged(view, relay)) {
            return ofMember(relay);
        }
        if (leader == null || leader.equals(k.me())) {
            return Upstream.none();
        }
        // After an outage of the DCS the leader key returns before the leader's member key.
        return view.member(leader) == null
                        && k.seen().postgres() instanceof LocalPostgres.Standby standby
                        && standby.upstream() instanceof Upstream.Member present
                        && present.name().equals(leader)
                ? present
                : ofMember(view.member(leader));
    }

    /// Whether the member would send WAL or files of another branch.
    private static boolean hasDiverged(ClusterView view, MemberStatus member) {
        return Timelines.relationToLeader(view, member.lineage(), member.position()).isDiverged()
                || (member.isRunning()
                        && member.alarms().stream().anyMatch(a -> a.is(AlarmCode.DATA_DIVERGED)));
    }

    /// Returns the `replicatefrom` member; null if there is none. The tag is ignored if it forms a
    /// cycle, whose members would receive no WAL.
    public static @Nullable MemberName replicateFromMember(
            ClusterView view, MemberName name, Tags tags) {
        return chain(view, tags.replicateFrom()).contains(name) && !view.leader().isHeldBy(name)
                ? null
                : tags.replicateFrom();
    }

    /// Returns a member and those that it is configured to stream from, in that order. The leader
    /// ends the chain, whatever its own tag says.
    public static SequencedSet<MemberName> chain(ClusterView view, @Nullable MemberName first) {
        SequencedSet<MemberName> chain = new LinkedHashSet<>();
        MemberName next = first;
        while (next != null && chain.add(next)) {
            MemberStatus member = view.member(next);
            next =
                    member == null || view.leader().isHeldBy(next)
                            ? null
                            : member.tags().replicateFrom();
        }
        return chain;
    }

    /// Returns the source for timeline comparison and rewind: the remote source in a standby
    /// cluster, and otherwise the leader.
    public static Upstream comparisonSource(
            DecisionInput k, ClusterView view, @Nullable MemberName leader) {
        StandbyCluster source = k.seen().settings().standbyCluster();
        if (source != null) {
            return new Upstream.Remote(source);
        }
        return leader == null || leader.equals(k.me())
                ? Upstream.none()
                : ofMember(view.member(leader));
    }

    /// Returns the member in this member's replication chain that streams directly from the leader,
    /// which may be this member.
    public static MemberName nextToLeader(DecisionInput k, ClusterView view) {
        MemberName next = k.me();
        MemberName from = k.tags().replicateFrom();
        Set<MemberName> chain = new HashSet<>();
        while (from != null && chain.add(next)) {
            MemberStatus member = view.member(from);
            if (member == null || view.leader().isHeldBy(from)) {
                return next;
            }
            next = from;
            from = member.tags().replicateFrom();
        }
        return next;
    }

    /// Returns a `clonefrom` standby that receives WAL, or else the leader. A copy of any other
    /// standby could not catch up.
    public static Upstream cloneSource(DecisionInput k, ClusterView view, MemberName leader) {
        List<MemberStatus> tagged =
                view.members().values().stream()
                        .filter(m -> m.tags().cloneFrom() && m.isRunning() && m.connUrl() != null)
                        .filter(m -> !m.name().equals(k.me()) && !m.name().equals(leader))
                        .filter(m -> !hasDiverged(view, m) && isReceivingWal(m))
                        .toList();
        String site = k.seen().site();
        List<MemberStatus> near =
                tagged.stream().filter(m -> site != null && site.equals(m.site())).toList();
        if (!near.isEmpty() || (site != null && site.equals(Sites.of(view, leader)))) {
            tagged = near;
        }
        if (!tagged.isEmpty()) {
            return ofMember(tagged.get(Math.floorMod(k.me().value().hashCode(), tagged.size())));
        }
        return ofMember(view.member(leader));
    }

    /// Not every version of Patroni publishes how it receives WAL.
    private static boolean isReceivingWal(MemberStatus member) {
        return !member.lacksWal() && (member.software() == null || Eligibility.receivesWal(member));
    }

    public static Upstream ofMember(@Nullable MemberStatus member) {
        return member == null || member.connUrl() == null
                ? Upstream.none()
                : new Upstream.Member(member.name(), member.connUrl());
    }

    public static boolean isRunning(ClusterView view, @Nullable MemberName name) {
        MemberStatus member = name == null ? null : view.member(name);
        return member != null && member.isRunning();
    }

    /// Returns the source as messages name it.
    public static String name(Upstream source) {
        return source instanceof Upstream.Member(MemberName name, _)
                ? name.value()
                : source.isNone() ? "none" : "the remote source";
    }
}
