package io.tamada.operations.health;

import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.operations.protocol.MemberObservations.Backlog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// How long writes would stop if the leader's host were lost: its lease must expire, the winner
/// must replay its WAL, and so must the standbys that its first commit needs.
public final class FailoverTime {
    /// The longest time that a primary waits for a synchronous standby without strict mode.
    private static final long STANDBY_WAIT_SECONDS = 15;

    /// The standby whose replay takes longest.
    private record Replay(MemberName member, long seconds) {}

    private static final Comparator<Replay> BY_TIME = Comparator.comparingLong(Replay::seconds);

    private FailoverTime() {}

    /// Returns the time for the slowest of the candidates; empty if a failover would fail.
    public static Optional<Duration> of(HealthFacts facts, FailoverOutlook outlook) {
        return slowest(facts, outlook, Backlog::seconds)
                .map(replay -> facts.settings().timings().ttl().plusSeconds(replay.seconds()));
    }

    /// Returns the member whose replay has taken longer than the ttl for a while, if there is one.
    static Optional<MemberName> excessive(HealthFacts facts, FailoverOutlook outlook) {
        return slowest(facts, outlook, Backlog::lastingSeconds)
                .filter(replay -> replay.seconds() > facts.settings().timings().ttl().toSeconds())
                .map(Replay::member);
    }

    /// Returns the longest replay that any candidate would cause. An election ignores the replay
    /// backlog, so any candidate may win.
    private static Optional<Replay> slowest(
            HealthFacts facts, FailoverOutlook outlook, ToLongFunction<Backlog> seconds) {
        List<Replay> replays = new ArrayList<>();
        for (String candidate : outlook.candidates()) {
            MemberName winner = MemberName.of(candidate);
            replays.add(replay(facts, winner, seconds));
            ofStandby(facts, winner, seconds).ifPresent(replays::add);
        }
        return replays.stream().max(BY_TIME);
    }

    /// Returns the replay that the winner's first commit waits for: that of the first other standby
    /// to connect.
    private static Optional<Replay> ofStandby(
            HealthFacts facts, MemberName winner, ToLongFunction<Backlog> seconds) {
        ReplicationMode mode = facts.settings().replication();
        if (!mode.isSynchronous() || facts.settings().isStandbyCluster()) {
            return Optional.empty();
        }
        long waitMax = mode.isStrict() ? Long.MAX_VALUE : STANDBY_WAIT_SECONDS;
        return facts.members().stream()
                .filter(member -> Eligibility.receivesWal(member) && !member.tags().noSync())
                .map(MemberStatus::name)
                .filter(name -> !name.equals(winner) && !facts.view().leader().isHeldBy(name))
                .map(name -> replay(facts, name, seconds))
                .min(BY_TIME)
                .map(first -> new Replay(first.member(), Math.min(first.seconds(), waitMax)));
    }

    private static Replay replay(
            HealthFacts facts, MemberName name, ToLongFunction<Backlog> seconds) {
        Backlog backlog = facts.report(name).observed().backlog();
        return new Replay(name, backlog == null ? 0 : seconds.applyAsLong(backlog));
    }
}
