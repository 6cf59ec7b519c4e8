package io.tamada.pg.server;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The role that the server was given, and the upstream from which it replicates.
public final class ServerRole {

    /// @param leading whether the server follows as the leader of a standby cluster
    public record Source(Upstream upstream, boolean leading) {

        public MemberRole role() {
            return leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        }
    }

    /// @param source null for a primary, and for a standby that an earlier agent started
    /// @param wasPrimary whether the server may have accepted writes since it last was a standby
    private record State(MemberRole role, @Nullable Source source, boolean wasPrimary) {}

    private final AtomicReference<State> state =
            new AtomicReference<>(new State(MemberRole.UNINITIALIZED, null, false));
    private volatile Upstream compared = Upstream.none();

    public MemberRole current() {
        return state.get().role();
    }

    public @Nullable Source source() {
        return state.get().source();
    }

    public @Nullable Upstream upstream() {
        Source source = source();
        return source == null ? null : source.upstream();
    }

    public boolean isLeading() {
        Source source = source();
        return source != null && source.leading();
    }

    public boolean wasPrimary() {
        return state.get().wasPrimary();
    }

    /// Called when the server starts as a primary, or its promotion has completed.
    public void becomesPrimary() {
        state.set(new State(MemberRole.PRIMARY, null, true));
    }

    public void startsAsStandby(Source source) {
        state.set(new State(source.role(), source, false));
    }

    public void follows(Source source) {
        state.updateAndGet(s -> new State(s.role(), source, s.wasPrimary()));
    }

    public void clearSource() {
        state.updateAndGet(s -> new State(s.role(), null, s.wasPrimary()));
    }

    public void assume(MemberRole role) {
        state.updateAndGet(s -> new State(role, s.source(), s.wasPrimary()));
    }

    /// Called when the server has stopped. A primary then has the role `demoted`.
    public void stopped() {
        state.updateAndGet(s ->
                s.role().isPrimary()
                        ? new State(MemberRole.DEMOTED, s.source(), s.wasPrimary())
                        : s);
    }

    /// Called when a promotion was requested, or the server was seen out of recovery.
    public void recordPossibleWrites() {
        state.updateAndGet(s -> new State(s.role(), s.source(), true));
    }

    /// Called when the server was seen in recovery, or its data was replaced by that of a standby.
    public void recordStandbyData() {
        state.updateAndGet(s -> new State(s.role(), s.source(), false));
    }

    public void comparedWith(Upstream leader) {
        compared = leader;
    }

    /// Returns the server with which the data was last compared. It may no longer be the leader.
    public Upstream lastCompared() {
        return compared;
    }
}
