package io.tamada.ha;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.runtime.Engine;
import io.tamada.ha.runtime.EngineContext;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cluster member that manages one PostgreSQL instance.
///
/// ```java
/// try (HaAgent agent = HaAgent.builder().scope("demo").member(member).store(store)
///         .postgres(postgres).peers(peers).watchdog(leaseGuard).build()) {
///     agent.start();
///     agent.ended().toCompletableFuture().join();
/// }
/// ```
///
/// This is the low-level API. `TamadaNode` in `tamada-node` builds a complete member with fencing.
///
/// Create an agent with [#builder()]. The agent owns the DCS client, the PostgreSQL control, the
/// peer client and the watchdog, and closes them when it terminates.
public final class HaAgent implements HaNode, AutoCloseable {

    private final EngineContext context;
    private final Engine engine;

    /// When the local settings were last passed to the engine.
    private volatile long reloadedNanos;

    HaAgent(EngineContext context, MemberSettings member, String software) {
        this.context = context;
        this.engine = new Engine(context, member, software);
        reloadedNanos = context.time().nanos();
    }

    public static HaAgentBuilder builder() {
        return new HaAgentBuilder();
    }

    /// Starts the engine threads and returns immediately. Must be called at most once.
    public void start() {
        context.postgres().useMembers(this::connUrls);
        startRecordStorage();
        engine.start();
    }

    private List<String> connUrls() {
        ClusterView view = status().view();
        return view == null
                ? List.of()
                : view.members().values().stream()
                        .map(MemberStatus::connUrl)
                        .filter(Objects::nonNull)
                        .toList();
    }

    private void startRecordStorage() {
        RecordStorage records = context.records();
        Subscription _ =
                listen(event -> {
                    records.configChanged();
                    if (event instanceof HaEvent.StateChanged || event instanceof HaEvent.Decided) {
                        records.dataChanged();
                    }
                });
        var _ = ended().thenRun(records::close);
        records.start(this::localSystemId);
        records.startSavingConfig(this::configToSave);
    }

    /// Returns the dynamic configuration with the effective timings; null until the member has data
    /// and has read the DCS.
    private @Nullable ConfigDocument configToSave() {
        HaStatus status = status();
        HaTimings timings = status.settings().timings();
        Map<String, @Nullable Object> root =
                new LinkedHashMap<>(status.settings().document().root());
        if (status.view() == null || status.role() == MemberRole.UNINITIALIZED || root.isEmpty()) {
            return null;
        }
        root.replace("ttl", timings.ttl().toSeconds());
        root.replace("loop_wait", timings.loopWait().toSeconds());
        root.replace("retry_timeout", timings.retryTimeout().toSeconds());
        return ConfigDocument.of(root);
    }

    /// Returns the system identifier of the local data; null if it is unknown, or while a task may
    /// be replacing the data.
    private @Nullable SystemId localSystemId() {
        HaStatus status = status();
        return status.task() != null && !status.postgres().isUp() ? null : status.systemId();
    }

    /// Requests a graceful shutdown, as SIGTERM does. Unless the cluster is paused, the agent stops
    /// PostgreSQL cleanly and releases the leader lease. Returns immediately; see [#ended()].
    public void stop() {
        engine.requestShutdown();
    }

    /// Completes with the exit code when the engine terminates: 0 after [#stop()], 4 after internal
    /// errors, and 1 if a restart would not help. By then all resources are closed, and the agent
    /// no longer writes to the DCS.
    public CompletionStage<Integer> ended() {
        return engine.ended();
    }

    /// Applies new local settings, such as tags, addresses and the options for removing data, and
    /// rewrites the PostgreSQL configuration.
    public void reload(MemberSettings member) {
        engine.reload(member);
        reloadedNanos = context.time().nanos();
    }

    /// A status reflects the last reload only if its HA cycle began after that reload.
    @Override
    public boolean hasApplied(HaStatus status) {
        return status.viewAtNanos() - reloadedNanos >= 0
                && context.postgres()
                        .pendingRestart(status.settings())
                        .filter(status.pendingRestart()::equals)
                        .isPresent();
    }

    @Override
    public Optional<Boolean> isServerOutdated() {
        return context.postgres().isServerOutdated();
    }

    /// Sets the member's site, from the next HA cycle on; null for none.
    public void useSite(@Nullable String site) {
        engine.useSite(site);
    }

    @Override
    public @Nullable String site() {
        return engine.site();
    }

    /// Terminates the agent without changing PostgreSQL or the DCS, as if the process had been
    /// killed. A primary keeps accepting writes unless a watchdog stops it.
    ///
    /// If [#stop()] was called first, this method instead waits up to ten minutes for PostgreSQL to
    /// stop and the lease to be released.
    @Override
    public void close() {
        engine.close();
    }

    @Override
    public boolean isTerminating() {
        return engine.isTerminating();
    }

    @Override
    public boolean isFenced() {
        return context.watchdog().isFencing();
    }

    @Override
    public HaStatus status() {
        return engine.status();
    }

    @Override
    public HaStatus freshStatus(Duration atMost) throws InterruptedException {
        return engine.freshStatus(atMost);
    }

    @Override
    public HaStatus clusterStatus(Duration atMost) throws InterruptedException {
        return engine.clusterStatus(atMost);
    }

    @Override
    public CompletionStage<OperatorRequest.Outcome> request(
            OperatorRequest request, Consumer<OperatorRequest.Outcome> taskEnded) {
        return engine.request(request, taskEnded);
    }

    @Override
    public FailsafeReply failsafe(PeerClient.FailsafePing ping) {
        HaStatus status = status();
        return switch (status.settings().failsafe()) {
            case OFF -> new FailsafeReply.Off();
            case ALL, QUORUM -> {
                // The lease holder may be a standby that is being promoted. It must not consent to
                // another primary.
                if (status.postgres() instanceof LocalPostgres.Primary
                        || status.isLeaderAt(context.time().nanos())) {
                    yield new FailsafeReply.Leading();
                }
                Duration lasts = ping.lasts();
                yield reply(
                        status,
                        engine.giveConsent(
                                ping, lasts == null ? status.settings().timings().ttl() : lasts));
            }
        };
    }

    /// Votes regardless of the local configuration. The failsafe list in the DCS determines whether
    /// votes are required, and other members may still rely on it.
    @Override
    public FailsafeReply vote(PeerClient.Candidacy candidacy) {
        HaStatus status = status();
        return status.isLeaderAt(context.time().nanos())
                ? new FailsafeReply.Leading()
                : reply(status, engine.vote(candidacy));
    }

    private static FailsafeReply reply(HaStatus status, @Nullable String refusal) {
        return refusal == null
                ? new FailsafeReply.Accepted(position(status.postgres()))
                : new FailsafeReply.Bound(refusal);
    }

    private static @Nullable Lsn position(LocalPostgres postgres) {
        return postgres instanceof LocalPostgres.Standby s ? s.position() : null;
    }

    @Override
    public void wake(WakeReason reason) {
        context.mailbox().post(reason);
    }

    @Override
    public List<JournalEntry> journal(int most) {
        return engine.journal(most);
    }

    /// Returns the newest decisions with their complete input. Intended for the REST API.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    @Override
    public List<RecordedDecision> recorded(int most) {
        return engine.recorded(most);
    }

    /// Returns the cluster state that this member has recorded. Intended for the REST API.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    @Override
    public ClusterRecord clusterRecord() {
        return engine.clusterRecord();
    }

    @Override
    public Subscription listen(HaListener listener) {
        return engine.listen(listener);
    }

    @Override
    public DistributedConfigStore store() {
        return context.store();
    }

    @Override
    public PeerClient peers() {
        return context.peers();
    }

    @Override
    public TimeSource time() {
        return context.time();
    }
}
