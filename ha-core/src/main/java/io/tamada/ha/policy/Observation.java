package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.StorageFault;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// All that a decision is made from.
///
/// @param me this member
/// @param settings the dynamic configuration in force
/// @param ownConfig what to write to `/config` when it is missing: the last one in force, or that
///   of the bootstrap
/// @param store what the store said
/// @param capabilities what kind of store it is
/// @param postgres what PostgreSQL is doing
/// @param lease proof of leadership; null without
/// @param leaseRefused the store said that the lease is not ours any more
/// @param task the one long task
/// @param requests operators waiting for an answer, oldest first
/// @param watchdogHealthy false when a watchdog is required and can't be had
/// @param storage what is wrong with the disks under the data; null when nothing is known to be
/// @param missingWal what a standby needs next and its source hasn't got; null when nothing is
///   known to be missing
/// @param data what else is known about the data directory
/// @param health what else is known about the server
/// @param ping a primary that goes on without the store, as it last told us; null when none did
/// @param leaving the agent was asked to end
/// @param evidence what was asked for and done in this turn
/// @param memory what earlier turns left
/// @param now elapsed time, nanoseconds
/// @param wall wall time
public record Observation(
        MemberSettings me,
        ClusterSettings settings,
        ConfigDocument ownConfig,
        StoreAnswer store,
        DcsCapabilities capabilities,
        LocalPostgres postgres,
        @Nullable HeldLease lease,
        boolean leaseRefused,
        TaskView task,
        List<PendingRequest> requests,
        boolean watchdogHealthy,
        @Nullable StorageFault storage,
        @Nullable MissingWal missingWal,
        DataFacts data,
        ServerHealth health,
        @Nullable FailsafePromise ping,
        boolean leaving,
        Evidence evidence,
        Memory memory,
        long now,
        Instant wall) {

    public Observation {
        requests = List.copyOf(requests);
        // Journals of earlier releases do not have these.
        data = Objects.requireNonNullElse(data, DataFacts.NONE);
        health = Objects.requireNonNullElse(health, ServerHealth.UNKNOWN);
    }

    /// Without [DataFacts] and [ServerHealth].
    public Observation(
            MemberSettings me,
            ClusterSettings settings,
            ConfigDocument ownConfig,
            StoreAnswer store,
            DcsCapabilities capabilities,
            LocalPostgres postgres,
            @Nullable HeldLease lease,
            boolean leaseRefused,
            TaskView task,
            List<PendingRequest> requests,
            boolean watchdogHealthy,
            @Nullable StorageFault storage,
            @Nullable MissingWal missingWal,
            @Nullable FailsafePromise ping,
            boolean leaving,
            Evidence evidence,
            Memory memory,
            long now,
            Instant wall) {
        this(
                me,
                settings,
                ownConfig,
                store,
                capabilities,
                postgres,
                lease,
                leaseRefused,
                task,
                requests,
                watchdogHealthy,
                storage,
                missingWal,
                DataFacts.NONE,
                ServerHealth.UNKNOWN,
                ping,
                leaving,
                evidence,
                memory,
                now,
                wall);
    }
}
