package io.tamada.node.pooler;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Brings one PgBouncer into the wanted state. Each instance has its own thread, so that one that
/// hangs does not delay the others.
///
/// It resumes only a pause that this agent, or an earlier run of it, may have started. `RESUME`
/// would also cancel an operator's `PAUSE`, or a shutdown of PgBouncer that waits for transactions.
final class PoolerInstance {

    private static final System.Logger LOG = System.getLogger(PoolerInstance.class.getName());
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final AdminConsole console;
    private final String name;
    private final @Nullable IncludeFile file;
    private final Supplier<WantedPoolerState> wanted;
    private final PoolerAlarms alarms;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicReference<CountDownLatch> nextPass =
            new AtomicReference<>(new CountDownLatch(1));

    /// The databases for which this agent has sent `KILL`. That command also pauses a database, so
    /// they must be resumed.
    private final Set<String> killed = new HashSet<>();

    private ObservedPoolerState observed = new ObservedPoolerState(false, List.of(), List.of());
    private @Nullable ResumeTimer timer;

    /// The server whose startup parameters the pools may have cached; null if unknown.
    private @Nullable CachedServerParameters cachedParameters;

    private LoginSource login = LoginSource.ELSEWHERE;

    /// Whether the agent may have sent `PAUSE`. It is true at first, because an earlier agent may
    /// have been killed together with its resume timer.
    private boolean ownsPause = true;

    private volatile boolean draining;

    PoolerInstance(
            AdminConsole console,
            @Nullable IncludeFile file,
            Supplier<WantedPoolerState> wanted,
            PoolerAlarms alarms) {
        this.console = console;
        this.name = console.toString();
        this.file = file;
        this.wanted = wanted;
        this.alarms = alarms;
    }

    /// Starts a reconciliation pass now.
    ///
    /// @return a latch that is counted down when a pass that began after this call has ended
    CountDownLatch wake() {
        CountDownLatch pass = nextPass.get();
        wakeUps.release();
        return pass;
    }

    /// Whether PgBouncer is paused, but transactions are still running.
    boolean isDraining() {
        return draining;
    }

    /// Runs until interrupted. An instance that is still paused is then resumed by its timer.
    void run() {
        try {
            while (true) {
                wakeUps.drainPermits();
                CountDownLatch pass = nextPass.getAndSet(new CountDownLatch(1));
                WantedPoolerState now = wanted.get();
                boolean settled = reconcile(now) && now.hold() == null;
                pass.countDown();
                if (now.hold() == null) {
                    console.disconnect();
                }
                Duration wait = settled ? CHECK_INTERVAL : RETRY_INTERVAL;
                boolean _ = wakeUps.tryAcquire(wait.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            // The agent terminates.
        } finally {
            console.disconnect();
            if (timer != null) {
                timer.fire();
            }
        }
    }

    /// Runs one pass, and returns whether PgBouncer is in the wanted state. Connections to a former
    /// primary are dropped last, because a paused PgBouncer refuses `KILL`.
    private boolean reconcile(WantedPoolerState now) throws InterruptedException {
        WantedPoolerState.RequestedPause hold = now.hold();
        PoolerTarget target = now.target();
        try {
            observe();
            // Do not pause a process that shares its port: `RESUME` could reach another process,
            // and leave this one paused.
            if (!checkSharing() && hold != null && !observed.paused()) {
                pause(hold.until());
            }
            draining = hold != null && observed.paused() && observed.hasTransactions();
            alarms.control().observed(name, null);
        } catch (IOException | RuntimeException e) {
            draining = false;
            alarms.control().observed(name, name + " cannot be controlled");
            alarms.control().failed(name, Errors.text(e));
            return false;
        }
        if (hold != null) {
            // Without an include file, wait until the pause has ended, because a proxy does not
            // route to a leader that is still being promoted.
            return file == null || target == null || follow(target);
        }
        boolean followed = target == null || follow(target);
        boolean resumed = resume();
        boolean settled =
                followed && resumed && (file == null || target == null || dropConnections(target));
        checkLogin();
        return settled;
    }

    /// Raises or clears the alarm for a shared port.
    ///
    /// @return whether other processes share the address
    private boolean checkSharing() {
        boolean shared = console.isShared();
        alarms.sharing()
                .observed(
                        name,
                        shared
                                ? withName(
                                        "shares its port with other processes (so_reuseport), so it is not paused in a switchover, and follows a new primary late")
                                : null);
        return shared;
    }

    private void checkLogin() throws InterruptedException {
        LoginSource before = login;
        try {
            login = console.loginSource();
        } catch (IOException | RuntimeException _) {
            // Keep the last result. The next pass reports a console that does not respond.
        }
        if (login == LoginSource.UNKNOWN && before != LoginSource.UNKNOWN) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "{0} uses auth_query, and the agent cannot check that its own user is in auth_file. If it is not, this PgBouncer will not follow a failover",
                    name);
        }
        alarms.login()
                .observed(
                        name,
                        login == LoginSource.DATABASE
                                ? withName(
                                        "looks up the agent's user with auth_query, so if that server fails, the agent cannot redirect it to the new primary, and it may stay paused")
                                : null);
    }

    /// Points PgBouncer at the target. Outdated startup parameters are discarded first, because the
    /// marker in the loaded include file records that this has been done.
    private boolean follow(PoolerTarget target) throws InterruptedException {
        if (cachedParameters == null && file != null) {
            cachedParameters = observed.recordedParameters();
        }
        CachedServerParameters current = target.serverParameters();
        boolean parametersCurrent = current == null || discardCachedParameters(current);
        boolean pointed = file == null || repoint(file, target);
        if (parametersCurrent && pointed && current != null) {
            cachedParameters = current;
        }
        return parametersCurrent && pointed;
    }

    private boolean discardCachedParameters(CachedServerParameters current)
            throws InterruptedException {
        return alarms.target()
                .reconcile(
                        name + " greeting",
                        () ->
                                cachedParameters != null
                                                && cachedParameters.isOutdatedBy(
                                                        current, file != null)
                                        ? withName(
                                                "may report a former role or version of the server")
                                        : null,
                        () -> {
                            String error =
                                    renewPools(Objects.requireNonNull(cachedParameters), current);
                            if (error == null) {
                                cachedParameters = current;
                            }
                            return error;
                        });
    }

    private @Nullable String renewPools(
            CachedServerParameters cached, CachedServerParameters current)
            throws IOException, InterruptedException {
        if (file != null && !observed.paused() && cached.isRolledBackBy(current)) {
            // A pool never forgets a tracked parameter, and fails every client if the older server
            // does not know it, so the pools are dropped. An error is ignored, because a retry
            // would drop the clients of the other databases again.
            List<PoolerTarget.Address> own = List.of(cached.address(), current.address());
            var _ =
                    kill(
                            console.pooledDatabases().stream()
                                    .filter(database -> !observed.hasOtherAddress(database, own))
                                    .toList(),
                            "has pools from before a rollback");
            return null;
        }
        LOG.log(
                System.Logger.Level.INFO,
                "{0} renews its server connections, because the leader has changed its role or version",
                name);
        // Repointing sends RELOAD next. Where RELOAD also reconnects, send it now instead of
        // RECONNECT. A second reconnect would abort the logins that have just begun, and PgBouncer
        // would reject clients until server_login_retry has passed.
        return execute(file != null && console.reconnectsOnReload() ? "RELOAD" : "RECONNECT");
    }

    private void observe() throws IOException, InterruptedException {
        observed = console.observe(ownsPause);
    }

    private @Nullable String execute(String commands) throws IOException, InterruptedException {
        String error = console.execute(commands);
        observe();
        return error;
    }

    private void pause(Deadline until) throws IOException, InterruptedException {
        cancelTimer();
        timer = new ResumeTimer(console.psql(), until.remaining());
        ownsPause = true;
        draining = true;
        console.pause(() -> wanted.get().hold() != null);
        observe();
        if (!observed.paused()) {
            throw new IOException("PAUSE had no effect");
        }
        LOG.log(System.Logger.Level.INFO, "{0} is paused", name);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private boolean repoint(IncludeFile included, PoolerTarget target) throws InterruptedException {
        return alarms.target()
                .reconcile(
                        name,
                        () -> withName(observed.misdirection(included, target)),
                        () -> {
                            String error = execute("RELOAD");
                            if (observed.misdirection(included, target) != null) {
                                return error == null ? "RELOAD had no effect" : error;
                            }
                            LOG.log(
                                    System.Logger.Level.INFO,
                                    "{0} now connects to {1}",
                                    name,
                                    target.url());
                            return null;
                        });
    }

    private boolean resume() throws InterruptedException {
        boolean resumed = alarms.pause().reconcile(name, this::describePauses, this::endOwnPauses);
        killed.retainAll(observed.pausedDatabases());
        if (!observed.paused()) {
            ownsPause = false;
            cancelTimer();
        }
        return resumed;
    }

    private @Nullable String describePauses() {
        List<String> databases = observed.pausedDatabases();
        return withName(
                observed.paused()
                        ? "is paused"
                        : databases.isEmpty() ? null : "has paused the databases " + databases);
    }

    private @Nullable String endOwnPauses() throws IOException, InterruptedException {
        String error = "this agent did not pause it";
        if (observed.paused() && ownsPause) {
            error = execute("RESUME");
            if (!observed.paused()) {
                LOG.log(System.Logger.Level.INFO, "{0} is resumed", name);
            }
        }
        for (String database : observed.pausedDatabases()) {
            if (killed.contains(database)) {
                error = execute("RESUME " + AdminConsole.quoted(database));
            }
        }
        return error;
    }

    private boolean dropConnections(PoolerTarget target) throws InterruptedException {
        return alarms.target()
                .reconcile(
                        name + " connections",
                        () ->
                                busyElsewhere(target).isEmpty()
                                        ? null
                                        : withName("has transactions on a former primary"),
                        () -> kill(busyElsewhere(target), "has transactions on a former primary"));
    }

    private List<String> busyElsewhere(PoolerTarget target) {
        PoolerTarget.Address address = target.address();
        return observed.busyOnOtherServer(address, server -> mayResolveTo(address.host(), server));
    }

    /// Whether the host may have this address. It is true for a name that cannot be resolved, so
    /// that a DNS failure drops no clients.
    private static boolean mayResolveTo(String host, InetAddress server) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(server);
        } catch (UnknownHostException _) {
            return true;
        }
    }

    private @Nullable String kill(List<String> databases, String reason)
            throws IOException, InterruptedException {
        String error = null;
        for (String database : databases) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} {1}: dropping all connections of database {2}",
                    name,
                    reason,
                    database);
            killed.add(database);
            String quoted = AdminConsole.quoted(database);
            error = execute("KILL " + quoted + "; RESUME " + quoted);
        }
        return error;
    }

    private @Nullable String withName(@Nullable String difference) {
        return difference == null ? null : name + " " + difference;
    }
}
