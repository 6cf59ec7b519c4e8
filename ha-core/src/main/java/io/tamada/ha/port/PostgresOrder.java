package io.tamada.ha.port;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;

/// A short operation on the local PostgreSQL instance that completes within the deadline of one
/// decision.
public sealed interface PostgresOrder {

    /// Writes the configuration for these settings, reloads if necessary, and records changes that
    /// require a restart.
    record Configure(ClusterSettings settings) implements PostgresOrder {}

    /// Sets the upstream of a running standby. Returns [OrderResult.NeedsRestart] if a reload is
    /// not sufficient.
    record Follow(Upstream upstream, boolean leading) implements PostgresOrder {}

    /// Sets `synchronous_standby_names`. An empty string clears it.
    record SetSynchronousStandbys(String value) implements PostgresOrder {}

    /// Creates, drops and advances replication slots to match the plan.
    record SyncSlots(SlotPlan plan) implements PostgresOrder {}

    /// Checks whether the leader retains what this standby's copies of logical slots need.
    ///
    /// @param feedbackSlot the leader's physical slot that receives feedback from this standby or
    ///   its upstream
    record ProveSlots(Upstream leader, String feedbackSlot) implements PostgresOrder {}

    /// Starts a checkpoint on a separate thread and returns immediately.
    record StartCheckpoint() implements PostgresOrder {}

    /// Resumes paused WAL replay, and ends the queries that block it.
    record ResumeReplay() implements PostgresOrder {}

    /// Applies the role that the lease gives the running server: writes the configuration for that
    /// role and runs `on_role_change`.
    record AssumeRole(MemberRole role) implements PostgresOrder {}
}
