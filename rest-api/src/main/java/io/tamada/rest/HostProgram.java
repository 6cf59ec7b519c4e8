package io.tamada.rest;

import io.tamada.ha.model.ClusterView;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.operations.protocol.UpgradeFacts;
import io.tamada.rest.internal.ReloadOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Callbacks from the REST API to the application that hosts the member.
@FunctionalInterface
public interface HostProgram {

    /// Reloads the configuration. Must return within a few seconds.
    void reload();

    /// Reloads the configuration, and waits for the outcome.
    ///
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    default ReloadOutcome reload(Duration atMost) {
        reload();
        return new ReloadOutcome.Unknown();
    }

    /// Handles a notification that another Citus group is changing its leader. Returns when this
    /// member is prepared for the change, which can take as long as the event's timeout.
    ///
    /// @param event the request body as received
    default void groupEvent(Map<String, @Nullable Object> event) throws InterruptedException {}

    /// Reads another Citus group from the DCS, so that the events of its members are recognized.
    /// Empty without Citus, and if the DCS does not respond within a few seconds.
    default Optional<ClusterView> group(int number) throws InterruptedException {
        return Optional.empty();
    }

    /// Pauses this member's connection poolers before the leader stops PostgreSQL. Returns when
    /// they are paused or their timeout expires.
    ///
    /// @return false if transactions are still running
    default boolean pausePoolers(String leader) throws InterruptedException {
        return true;
    }

    /// Like [#pausePoolers(String)], for a pause that may outlast the configured limit.
    ///
    /// @param expected how long the leader's work can take; zero if unknown
    default boolean pausePoolers(String leader, Duration expected) throws InterruptedException {
        return pausePoolers(leader);
    }

    /// Returns whether this member has asked the others to pause their poolers and still wants it.
    default boolean wantsPoolersPaused() {
        return false;
    }

    /// Resumes the connection poolers once the leader's PostgreSQL is running again, or if it was
    /// not stopped.
    default void resumePoolers() throws InterruptedException {}

    /// Returns the service that checks and remembers dynamic configurations; empty if there is
    /// none.
    default Optional<ConfigService> configService() {
        return Optional.empty();
    }

    /// Checks whether this member can be upgraded with the programs in a directory. Can take
    /// minutes.
    ///
    /// @return null if upgrades are not supported
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    default @Nullable MemberCheck checkUpgrade(String binDir) throws InterruptedException {
        return null;
    }

    /// Returns the response to `GET /upgrade`; null if upgrades are not supported.
    ///
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    default @Nullable UpgradeFacts upgradeFacts() throws InterruptedException {
        return null;
    }

    /// Returns the observations for the cluster's health that only the host application can make.
    /// They are published as `tamada.observed`. Without them, the health report gives no guarantee
    /// that depends on them. Must not block.
    ///
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    default MemberObservations observations() {
        return MemberObservations.NONE;
    }

    /// Returns the number of queued log records.
    default int logQueueSize() {
        return 0;
    }

    /// Returns the number of log records dropped since startup because the queue was full.
    default long logRecordsLost() {
        return 0;
    }
}
