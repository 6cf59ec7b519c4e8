package io.tamada.pg.server;

import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.os.OsProcess;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Tracks the life cycle of the postmaster: its start, how long it has not responded, and whether
/// its exit was planned.
public final class ServerLifecycle {

    /// @param up the postmaster last seen running; null once its exit has been handled
    /// @param leaving the postmaster that was asked to stop, which a concurrent probe may still
    ///   report as running
    /// @param startFailure why the last start failed; null if it did not
    private record PostmasterState(
            @Nullable OsProcess up, @Nullable OsProcess leaving, @Nullable String startFailure) {}

    /// The times since which the server has been starting or unresponsive, in nanoseconds of the
    /// monotonic clock.
    private record Delay(@Nullable Long starting, @Nullable Long unresponsive) {
        static final Delay NONE = new Delay(null, null);
    }

    private final AtomicReference<PostmasterState> postmasterState =
            new AtomicReference<>(new PostmasterState(null, null, null));
    private final AtomicReference<Delay> delay = new AtomicReference<>(Delay.NONE);

    public void launched(long nanos) {
        delay.updateAndGet(d -> new Delay(nanos, d.unresponsive()));
    }

    public void started(OsProcess server) {
        postmasterState.updateAndGet(l -> new PostmasterState(server, l.leaving(), null));
    }

    public void failedToStart(String problem) {
        postmasterState.updateAndGet(l -> new PostmasterState(null, l.leaving(), problem));
    }

    /// Clears the start failure, which concerned the previous data.
    public void dataReplaced() {
        postmasterState.updateAndGet(l -> new PostmasterState(l.up(), l.leaving(), null));
    }

    /// Called by every probe that finds the server running.
    public void seenUp(OsProcess server) {
        postmasterState.updateAndGet(
                l -> new PostmasterState(server, l.leaving(), l.startFailure()));
    }

    /// Records a planned stop, so that the exit is not treated as a crash.
    public void expectStop(OsProcess server) {
        postmasterState.updateAndGet(l -> new PostmasterState(l.up(), server, l.startFailure()));
    }

    /// Forgets the previous server process, so that its exit is no longer reported as a crash.
    public void forgetProcess() {
        postmasterState.updateAndGet(l -> new PostmasterState(null, l.leaving(), l.startFailure()));
    }

    public @Nullable String startFailure() {
        return postmasterState.get().startFailure();
    }

    /// Returns what has become of the server last seen running.
    public RoleCallbacks.Server state() {
        OsProcess up = postmasterState.get().up();
        if (isStopRequested()) {
            return RoleCallbacks.Server.LEAVING;
        }
        return up != null && up.isAlive() ? RoleCallbacks.Server.UP : RoleCallbacks.Server.DOWN;
    }

    /// Whether the server last seen running was asked to stop.
    public boolean isStopRequested() {
        PostmasterState now = postmasterState.get();
        return now.up() != null && now.up().equals(now.leaving());
    }

    /// Whether the server last seen running exited without being asked to.
    public boolean hasCrashed() {
        PostmasterState now = postmasterState.get();
        return now.up() != null && !now.up().equals(now.leaving()) && !now.up().isAlive();
    }

    /// Returns for how long the server has been starting.
    public Duration seenStarting(long nanos) {
        Delay now =
                delay.updateAndGet(
                        d -> new Delay(Objects.requireNonNullElse(d.starting(), nanos), null));
        return Duration.ofNanos(nanos - Objects.requireNonNull(now.starting()));
    }

    /// Returns for how long the server has been unresponsive.
    public Duration seenUnresponsive(long nanos) {
        Delay now =
                delay.updateAndGet(d ->
                        new Delay(
                                d.starting(), Objects.requireNonNullElse(d.unresponsive(), nanos)));
        return Duration.ofNanos(nanos - Objects.requireNonNull(now.unresponsive()));
    }

    /// Called when the server has responded, or is down.
    public void delayEnded() {
        delay.set(Delay.NONE);
    }
}
