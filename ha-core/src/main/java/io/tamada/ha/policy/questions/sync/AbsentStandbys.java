package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.PromotionObstacles;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.state.Streams;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/// Distinguishes a synchronous standby that has failed from one that is only slow to reconnect.
///
/// A primary that stops waiting for its standbys acknowledges commits alone, and no member can then
/// replace it. A missing stream does not justify that, because every promotion and restart ends all
/// streams. Neither does a missing member key, because all keys expire during an outage of the DCS.
public final class AbsentStandbys {

    /// How long commits wait for a standby that is alive but does not stream.
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(15);

    /// The alarms of a running standby that will not stream until it is repaired.
    private static final Set<AlarmCode> CANNOT_STREAM =
            Set.of(
                    AlarmCode.STORAGE_FAULT,
                    AlarmCode.DATA_DIVERGED,
                    AlarmCode.DATA_ON_LATER_TIMELINE);

    private AbsentStandbys() {}

    /// Whether a synchronous standby still acknowledges commits, whatever its member key says.
    public static boolean stillAcknowledges(DecisionInput k, ClusterView view, MemberName name) {
        return view.sync().value().lists(name)
                && k.memory().replication().streams().acknowledges(name.value());
    }

    /// Returns the members that are about to connect and that commits should keep waiting for.
    /// Without them, commits would wait for fewer standbys than they do now, or for fewer that may
    /// be promoted.
    ///
    /// @param needed how many standbys commits wait for
    public static Set<MemberName> worthWaitingFor(
            DecisionInput k, ClusterView view, Set<MemberName> active, int needed) {
        if (countPromotable(view, active) >= needed) {
            return Set.of();
        }
        Set<MemberName> expected = expected(k, view, active);
        expected.removeIf(name -> active.size() >= needed && !mayLead(view, name));
        return expected;
    }

    /// Returns the running members that should become synchronous as soon as they have caught up,
    /// because too few of the active ones may be promoted. The leader must poll for that, because
    /// no key in the DCS changes when they catch up.
    public static Set<MemberName> catchingUp(
            DecisionInput k, ClusterView view, Set<MemberName> active, int wanted) {
        Set<MemberName> returning = new TreeSet<>();
        if (countPromotable(view, active) < wanted) {
            view.members()
                    .forEach((name, member) -> {
                        if (!name.equals(k.me())
                                && !active.contains(name)
                                && member.isRunning()
                                && mayLead(view, name)
                                && couldAcknowledge(k, view, member)) {
                            returning.add(name);
                        }
                    });
        }
        return returning;
    }

    private static long countPromotable(ClusterView view, Set<MemberName> active) {
        return active.stream().filter(name -> mayLead(view, name)).count();
    }

    private static boolean mayLead(ClusterView view, MemberName name) {
        MemberStatus member = view.member(name);
        return member == null || PromotionObstacles.mayLead(member);
    }

    /// Returns the members that are about to stream from this one, and could then be synchronous.
    ///
    /// @param active the standbys that are already chosen to be synchronous
    public static Set<MemberName> expected(
            DecisionInput k, ClusterView view, Set<MemberName> active) {
        Set<MemberName> expected = new TreeSet<>(view.members().keySet());
        expected.addAll(Candidates.othersInSyncKey(k.me(), view.sync().value()));
        view.failsafe().value().members().keySet().stream()
                .filter(name -> k.memory().replication().streams().acknowledges(name.value()))
                .forEach(expected::add);
        expected.removeIf(
                name -> name.equals(k.me()) || active.contains(name) || !isExpected(k, view, name));
        return expected;
    }

    private static boolean isExpected(DecisionInput k, ClusterView view, MemberName name) {
        Streams streams = k.memory().replication().streams();
        MemberStatus member = view.member(name);
        if (member == null && streams.acknowledges(name.value())) {
            return k.memory().agent().mayMemberKeysReturn(k.seen());
        }
        Streams.Stream stream = streams.of(name.value());
        Long ended = stream == null ? null : stream.endedNanos();
        boolean late =
                ended != null
                        ? k.hasElapsed(ended, RECONNECT_TIMEOUT)
                        : streams.serverStart() != null
                                && k.hasElapsed(streams.sinceNanos(), RECONNECT_TIMEOUT);
        if (late || (stream != null && ended == null && !streams.acknowledges(name.value()))) {
            return false;
        }
        if (member == null) {
            return k.answerOf(name) instanceof PeerAnswer.Answered a
                    ? canStoreWal(a)
                    : k.memory().agent().mayMemberKeysReturn(k.seen())
                            && !k.memory().cluster().wasUnreachableLeader(k.seen(), name);
        }
        return couldAcknowledge(k, view, member)
                && (ended == null ? isAboutToRun(k, member) : isAliveAfterStreamEnded(k, member));
    }

    /// Whether the member reports no full or faulty storage.
    public static boolean canStoreWal(PeerAnswer.Answered answer) {
        return !answer.obstacles().contains(PromotionObstacle.STORAGE);
    }

    /// Whether a member whose stream has ended is still alive. The member key of a failed host
    /// still says that it streams, so the member must have connected again or updated its key.
    private static boolean isAliveAfterStreamEnded(DecisionInput k, MemberStatus member) {
        return member.isRunning()
                && (isConnected(k, member.name())
                        || (member.software() != null
                                && !"streaming".equals(member.replicationState())));
    }

    /// Whether the member runs as a standby or is about to. A former leader may not have reported
    /// its demotion yet. If member keys do not expire, the key of a failed leader looks the same,
    /// so it is trusted only right after a switchover.
    private static boolean isAboutToRun(DecisionInput k, MemberStatus member) {
        if (!member.isRunning()) {
            // A stopped member publishes a timeline only if nothing keeps it from starting.
            return member.dataTimeline() != null || member.timeline() != null;
        }
        return !member.isPrimary()
                || k.seen().capabilities().expiry() == DcsCapabilities.Expiry.STORE
                || k.memory().election().wonRequest() != null;
    }

    /// Whether the member's tags and site let the leader make it a synchronous standby.
    public static boolean mayBeSynchronous(DecisionInput k, ClusterView view, MemberStatus member) {
        return mayBeSynchronous(SiteOrder.of(k), view, member);
    }

    public static boolean mayBeSynchronous(SiteOrder sites, ClusterView view, MemberStatus member) {
        MemberName relay = Upstreams.replicateFromMember(view, member.name(), member.tags());
        return !member.tags().noSync()
                && !member.tags().noStream()
                && (relay == null || view.leader().isHeldBy(relay) || view.member(relay) == null)
                && sites.allows(member.site());
    }

    private static boolean couldAcknowledge(
            DecisionInput k, ClusterView view, MemberStatus member) {
        return mayBeSynchronous(k, view, member)
                && !member.lacksWal()
                && member.alarms().stream()
                        .noneMatch(alarm -> CANNOT_STREAM.stream().anyMatch(alarm::is))
                && !k.seen().data().lineage().excludes(member.lineage(), member.position());
    }

    private static boolean isConnected(DecisionInput k, MemberName name) {
        return k.seen().postgres() instanceof LocalPostgres.Primary p
                && p.server().senders().stream()
                        .anyMatch(
                                sender -> sender.applicationName().equalsIgnoreCase(name.value()));
    }
}
