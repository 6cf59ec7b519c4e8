package io.tamada.client;

import io.tamada.ha.model.MemberStatus;
import java.util.function.Predicate;

/// The options of a reinitialization.
public final class ReinitRequest {
    /// Uses the configured methods to create the replica. A member that is running another task
    /// refuses it.
    public static final ReinitRequest DEFAULT = new ReinitRequest(false, false, _ -> false);

    final boolean fromLeader;
    final boolean force;
    final Predicate<MemberStatus> cancelsTask;

    private ReinitRequest(boolean fromLeader, boolean force, Predicate<MemberStatus> cancelsTask) {
        this.fromLeader = fromLeader;
        this.force = force;
        this.cancelsTask = cancelsTask;
    }

    /// Returns a copy that clones from the leader with the built-in method.
    public ReinitRequest fromLeader() {
        return new ReinitRequest(true, force, cancelsTask);
    }

    /// Returns a copy that cancels a member's running task.
    public ReinitRequest cancellingTask() {
        return new ReinitRequest(fromLeader, true, cancelsTask);
    }

    /// Returns a copy that cancels a member's running task if the predicate returns true. The
    /// predicate is called only after that member has refused the request.
    public ReinitRequest cancellingTaskIf(Predicate<MemberStatus> agrees) {
        return new ReinitRequest(fromLeader, false, agrees);
    }

    @Override
    public String toString() {
        return "ReinitRequest[fromLeader=%s, cancellingTask=%s]".formatted(fromLeader, force);
    }
}
