package io.tamada.pg;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.hooks.Callbacks;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.task.ServerControl;
import io.tamada.pg.timeline.ResentSegment;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// Dispatches the engine's short operations to the components that implement them.
final class OrderDispatcher {

    private final EffectiveSettings settings;
    private final DataStore store;
    private final Postmaster postmaster;
    private final DataCreation creation;
    private final Configuration configuration;
    private final Replication replication;
    private final Archive archive;
    private final TargetTimeline target;
    private final ServerControl server;
    private final Callbacks scripts;

    /// Whether the next [PostgresOrder.Configure] follows an operator's reload.
    private final AtomicBoolean reloaded = new AtomicBoolean();

    OrderDispatcher(
            EffectiveSettings settings,
            DataStore store,
            Postmaster postmaster,
            DataCreation creation,
            Configuration configuration,
            Replication replication,
            Archive archive,
            TargetTimeline target,
            ServerControl server,
            Callbacks scripts) {
        this.settings = settings;
        this.store = store;
        this.postmaster = postmaster;
        this.creation = creation;
        this.configuration = configuration;
        this.replication = replication;
        this.archive = archive;
        this.target = target;
        this.server = server;
        this.scripts = scripts;
    }

    void readFilesAgain() {
        reloaded.set(true);
        configuration.requestReloadAndTrial();
    }

    OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        Optional<Finding> detached =
                creation.isFilling() ? Optional.empty() : postmaster.checkedFault();
        if (detached.isEmpty()) {
            configuration.adoptRunningServer();
        } else if (!(order instanceof PostgresOrder.Configure)) {
            // Configure only stores the settings while the server is not known to be ready.
            return new OrderResult.Failed(detached.get().text());
        }
        return switch (order) {
            case PostgresOrder.Configure(ClusterSettings cluster) -> {
                settings.applyDynamic(cluster);
                if (reloaded.getAndSet(false)) {
                    scripts.repeatFailed(settings.get());
                }
                replication.configured(cluster);
                OrderResult result = configuration.configure(cluster, by);
                try {
                    if (configuration.isInService()) {
                        store.onServerRunning();
                    }
                    yield result;
                } catch (IOException e) {
                    yield new OrderResult.Failed(
                            "could not delete the intent file of a completed operation: " + e);
                }
            }
            case PostgresOrder.Follow(Upstream upstream, boolean leading) -> {
                if (upstream.isNone()) {
                    // The end of the WAL is about to be read for a leader election.
                    ResentSegment.complete(store.directory());
                }
                OrderResult result = replication.follow(upstream, leading, by);
                if (result instanceof OrderResult.Done) {
                    archive.upstreamChanged();
                }
                yield result instanceof OrderResult.Done && target.needsRestart()
                        ? new OrderResult.NeedsRestart(
                                "recovery cannot reach the timeline of the cluster")
                        : result;
            }
            case PostgresOrder.SetSynchronousStandbys(String value) ->
                    replication.setSynchronousStandbys(value, by);
            case PostgresOrder.SyncSlots(var plan) -> replication.syncSlots(plan, by);
            case PostgresOrder.ProveSlots proof -> replication.proveSlots(proof);
            case PostgresOrder.StartCheckpoint() -> {
                server.startCheckpoint();
                yield OrderResult.DONE;
            }
            case PostgresOrder.ResumeReplay() -> server.resumeReplay();
            case PostgresOrder.AssumeRole(var role) -> configuration.assumeRole(role, by);
        };
    }
}
