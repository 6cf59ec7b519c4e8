package io.tamada.node.pooler;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The leader's side of a pause: it asks every member, itself included, to pause and to resume.
final class PoolerPause {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private final Poolers poolers;
    private final PoolerSettings settings;
    private final PauseProtocol protocol;
    private final TimeSource time;

    /// Orders the requests, so that the end of one pause cannot overtake the start of the next.
    private final Lock requests = new ReentrantLock();

    private volatile @Nullable Deadline wantedUntil;

    PoolerPause(Poolers poolers, PoolerSettings settings, PauseProtocol protocol, TimeSource time) {
        this.poolers = poolers;
        this.settings = settings;
        this.protocol = protocol;
        this.time = time;
    }

    /// Returns the deadline of the current pause, which also identifies it; null if no pause is
    /// wanted.
    @Nullable Deadline current() {
        Deadline until = wantedUntil;
        return until == null || until.hasPassed() ? null : until;
    }

    /// Pauses PgBouncer on all members.
    ///
    /// @param expected how long the pause must be able to last, if that exceeds `resume_timeout`
    /// @return false if transactions are still running on a member; all members stay paused
    boolean begin(Duration expected) throws InterruptedException {
        requests.lockInterruptibly();
        try {
            wantedUntil = Deadline.after(time, settings.longestPause(expected));
            MemberName me = poolers.node().status().member().name();
            Deadline by = Deadline.after(time, settings.pauseTimeout().plus(REQUEST_TIMEOUT));
            return callAllMembers(
                    () -> poolers.pause(me.value(), expected),
                    member -> () -> protocol.pause(member, me, expected, by));
        } finally {
            requests.unlock();
        }
    }

    /// Ends the given pause if it is still the current one. A member that misses the request finds
    /// out when it asks for a confirmation.
    void end(@Nullable Deadline pause) throws InterruptedException {
        requests.lockInterruptibly();
        try {
            if (pause != null && pause.equals(wantedUntil)) {
                wantedUntil = null;
                poolers.resume();
                Deadline by = Deadline.after(time, REQUEST_TIMEOUT);
                boolean _ =
                        callAllMembers(
                                () -> true,
                                member ->
                                        () -> {
                                            protocol.resume(member, by);
                                            return true;
                                        });
            }
        } finally {
            requests.unlock();
        }
    }

    private boolean callAllMembers(
            Callable<Boolean> here, Function<MemberStatus, Callable<Boolean>> there)
            throws InterruptedException {
        HaStatus status = poolers.node().status();
        List<Callable<Boolean>> calls = new ArrayList<>();
        for (MemberStatus member :
                Objects.requireNonNullElse(status.view(), ClusterView.EMPTY).members().values()) {
            if (!member.name().equals(status.member().name())) {
                calls.add(there.apply(member));
            }
        }
        calls.add(here);
        return Parallel.all(calls);
    }
}
