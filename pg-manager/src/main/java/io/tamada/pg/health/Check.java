package io.tamada.pg.health;

import io.tamada.ha.model.Finding;
import io.tamada.operations.protocol.MemberObservations;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One check, which changes nothing. To add a check of the running server, implement this and list
/// it in [ServerChecks].
///
/// One thread at a time runs an instance.
///
/// @param <F> the facts that it examines
public interface Check<F> {

    /// Returns the name under which the member publishes that this check has completed or failed.
    default String id() {
        return getClass().getSimpleName();
    }

    /// Returns what is wrong now; empty if nothing is.
    List<Finding> run(F facts) throws SQLException, IOException, InterruptedException;

    /// Returns what this instance examines. When that changes, the [CheckSchedule] discards the
    /// instance together with its findings.
    default Object subject() {
        return id();
    }

    /// Returns the time until the next run, or until the first one; null for the schedule's own
    /// times. A check that starts a program sets its pace, so that no change makes it run sooner.
    default @Nullable Duration pace() {
        return null;
    }

    /// Whether a finding is normal for a few seconds, so that the agent reports it only if it
    /// lasts.
    default boolean mayBeTransient() {
        return false;
    }

    /// Whether the check can take so long that it needs a thread of its own.
    default boolean isSlow() {
        return pace() != null;
    }

    /// Adds the results of the last run, which the cluster's verdict compares between the members.
    default void addTo(MemberObservations.Builder observations) {}
}
