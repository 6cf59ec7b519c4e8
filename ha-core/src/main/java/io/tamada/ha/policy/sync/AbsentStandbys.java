package io.tamada.ha.policy.sync;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.agent.AgentState;
import io.tamada.ha.policy.election.LeaderProbe;
import io.tamada.ha.policy.election.Obstacles;
import io.tamada.ha.policy.standby.Upstreams;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/// Tells a standby that is lost from one that is only late.
///
/// A primary that stops waiting for a standby acknowledges commits alone, and no member can replace
/// it. A missing stream does not justify that, because every promotion and restart ends all
/// streams. Neither does a missing member key, because an outage of the DCS ends all keys.
public final class AbsentStandbys {

    /// How long commits wait for a standby that is alive but does not stream.
    private static final Duration RECONNECTION = Duration.ofSeconds(15);

    /// The alarms of a running standby that will not stream until it is repaired.
    private static final Set<AlarmCode> CANNOT_STREAM =
            Set.of(
                    AlarmCode.STORAGE_FAULT,
                    AlarmCode.DATA_DIVERGED,
                    AlarmCode.DATA_ON_LATER_TIMELINE);

    private AbsentStandbys() {}

    /// Whether a synchronous standby still acknowledges commits, whatever its member key says.
    public static boolean stillAcknowledges(DecisionContext d, ClusterView view, MemberName name) {
        return view.sync().value().lists(name)
                && d.memory.replication.streams().acknowledges(name.value());
    }

    /// Returns the expected members without which commits would wait for fewer standbys than they
    /// do now, or for fewer that may be promoted.
    ///
    /// @param needed how many standbys commits wait for
    static Set<MemberName> worthWaitingFor(
            DecisionContext d, ClusterView view, Set<MemberName> active, int needed) {
        if (successors(view, active) >= needed) {
            return Set.of();
        }
        Set<MemberName> expected = expected(d, view, active);
        expected.removeIf(name -> active.size() >= needed && !mayLead(view, name));
        return expected;
    }

    /// Returns the running members that should become synchronous as soon as they have caught up,
    /// because too few of the active ones may be promoted. No key of the DCS announces that moment.
    static Set<MemberName> returning(
            DecisionContext d, ClusterView view, Set<MemberName> active, int wanted) {
        Set<MemberName> returning = new TreeSet<>();
        if (successors(view, active) < wanted) {
            view.members()
                    .forEach((name, member) -> {
                        if (!name.equals(d.me())
                                && !active.contains(name)
                                && member.isRunning()
                                && mayLead(view, name)
                                && couldAcknowledge(d, view, member)) {
                            returning.add(name);
                        }
                    });
        }
        return returning;
    }

    private static long successors(ClusterView view, Set<MemberName> active) {
        return active.stream().filter(name -> mayLead(view, name)).count();
    }

    private static boolean mayLead(ClusterView view, MemberName name) {
        MemberStatus member = view.member(name);
        return member == null || Obstacles.mayLead(member);
    }

    /// Returns the members that are about to stream from this one, and could then be synchronous.
    ///
    /// @param active those that are already
    static Set<MemberName> expected(DecisionContext d, ClusterView view, Set<MemberName> active) {
        Set<MemberName> expected = new TreeSet<>(view.members().keySet());
        expected.addAll(SyncRules.others(d.me(), view.sync().value()));
        view.failsafe().value().members().keySet().stream()
                .filter(name -> d.memory.replication.streams().acknowledges(name.value()))
                .forEach(expected::add);
        expected.removeIf(
                name -> name.equals(d.me()) || active.contains(name) || !isExpected(d, view, name));
        return expected;
    }

    private static boolean isExpected(DecisionContext d, ClusterView view, MemberName name) {
        Streams streams = d.memory.replication.streams();
        MemberStatus member = view.member(name);
        if (member == null && streams.acknowledges(name.value())) {
            return AgentState.keysMayReturn(d);
        }
        Streams.Stream stream = streams.of(name.value());
        Long ended = stream == null ? null : stream.endedNanos();
        boolean late =
                ended != null
                        ? d.hasElapsed(ended, RECONNECTION)
                        : streams.serverStart() != null
                                && d.hasElapsed(streams.sinceNanos(), RECONNECTION);
        if (late || (stream != null && ended == null && !streams.acknowledges(name.value()))) {
            return false;
        }
        if (member == null) {
            return d.answerOf(name) instanceof PeerAnswer.Answered a
                    ? canStoreWal(a)
                    : AgentState.keysMayReturn(d) && !LeaderProbe.wasLost(d, name);
        }
        return couldAcknowledge(d, view, member)
                && (ended == null ? isAboutToRun(d, member) : hasOutlivedStream(d, member));
    }

    /// Whether the member reports no full or faulty storage.
    public static boolean canStoreWal(PeerAnswer.Answered answer) {
        return !answer.obstacles().contains(PromotionObstacle.STORAGE);
    }

    /// The key of a lost host still says that it streams.
    private static boolean hasOutlivedStream(DecisionContext d, MemberStatus member) {
        return member.isRunning()
                && (isConnected(d, member.name())
                        || (member.software() != null
                                && !"streaming".equals(member.replicationState())));
    }

    /// A former leader may not have reported its demotion yet. Where member keys do not expire,
    /// that of a lost leader looks the same, unless it has just handed over.
    private static boolean isAboutToRun(DecisionContext d, MemberStatus member) {
        if (!member.isRunning()) {
            // A stopped member publishes a timeline only if nothing keeps it from starting.
            return member.dataTimeline() != null || member.timeline() != null;
        }
        return !member.isPrimary()
                || d.seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                || d.memory.election.wonRequest() != null;
    }

    /// Whether the member's tags and site let the leader make it a synchronous standby.
    public static boolean mayBeSynchronous(
            DecisionContext d, ClusterView view, MemberStatus member) {
        MemberName relay = Upstreams.preferred(view, member.name(), member.tags());
        return !member.tags().noSync()
                && !member.tags().noStream()
                && (relay == null || view.leader().isHeldBy(relay) || view.member(relay) == null)
                && SiteOrder.of(d).allows(member.site());
    }

    private static boolean couldAcknowledge(
            DecisionContext d, ClusterView view, MemberStatus member) {
        return mayBeSynchronous(d, view, member)
                && !member.lacksWal()
                && member.alarms().stream()
                        .noneMatch(alarm -> CANNOT_STREAM.stream().anyMatch(alarm::is))
                && !d.seen.data().lineage().excludes(member.lineage(), member.position());
    }

    private static boolean isConnected(DecisionContext d, MemberName name) {
        return d.seen.postgres() instanceof LocalPostgres.Primary p
                && p.server().senders().stream()
                        .anyMatch(
                                sender -> sender.applicationName().equalsIgnoreCase(name.value()));
    }
}
