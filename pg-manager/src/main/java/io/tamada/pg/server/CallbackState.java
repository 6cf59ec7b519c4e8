package io.tamada.pg.server;

import io.tamada.ha.model.MemberRole;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// What the user's callbacks know about the server, and what they have yet to be told.
public final class CallbackState {

    /// @param role the role last passed to a callback; null before the first
    /// @param deferred the callback of a start that outlasted its task; null for none
    private record State(@Nullable MemberRole role, Callbacks.@Nullable Event deferred) {}

    private final AtomicReference<State> state = new AtomicReference<>(new State(null, null));

    /// Returns the role last passed to a callback; null before the first.
    public @Nullable MemberRole role() {
        return state.get().role();
    }

    public void reported(MemberRole role) {
        state.updateAndGet(s -> new State(role, s.deferred()));
    }

    /// A standby leader that has stopped has lost its role.
    public void stopped() {
        state.updateAndGet(s ->
                s.role() == MemberRole.STANDBY_LEADER
                        ? new State(MemberRole.DEMOTED, s.deferred())
                        : s);
    }

    /// The next start is that of a new server, not a role change.
    public void dataRemoved() {
        state.updateAndGet(
                s -> s.role() == null ? s : new State(MemberRole.UNINITIALIZED, s.deferred()));
    }

    public void defer(Callbacks.Event event) {
        state.updateAndGet(s -> new State(s.role(), event));
    }

    /// Returns the deferred callback once; null for none.
    public Callbacks.@Nullable Event takeDeferred() {
        return state.getAndUpdate(s -> new State(s.role(), null)).deferred();
    }
}
