package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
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

/// An [Observation] without the policy's memory. The records in that memory are updated from this
/// interface, so none of them can read another.
public interface Observed {

    MemberSettings me();

    ClusterSettings settings();

    ConfigDocument ownConfig();

    StoreAnswer store();

    DcsCapabilities capabilities();

    LocalPostgres postgres();

    @Nullable HeldLease lease();

    boolean leaseRefused();

    TaskView task();

    List<PendingRequest> requests();

    boolean watchdogHealthy();

    Duration watchdogMargin();

    PostgresFacts facts();

    UpgradeView upgrade();

    @Nullable String site();

    @Nullable FailsafePromise ping();

    boolean leaving();

    Evidence evidence();

    long now();

    Instant wall();

    default @Nullable StorageFault storage() {
        return facts().storageFault();
    }

    default @Nullable MissingWal missingWal() {
        return facts().missingWal();
    }

    default DataFacts data() {
        return facts().data();
    }

    default ServerHealth health() {
        return facts().health();
    }

    default @Nullable TimelineOrigin origin() {
        return facts().origin();
    }

    default boolean commitsWait() {
        return facts().commitsWait();
    }

    default boolean asynchronousDefaults() {
        return facts().asynchronousDefaults();
    }

    default boolean recoveryConflict() {
        return facts().recoveryConflict();
    }

    default @Nullable HostFault hostFault() {
        return facts().hostFault();
    }

    /// Returns the state of the DCS; null if it is unreachable.
    default @Nullable ClusterView view() {
        return store() instanceof StoreAnswer.Seen(ClusterView view) ? view : null;
    }

    /// Returns the state of the DCS, or an empty view if it is unreachable.
    default ClusterView viewOrEmpty() {
        return Objects.requireNonNullElse(view(), ClusterView.EMPTY);
    }

    /// Returns the failsafe consent that this member has given, unless it has expired.
    default @Nullable FailsafePromise unexpiredConsent() {
        FailsafePromise ping = ping();
        return ping != null && ping.untilNanos() - now() > 0 ? ping : null;
    }

    default boolean isTaskRunning(Class<? extends PostgresTask> kind) {
        return task() instanceof TaskView.Running running && kind.isInstance(running.task());
    }

    /// Returns why a task of this kind has just failed; null if none has.
    default @Nullable String failureOf(Class<? extends PostgresTask> kind) {
        return task() instanceof TaskView.Ended(var ended, TaskResult.Failed failed)
                        && kind.isInstance(ended)
                ? failed.problem()
                : null;
    }

    default MemberName name() {
        return me().name();
    }

    default boolean paused() {
        return settings().paused();
    }

    default boolean anotherMemberLeads(ClusterView view) {
        return !view.isLeaderless() && !name().equals(view.leaderName());
    }

    default boolean standbyCluster() {
        return settings().isStandbyCluster();
    }

    default Duration ttl() {
        return settings().timings().ttl();
    }

    default Duration retryTimeout() {
        return settings().timings().retryTimeout();
    }

    default Duration loopWait() {
        return settings().timings().loopWait();
    }

    /// Whether at least `ago` has elapsed since the given clock reading.
    default boolean hasElapsed(long sinceNanos, Duration ago) {
        return now() - sinceNanos >= ago.toNanos();
    }

    /// Whether a condition has held for at least this long. A null `sinceNanos` means that it does
    /// not hold.
    default boolean hasLasted(@Nullable Long sinceNanos, Duration atLeast) {
        return sinceNanos != null && hasElapsed(sinceNanos, atLeast);
    }

    /// Whether the rule fired in this HA cycle and the DCS applied its write.
    default boolean wasApplied(Rule rule) {
        return evidence().outcomes().get(rule) instanceof Outcome.OfWrite(WriteResult.Applied _);
    }

    default @Nullable Outcome outcome(Rule rule) {
        return evidence().outcomes().get(rule);
    }

    /// Whether the rule has not fired in this HA cycle.
    default boolean hasNotFired(Rule rule) {
        return !evidence().has(rule);
    }

    /// Returns the time at which a condition began to hold; null if it does not hold. `before` is
    /// the result of the previous call.
    default @Nullable Long holdsSince(@Nullable Long before, boolean holds) {
        return holds ? Objects.requireNonNullElse(before, now()) : null;
    }

    /// Whether the server accepts writes, or a running task is about to make it do so.
    default boolean isWritable() {
        return postgres().mayAcceptWrites()
                || (task() instanceof TaskView.Running running
                        && TaskView.makesWritable(running.task()));
    }

    default boolean isTaskCancelled() {
        return task() instanceof TaskView.Running(_, _, boolean cancelled) && cancelled;
    }

    /// Whether the server is stopped, last ran as a primary, and has not been set up for recovery
    /// since.
    default boolean hasPrimaryData() {
        return postgres() instanceof LocalPostgres.Stopped stopped
                && stopped.control() != null
                && stopped.control().state().wasPrimary()
                && !stopped.standbySignal()
                && !stopped.backupLabel();
    }
}
