package io.tamada.pg.health;

import io.tamada.ha.model.Finding;
import io.tamada.operations.protocol.MemberObservations;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.util.List;

/// One check of a running server. To add a check, implement this and list it in [ServerChecks].
///
/// An instance serves one server process, and one thread at a time runs it.
interface ServerCheck {

    /// Returns the name under which the member publishes that this check has completed.
    String id();

    /// Returns what is wrong now; empty if nothing is.
    List<Finding> run(CheckedServer server)
            throws SQLException, IOException, GeneralSecurityException, InterruptedException;

    /// Whether a finding is normal for a few seconds, so that the agent reports it only if it
    /// lasts.
    default boolean mayBeTransient() {
        return false;
    }

    /// Whether the check can take so long that it must not delay the others.
    default boolean isSlow() {
        return false;
    }

    /// Adds the results of the last run, which the cluster's verdict compares between the members.
    default void addTo(MemberObservations.Builder observations) {}
}
