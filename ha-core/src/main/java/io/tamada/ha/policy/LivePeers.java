package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PostgresState;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Members that gave no WAL position although their keys show that they are alive. They are asked
/// again for a bounded time, because one of them may have commits that nobody else has.
final class LivePeers {

    /// Three rounds of questions.
    private static final Duration WAIT_MAX = Duration.ofSeconds(6);

    private static final Set<PostgresState> ABOUT_TO_ANSWER =
            Set.of(PostgresState.RUNNING, PostgresState.STARTING, PostgresState.RESTARTING);

    private LivePeers() {}

    static Duration limit(Deliberation d) {
        return Deliberation.shorter(WAIT_MAX, d.seen.settings().timings().retryTimeout());
    }

    /// Whom the best of those who answered still waits for. In synchronous mode it has every
    /// acknowledged commit anyway, unless the keys are in doubt.
    ///
    /// @param rivals members on a timeline that the DCS does not know: they get the time for a
    ///   start
    static Set<MemberName> awaitedInRace(
            Deliberation d,
            ClusterView view,
            Collection<Peer> peers,
            @Nullable MemberName formerLeader,
            Set<MemberName> rivals) {
        Set<MemberName> awaited = new TreeSet<>();
        if (!ElectionRules.raceLasts(d, d.startTimeout())) {
            peers.stream()
                    .map(Peer::name)
                    .filter(name -> rivals.contains(name) && !hasShownAllWal(d, name))
                    .forEach(awaited::add);
        }
        boolean safe = Candidates.syncActive(d, view) && d.memory.leaseDoubtedNanos == null;
        if (!safe && !ElectionRules.raceLasts(d, limit(d))) {
            unanswered(d, view, peers)
                    .filter(m -> m.knownState().filter(ABOUT_TO_ANSWER::contains).isPresent())
                    .map(MemberStatus::name)
                    .filter(name -> !name.equals(formerLeader))
                    .forEach(awaited::add);
        }
        return awaited;
    }

    /// A standby that was just started shows less WAL than it has. One that may not lead may be a
    /// delayed one, which would never get further.
    static boolean hasShownAllWal(Deliberation d, MemberName name) {
        return d.answerOf(name) instanceof PeerAnswer.Answered a
                && (!a.replaying() || a.tags().noFailover());
    }

    /// The keys of those who were asked in vain.
    static Stream<MemberStatus> unanswered(
            Deliberation d, ClusterView view, Collection<Peer> peers) {
        return peers.stream()
                .filter(peer -> !(d.answerOf(peer.name()) instanceof PeerAnswer.Answered))
                .flatMap(peer -> Stream.ofNullable(view.member(peer.name())));
    }
}
