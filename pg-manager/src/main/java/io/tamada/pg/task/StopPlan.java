package io.tamada.pg.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when to intervene in a shutdown. A fast shutdown may take any time while it makes
/// progress. If it stalls, the WAL senders that block it are terminated; their consumers lose
/// nothing, because the slots remain. An immediate shutdown and SIGKILL come last.
///
/// @param timeout how long each shutdown mode may take; null to escalate a fast shutdown only if it
///   stalls
/// @param stallLimit how long a fast shutdown may make no progress at all
/// @param toAnotherSite whether a standby cluster takes over. If it is disconnected, it cannot
///   fetch the rest of the WAL later, so its WAL sender may stall for longer.
public record StopPlan(@Nullable Duration timeout, Duration stallLimit, boolean toAnotherSite) {

    /// How often the shutdown is checked. A WAL sender whose socket is full needs a second signal,
    /// because after the first it waits to send its error message.
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /// How long WAL senders may stall the shutdown before its checkpoint. PostgreSQL writes that
    /// checkpoint only when every logical consumer has confirmed all WAL, and every other sender
    /// has sent it.
    private static final Duration STALL_BEFORE_CHECKPOINT = Duration.ofSeconds(2);

    /// How long WAL senders may stall the shutdown after its checkpoint. PostgreSQL waits until
    /// every standby has confirmed that checkpoint.
    private static final Duration STALL_AFTER_CHECKPOINT = Duration.ofSeconds(5);

    /// How long the archiver may go on after the shutdown checkpoint. PostgreSQL waits until all
    /// WAL is archived, while clients may be waiting for this server.
    private static final Duration ARCHIVER_GRACE = Duration.ofSeconds(3);

    /// How long an idle WAL receiver may delay the shutdown. In recent minor releases, a WAL
    /// receiver that waits for its upstream to catch up ignores a fast shutdown for a minute. It
    /// has nothing to flush.
    private static final Duration IDLE_RECEIVER_GRACE = Duration.ofSeconds(2);

    private static final Duration IMMEDIATE_WAIT = Duration.ofSeconds(10);
    private static final Duration STALL_MAX = Duration.ofSeconds(30);

    /// A WAL sender.
    ///
    /// @param slot null unless it serves a logical slot
    /// @param stoppedReading whether its peer has stopped reading
    public record Sender(long pid, @Nullable String slot, boolean stoppedReading) {}

    /// The state of a fast shutdown at one moment.
    ///
    /// @param sinceLast the time since the previous check, or since the signal
    /// @param stalled how long the processes that the shutdown waits for have done nothing
    /// @param sinceCheckpoint null until the shutdown checkpoint is written
    /// @param archivedLater whether WAL that is still unarchived will be archived after the
    ///   shutdown
    public record Facts(
            Duration elapsed,
            Duration sinceLast,
            Duration stalled,
            @Nullable Duration sinceCheckpoint,
            boolean archivedLater,
            boolean idleReceiver,
            List<Sender> senders) {}

    public sealed interface Step {
        record EndSenders(List<Sender> senders, String why) implements Step {}

        /// The archiver finishes its file and begins no other.
        record EndArchiver(String why) implements Step {}

        /// Changes to an immediate shutdown.
        record Escalate(String why) implements Step {}
    }

    /// Returns the stall limit for a `pg_ctl_timeout`.
    public static Duration stallLimit(Duration configured) {
        return configured.compareTo(STALL_MAX) < 0 ? configured : STALL_MAX;
    }

    /// Returns how long to wait for the server to exit before the next check.
    public Duration nextCheckIn(Duration elapsed) {
        return timeout != null && reaches(elapsed.plus(INTERVAL), timeout)
                ? timeout.minus(elapsed)
                : INTERVAL;
    }

    /// Returns how long an immediate shutdown may take before the server is killed.
    public Duration killAfter() {
        return timeout == null ? IMMEDIATE_WAIT : timeout;
    }

    /// Returns no step if the shutdown only needs time.
    public List<Step> next(Facts facts) {
        if (timeout != null && reaches(facts.elapsed(), timeout)) {
            return List.of(new Step.Escalate("the timeout of " + text(timeout) + " has passed"));
        }
        if (facts.idleReceiver() && hasJustReached(facts, facts.elapsed(), IDLE_RECEIVER_GRACE)) {
            return List.of(new Step.Escalate("the WAL receiver ignores the fast shutdown"));
        }
        if (reaches(facts.stalled(), stallLimit.plus(senderGrace()))) {
            return List.of(new Step.Escalate("no progress for " + text(facts.stalled())));
        }
        List<Step> steps = new ArrayList<>();
        if (facts.archivedLater()
                && facts.sinceCheckpoint() != null
                && hasJustReached(facts, facts.sinceCheckpoint(), ARCHIVER_GRACE)) {
            steps.add(new Step.EndArchiver("the remaining WAL is archived after the shutdown"));
        }
        List<Sender> blocking = blockingSenders(facts);
        if (!blocking.isEmpty()) {
            steps.add(new Step.EndSenders(blocking, "the shutdown waits for " + peers(blocking)));
        }
        return List.copyOf(steps);
    }

    /// Returns the WAL senders to terminate. Those of logical slots go first, and then those of
    /// standbys that have stopped reading. If all standbys have stopped reading, they get more
    /// time, because none would have the end of the WAL.
    private List<Sender> blockingSenders(Facts facts) {
        if (!reaches(facts.stalled(), STALL_BEFORE_CHECKPOINT)) {
            return List.of();
        }
        Duration beyondGrace = facts.stalled().minus(senderGrace());
        boolean late = reaches(beyondGrace, STALL_AFTER_CHECKPOINT);
        boolean anyStandbyReads =
                facts.senders().stream().anyMatch(s -> s.slot() == null && !s.stoppedReading());
        boolean terminateNonReading =
                late || (anyStandbyReads && reaches(beyondGrace, STALL_BEFORE_CHECKPOINT));
        boolean terminateAll = late && facts.sinceCheckpoint() != null;
        return facts.senders().stream()
                .filter(sender ->
                        sender.slot() != null
                                || terminateAll
                                || (sender.stoppedReading() && terminateNonReading))
                .toList();
    }

    private static String peers(List<Sender> senders) {
        return String.join(
                ", ",
                senders.stream()
                        .map(s -> s.slot() == null ? "a standby" : "the consumer of " + s.slot())
                        .toList());
    }

    private Duration senderGrace() {
        return toAnotherSite ? stallLimit : Duration.ZERO;
    }

    private static boolean hasJustReached(Facts facts, Duration time, Duration limit) {
        return reaches(time, limit) && !reaches(time.minus(facts.sinceLast()), limit);
    }

    private static boolean reaches(Duration time, Duration limit) {
        return time.compareTo(limit) >= 0;
    }

    private static String text(Duration time) {
        return time.toMillis() + " ms";
    }
}
