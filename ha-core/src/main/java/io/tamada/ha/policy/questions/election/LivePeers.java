package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.questions.DecisionInput;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles members that reported no WAL position although their keys show that they are alive. They
/// are queried again for a limited time, because one of them may have the only copy of some
/// commits.
public final class LivePeers {

    /// The longest wait for such members, which allows three rounds of requests.
    private static final Duration WAIT_MAX = Duration.ofSeconds(6);

    private static final Set<PostgresState> ABOUT_TO_ANSWER =
            Set.of(PostgresState.RUNNING, PostgresState.STARTING, PostgresState.RESTARTING);

    private LivePeers() {}

    public static Duration maxWait(DecisionInput k) {
        return Durations.shorter(WAIT_MAX, k.retryTimeout());
    }

    /// Returns the members that the best responding candidate still waits for. In synchronous mode
    /// the candidate already has every acknowledged commit and need not wait, unless the DCS may be
    /// outdated or the candidate may have lost WAL.
    ///
    /// @param unknownTimelineMembers members on a timeline that the DCS does not know; they are
    ///   given time to start
    public static Set<MemberName> awaitedInRace(
            DecisionInput k,
            ClusterView view,
            Collection<Peer> peers,
            @Nullable MemberName formerLeader,
            Set<MemberName> unknownTimelineMembers) {
        List<MemberName> aboutToAnswer =
                unanswered(k, view, peers)
                        .filter(m -> m.knownState().filter(ABOUT_TO_ANSWER::contains).isPresent())
                        .map(MemberStatus::name)
                        .filter(name -> !name.equals(formerLeader))
                        .toList();
        Set<MemberName> awaited = new TreeSet<>();
        if (!k.raceHasLasted(k.startTimeout())) {
            boolean behind = mayHaveLostWal(k, view);
            for (Peer peer : peers) {
                MemberName name = peer.name();
                boolean isUp =
                        k.answerOf(name) instanceof PeerAnswer.Answered
                                || aboutToAnswer.contains(name);
                if ((unknownTimelineMembers.contains(name) || (behind && isUp))
                        && !hasReportedAllWal(k, name)) {
                    awaited.add(name);
                }
            }
        }
        boolean safe = Candidates.isSyncActive(k, view) && !k.memory().lease().needsVerification();
        if (!safe && !k.raceHasLasted(maxWait(k))) {
            awaited.addAll(aboutToAnswer);
        }
        return awaited;
    }

    /// Whether this standby's WAL ends before a position that it published as the leader, or that
    /// was acknowledged. An election allows that if the position may be inside a WAL record. Only
    /// another member's WAL shows whether that is the case, or whether this disk was reverted to an
    /// earlier state.
    public static boolean mayHaveLostWal(DecisionInput k, ClusterView view) {
        ClusterStatus status = view.status();
        Lsn known =
                k.me().equals(status.author())
                        ? status.optime()
                        : Candidates.isSyncActive(k, view) ? status.acknowledged() : null;
        return known != null
                && k.seen().postgres() instanceof LocalPostgres.Standby own
                && own.position().isBefore(known);
    }

    /// Returns the members whose keys show a timeline that this standby or the DCS does not know.
    public static Set<MemberName> onUnknownTimeline(
            DecisionInput k, int mine, boolean dcsIsOutdated) {
        int least = dcsIsOutdated ? mine : mine + 1;
        Set<MemberName> unknownTimelineMembers = new TreeSet<>();
        for (MemberStatus member : k.storedView().members().values()) {
            Timeline theirs = member.timeline() != null ? member.timeline() : member.dataTimeline();
            if (mine > 0
                    && !k.standbyCluster()
                    && theirs != null
                    && theirs.value() >= least
                    && !member.name().equals(k.me())) {
                unknownTimelineMembers.add(member.name());
            }
        }
        return unknownTimelineMembers;
    }

    /// Whether the member has reported the real end of its WAL. A standby that has just started
    /// reports less WAL than it has until it has replayed it. One tagged `nofailover` is not waited
    /// for, because it may be a delayed standby that never catches up.
    static boolean hasReportedAllWal(DecisionInput k, MemberName name) {
        return k.answerOf(name) instanceof PeerAnswer.Answered a
                && (!a.replaying() || a.tags().noFailover());
    }

    /// Returns the member keys of the peers that reported no WAL position.
    public static Stream<MemberStatus> unanswered(
            DecisionInput k, ClusterView view, Collection<Peer> peers) {
        return peers.stream()
                .filter(peer -> !(k.answerOf(peer.name()) instanceof PeerAnswer.Answered))
                .flatMap(peer -> Stream.ofNullable(view.member(peer.name())));
    }
}
