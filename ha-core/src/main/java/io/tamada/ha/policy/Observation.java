package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The complete input of a decision.
///
/// @param me the local member
/// @param settings the effective dynamic configuration
/// @param ownConfig the value to write to `/config` if it is missing: the last effective
///   configuration, or the bootstrap configuration
/// @param store the result of reading the DCS
/// @param capabilities the properties of the DCS
/// @param postgres the state of PostgreSQL
/// @param lease the leader lease; null if it is not held
/// @param leaseRefused whether the DCS reported that this member lost the lease
/// @param task the background task
/// @param requests the pending operator requests, oldest first
/// @param watchdogHealthy false if a required watchdog is unavailable
/// @param watchdogMargin how long before their expiry the watchdog ends the lease and failsafe
///   consent
/// @param facts what else is known about the server and its data
/// @param upgrade the state of a major upgrade
/// @param site the site of the local member; null for none
/// @param ping the failsafe consent last given to a primary; null if there is none
/// @param leaving whether the agent is shutting down
/// @param evidence the responses and outcomes of this HA cycle
/// @param memory the state left by previous cycles
/// @param now the monotonic time in nanoseconds
/// @param wall the wall-clock time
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
        Duration watchdogMargin,
        PostgresFacts facts,
        UpgradeView upgrade,
        @Nullable String site,
        @Nullable FailsafePromise ping,
        boolean leaving,
        Evidence evidence,
        Memory memory,
        long now,
        Instant wall)
        implements Observed {

    public Observation {
        requests = List.copyOf(requests);
    }

    /// Returns what the member would observe in a new HA cycle, without requests, if the DCS had
    /// this state.
    public Observation with(ClusterView view) {
        return new Observation(
                me,
                settings,
                ownConfig,
                new StoreAnswer.Seen(view),
                capabilities,
                postgres,
                lease,
                leaseRefused,
                task,
                List.of(),
                watchdogHealthy,
                watchdogMargin,
                facts,
                upgrade,
                site,
                ping,
                leaving,
                Evidence.NONE,
                memory,
                now,
                wall);
    }
}
