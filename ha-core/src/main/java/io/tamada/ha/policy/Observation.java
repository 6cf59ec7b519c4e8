package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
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
/// @param watchdogMargin how much earlier the lease and failsafe consent end for the watchdog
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
        Instant wall) {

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

    public @Nullable StorageFault storage() {
        return facts.storageFault();
    }

    public @Nullable MissingWal missingWal() {
        return facts.missingWal();
    }

    public DataFacts data() {
        return facts.data();
    }

    public ServerHealth health() {
        return facts.health();
    }

    public @Nullable TimelineOrigin origin() {
        return facts.origin();
    }

    public boolean commitsWait() {
        return facts.commitsWait();
    }

    public boolean asynchronousDefaults() {
        return facts.asynchronousDefaults();
    }

    public boolean recoveryConflict() {
        return facts.recoveryConflict();
    }

    public @Nullable HostFault hostFault() {
        return facts.hostFault();
    }

    /// Returns the state of the DCS; null if it is unreachable.
    public @Nullable ClusterView view() {
        return store instanceof StoreAnswer.Seen(ClusterView view) ? view : null;
    }

    /// Returns the state of the DCS; no keys if it is unreachable.
    public ClusterView viewOrEmpty() {
        return Objects.requireNonNullElse(view(), ClusterView.EMPTY);
    }

    /// Returns the failsafe consent that this member has given, unless it has expired.
    public @Nullable FailsafePromise bindingPromise() {
        return ping != null && ping.untilNanos() - now > 0 ? ping : null;
    }

    public boolean runs(Class<? extends PostgresTask> kind) {
        return task instanceof TaskView.Running running && kind.isInstance(running.task());
    }

    /// Returns why a task of this kind has just failed; null if none has.
    public @Nullable String failureOf(Class<? extends PostgresTask> kind) {
        return task instanceof TaskView.Ended(var ended, TaskResult.Failed failed)
                        && kind.isInstance(ended)
                ? failed.problem()
                : null;
    }
}
