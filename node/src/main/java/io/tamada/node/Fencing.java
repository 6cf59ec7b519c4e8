package io.tamada.node;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.doctor.FencingCheck;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.guard.LeaseGuard;
import io.tamada.pg.guard.internal.MachineWatchdog;
import io.tamada.pg.guard.internal.WatchdogSettings;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The configured lease guard and watchdog, which stop PostgreSQL or reset the host when the agent
/// cannot.
final class Fencing {

    private final LeaseGuard guard;
    private final MachineWatchdog watchdog;
    private volatile LocalConfiguration applied;

    private Fencing(LeaseGuard guard, MachineWatchdog watchdog, LocalConfiguration applied) {
        this.applied = applied;
        this.guard = guard;
        this.watchdog = watchdog;
    }

    /// Starts the lease guard and sets up the watchdog.
    ///
    /// @throws NodeException if neither is available, and the guard is not turned off
    static Fencing start(LocalConfiguration local, PostgresSettings postgres, TimeSource time)
            throws NodeException, InterruptedException {
        MachineWatchdog watchdog =
                new MachineWatchdog(watchdogSettings(local), postgres.dataDir(), time);
        LeaseGuard guard =
                LeaseGuard.start(
                        FencingCheck.guardMode(local),
                        postgres.dataDir(),
                        postgres.serverProgram(),
                        time);
        Fencing fencing = new Fencing(guard, watchdog, local);
        Optional<Diagnostic> refusal = FencingCheck.refusal(local, guard.failure());
        if (refusal.isPresent()) {
            fencing.asWatchdog().close();
            throw new NodeException(refusal.get().toString());
        }
        fencing.reload(local);
        return fencing;
    }

    Watchdog asWatchdog() {
        return Watchdog.both(guard, watchdog);
    }

    /// Returns why the watchdog settings would prevent this member from becoming the leader; null
    /// if they would not.
    @Nullable String watchdogProblem(LocalConfiguration local, ClusterSettings cluster) {
        return watchdog.obstacle(watchdogSettings(local), cluster.timings().ttl());
    }

    /// Refuses a configuration that removes the member's only fencing, or could leave the cluster
    /// without a member that can lead. While another member is the leader, a configuration that
    /// prevents this member from leading is accepted, and the member reports the problem.
    void checkReload(LocalConfiguration local, HaStatus status) throws IOException {
        Optional<Diagnostic> refusal = FencingCheck.refusal(local, guard.failure());
        if (refusal.isPresent() && FencingCheck.refusal(applied, guard.failure()).isEmpty()) {
            throw new IOException(refusal.get().toString());
        }
        ClusterView view = status.view();
        MemberName leader = view == null ? null : view.leaderName();
        if (leader != null && !leader.equals(status.member().name())) {
            return;
        }
        String obstacle = watchdogProblem(local, status.settings());
        if (obstacle != null) {
            throw new IOException("watchdog: " + obstacle + "; set up the device first");
        }
    }

    /// Applies the watchdog settings of a reloaded configuration.
    void reload(LocalConfiguration local) {
        applied = local;
        watchdog.configure(local.document().section("watchdog"));
    }

    private static WatchdogSettings watchdogSettings(LocalConfiguration local) {
        return WatchdogSettings.of(local.document().section("watchdog"));
    }
}
