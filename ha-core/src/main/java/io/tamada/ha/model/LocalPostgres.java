package io.tamada.ha.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of the local PostgreSQL server, as found by one probe.
public sealed interface LocalPostgres {

    /// There is no usable data directory.
    ///
    /// @param problem why it cannot be used, and the action to take; null if it is empty or missing
    record NoData(@Nullable String problem) implements LocalPostgres {}

    /// The data directory exists, but no postmaster is running.
    ///
    /// @param control null if `pg_controldata` returned nothing usable
    /// @param crashed whether the server exited without a request from the agent
    /// @param standbySignal whether the data is marked to start as a standby
    /// @param backupLabel whether the data is a base backup that has never been started
    /// @param lastFailure why the last start failed; null if it did not fail
    record Stopped(
            @Nullable ControlData control,
            boolean crashed,
            boolean standbySignal,
            boolean backupLabel,
            @Nullable String lastFailure)
            implements LocalPostgres {

        /// Returns why the server is not running after an attempt to start it.
        public String startFailure() {
            return lastFailure == null
                    ? "the server has exited; its log has the cause"
                    : lastFailure;
        }
    }

    /// The postmaster is running but does not accept connections yet.
    ///
    /// @param upstream the configured upstream of a standby; null if unknown
    /// @param elapsed the time since it was started or first seen starting
    record Starting(
            @Nullable ControlData control,
            boolean standby,
            @Nullable Upstream upstream,
            Duration elapsed)
            implements LocalPostgres {}

    /// The postmaster is shutting down.
    ///
    /// @param control contains the shutdown checkpoint as soon as it is written
    record Stopping(@Nullable ControlData control, boolean wasPrimary) implements LocalPostgres {}

    /// The server is in recovery.
    ///
    /// @param received the end of the WAL that was received or fully replayed; zero while the
    ///   server replays the WAL it had at startup
    /// @param replayed the replay position
    /// @param replayedAt the commit time of the last replayed transaction
    /// @param replayPaused whether replay is paused, manually or because of insufficient parameter
    ///   settings
    /// @param replicationState `streaming`, `in archive recovery` or null
    /// @param upstream the configured upstream; null if unknown
    /// @param sourceEnd the WAL position last reported by the upstream
    record Standby(
            Server server,
            Lsn received,
            Lsn replayed,
            @Nullable Instant replayedAt,
            boolean replayPaused,
            @Nullable String replicationState,
            @Nullable Upstream upstream,
            @Nullable Lsn sourceEnd)
            implements LocalPostgres {

        /// Returns the end of the WAL on this server.
        public Lsn position() {
            return Lsn.max(received, replayed);
        }

        public boolean isStreaming() {
            return "streaming".equals(replicationState);
        }

        /// Whether the server is still replaying the WAL it had at startup. The end of that WAL is
        /// not known until replay reaches it.
        public boolean isReplayingLocalWal() {
            return received.isZero();
        }
    }

    /// The server accepts writes.
    ///
    /// @param position the WAL flush position
    /// @param synchronousStandbyNames the current value of the setting
    /// @param synchronousCommit the current value of the setting
    /// @param history the server's timeline history; null if it was not read
    /// @param checkpointed whether the checkpoint after promotion is complete, so that the control
    ///   file shows the current timeline
    record Primary(
            Server server,
            Lsn position,
            String synchronousStandbyNames,
            String synchronousCommit,
            @Nullable TimelineHistory history,
            boolean checkpointed)
            implements LocalPostgres {}

    /// The postmaster is running, but the agent cannot query it.
    ///
    /// @param wasPrimary whether it was a primary at the last successful probe
    /// @param elapsed the time since the first failed probe
    record Unresponsive(
            @Nullable ControlData control, boolean wasPrimary, Duration elapsed, String problem)
            implements LocalPostgres {}

    /// The properties common to primaries and standbys.
    ///
    /// @param version `server_version_num`, for example 150018
    /// @param timeline null if a standby cannot report it
    /// @param slots the replication slots, by name
    record Server(
            SystemId systemId,
            int version,
            Instant postmasterStart,
            @Nullable Timeline timeline,
            boolean rewindable,
            PendingRestart pendingRestart,
            List<WalSender> senders,
            Map<String, SlotFacts> slots) {

        public Server {
            senders = List.copyOf(senders);
            slots = Map.copyOf(slots);
        }
    }

    /// Returns the running server; null unless it responded to the probe.
    default @Nullable Server running() {
        return switch (this) {
            case Standby s -> s.server();
            case Primary p -> p.server();
            case NoData _, Stopped _, Starting _, Stopping _, Unresponsive _ -> null;
        };
    }

    /// Returns the contents of the control file; null if it was not read.
    default @Nullable ControlData control() {
        return null;
    }

    /// Returns the system identifier of the data; null if unknown.
    default @Nullable SystemId systemId() {
        Server server = running();
        if (server != null) {
            return server.systemId();
        }
        ControlData control = control();
        return control == null ? null : control.systemId();
    }

    /// Returns the latest timeline of the data; null if unknown.
    default @Nullable Timeline timeline() {
        Server server = running();
        if (server != null) {
            return server.timeline();
        }
        ControlData control = control();
        return control == null ? null : control.latestTimeline();
    }

    /// Whether the server accepts writes, or is still running and did so at the last successful
    /// probe.
    default boolean mayAcceptWrites() {
        return switch (this) {
            case Primary _ -> true;
            case Unresponsive u -> u.wasPrimary();
            case Stopping s -> s.wasPrimary();
            case Starting s -> !s.standby();
            case NoData _, Stopped _, Standby _ -> false;
        };
    }

    /// Whether a postmaster is running.
    default boolean isUp() {
        return !(this instanceof NoData) && !(this instanceof Stopped);
    }
}
