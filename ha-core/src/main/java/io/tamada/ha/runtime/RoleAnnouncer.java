package io.tamada.ha.runtime;

import io.tamada.ha.HaEvent;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import org.jspecify.annotations.Nullable;

/// The only source from which events, callbacks and the pooler learn whether this member is the
/// leader. The answer is derived from the `WriteAuthority`.
///
/// The loss of leadership cannot wait for the end of an HA cycle, because the cycle may be waiting
/// for the DCS. It is therefore announced before the lease is released, and by the lease renewer
/// before the lease expires.
final class RoleAnnouncer {
    private final EngineContext context;
    private final Observer observer;
    private final Events events;

    // The state that was last announced to the listeners.
    private boolean leads;
    private MemberRole role = MemberRole.UNINITIALIZED;

    RoleAnnouncer(EngineContext context, Observer observer, Events events) {
        this.context = context;
        this.observer = observer;
        this.events = events;
    }

    /// Whether the decision gives up the lease.
    static boolean releases(Decision decision) {
        return decision instanceof Decision.Coordinate(_, CoordinationStep step)
                && (step instanceof CoordinationStep.Release
                        || step instanceof CoordinationStep.Abandon);
    }

    /// Called with each decision, before it is executed. A primary whose key has vanished keeps its
    /// role while it tries to reacquire the key.
    void decided(Observation seen, Step step) {
        boolean hasAuthority = hasWriteAuthority();
        if (releases(step.decision())
                || (!hasAuthority
                        && (step.decision() instanceof Decision.Fence
                                || !seen.postgres().mayAcceptWrites()))) {
            if (!step.memory().bootstrap().isRunning()) {
                announceLoss(step.says());
            }
        } else if (hasAuthority) {
            context.postgres().announceRole(true);
        }
    }

    /// Called when the lease or failsafe consent is about to expire. Thread-safe.
    void onExpiring() {
        announceLoss("the leader lease could not be renewed in time");
    }

    /// Called when the engine terminates. The server may keep running for the next agent, so only
    /// the listeners are told.
    void agentEnds() {
        announce(false, null, "the agent has terminated");
    }

    /// Announces the state at the end of an HA cycle.
    void cycleEnded(MemberRole observed, String decision) {
        announce(hasWriteAuthority(), observed, decision);
    }

    private void announceLoss(String why) {
        announce(false, null, why);
        if (!staysPrimary()) {
            context.postgres().announceRole(false);
        }
    }

    private boolean hasWriteAuthority() {
        return observer.authority()
                        .remainingAt(context.time().nanos())
                        .compareTo(LeaseMargins.GUARD)
                > 0;
    }

    /// In maintenance mode a primary needs no lease.
    private boolean staysPrimary() {
        LocalPostgres postgres = observer.postgres();
        return observer.settings().paused()
                && postgres.mayAcceptWrites()
                && !(postgres instanceof LocalPostgres.Stopping);
    }

    /// @param observed null if the server has not been probed again
    private void announce(boolean hasAuthority, @Nullable MemberRole observed, String why) {
        synchronized (this) {
            // The lease renewer may have announced the loss since the caller checked.
            boolean now = hasAuthority && hasWriteAuthority();
            MemberRole next = roleToAnnounce(now, observed == null ? role : observed);
            if (next != role) {
                events.add(new HaEvent.RoleChanged(context.time().wall(), role, next));
            }
            if (now != leads) {
                events.add(
                        now
                                ? new HaEvent.LeaseAcquired(context.time().wall())
                                : new HaEvent.LeaseLost(context.time().wall(), why));
            }
            role = next;
            leads = now;
        }
        events.deliver();
    }

    /// Returns the role to announce. Without a lease or failsafe consent that is never a leading
    /// role, even if the server is still a primary.
    private MemberRole roleToAnnounce(boolean hasAuthority, MemberRole observed) {
        if (hasAuthority || staysPrimary()) {
            return observed;
        }
        if (observed.isPrimary()) {
            return role.isPrimary() ? MemberRole.DEMOTED : role;
        }
        return observed == MemberRole.STANDBY_LEADER ? MemberRole.REPLICA : observed;
    }
}
