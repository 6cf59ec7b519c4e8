package io.tamada.node.pooler;

import io.tamada.dcs.UrlHost;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.MemberRelay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps this member's PgBouncer instances pointed at the primary, and pauses them when the leader
/// asks.
///
/// They resume when another member has become the primary, when the leader says so, or by a timer
/// outside this process.
public final class Poolers implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Poolers.class.getName());
    private static final Duration POLL_WHILE_PAUSED = Duration.ofMillis(50);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(2);

    private final PoolerSettings settings;
    private final List<AdminConsole> consoles;
    private final TimeSource time;
    private final Semaphore wakeUps = new Semaphore(0);

    /// The timers of the paused instances.
    private final Map<AdminConsole, Process> paused = new ConcurrentHashMap<>();

    /// The URL of the primary that each instance has been given.
    private final Map<AdminConsole, String> targets = new ConcurrentHashMap<>();

    private volatile @Nullable String pausedBy;
    private volatile @Nullable HaNode node;
    private volatile boolean closed;
    private String lastProblem = "";

    /// The URL of the primary according to the last read of the DCS.
    private @Nullable String wanted;

    /// @param psql the program
    public Poolers(PoolerSettings settings, String psql, TimeSource time) {
        this.settings = settings;
        this.time = time;
        consoles =
                settings.instances().stream()
                        .map(address -> new AdminConsole(psql, address, settings))
                        .toList();
    }

    /// What the engine gets in place of its PostgreSQL.
    public PostgresControl over(PostgresControl postgres, MemberRelay relay) {
        return new PausingPostgres(postgres, this, settings, relay, time);
    }

    /// Takes part from now on. To be called before the member starts.
    public void join(HaNode member) {
        node = member;
        Subscription events = member.listen(_ -> wakeUps.release());
        Thread.ofVirtual()
                .name("pgbouncer")
                .start(() -> {
                    try (events) {
                        follow(member);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    HaNode node() {
        return Objects.requireNonNull(node);
    }

    /// @param leader the primary that is about to stop
    /// @return false when transactions are still running; the instances stay paused
    public boolean pause(String leader) throws InterruptedException {
        pausedBy = leader;
        try {
            for (AdminConsole console : consoles) {
                Process earlier = paused.put(console, console.startResumeTimer("RESUME"));
                if (earlier != null) {
                    AdminConsole.cancel(earlier, true);
                }
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "PgBouncer is not paused, because its resume timer cannot be started: {0}",
                    e.getMessage());
            return true;
        }
        wakeUps.release();
        return Parallel.all(
                consoles.stream().<Callable<Boolean>>map(console -> console::pause).toList());
    }

    /// Resumes what [#pause] has paused.
    public void resume() throws InterruptedException {
        for (AdminConsole console : consoles) {
            Process timer = paused.remove(console);
            boolean resumed = false;
            try {
                resumed = timer != null && console.resume();
            } finally {
                if (timer != null) {
                    AdminConsole.cancel(timer, resumed);
                }
            }
        }
    }

    private void follow(HaNode member) throws InterruptedException {
        // An earlier agent may have been killed together with its timer.
        for (AdminConsole console : consoles) {
            boolean _ = paused.containsKey(console) || console.resume();
        }
        while (!closed) {
            paused.values().removeIf(timer -> !timer.isAlive());
            MemberStatus known = primary(member.status().view());
            // The member's own view may be older than the last read here, so only a fresh one
            // decides.
            if ((!paused.isEmpty() || (known != null && !Objects.equals(known.connUrl(), wanted)))
                    && member.store().read(Deadline.after(time, DCS_TIMEOUT))
                            instanceof ReadResult.Seen(ClusterView view)) {
                follow(primary(view));
            } else if (known != null && Objects.equals(known.connUrl(), wanted)) {
                // Retries the instances that were unreachable.
                repoint(known);
            }
            boolean _ =
                    wakeUps.tryAcquire(
                            (paused.isEmpty() ? POLL : POLL_WHILE_PAUSED).toMillis(),
                            TimeUnit.MILLISECONDS);
            wakeUps.drainPermits();
        }
    }

    private static @Nullable MemberStatus primary(@Nullable ClusterView view) {
        MemberStatus leader = view == null ? null : view.leaderMember();
        return leader != null
                        && leader.isPrimary()
                        && leader.isRunning()
                        && leader.connUrl() != null
                ? leader
                : null;
    }

    private void follow(@Nullable MemberStatus primary) throws InterruptedException {
        if (primary == null) {
            return;
        }
        wanted = primary.connUrl();
        repoint(primary);
        if (!primary.name().value().equals(pausedBy)) {
            resume();
        }
    }

    private void repoint(MemberStatus primary) throws InterruptedException {
        try {
            repoint(Objects.requireNonNull(primary.connUrl()));
        } catch (IOException | IllegalArgumentException e) {
            report("Failed to point PgBouncer at " + primary.name() + ": " + e);
        }
    }

    private void repoint(String url) throws IOException, InterruptedException {
        List<AdminConsole> outdated =
                consoles.stream().filter(console -> !url.equals(targets.get(console))).toList();
        Path file = settings.includeFile();
        if (!outdated.isEmpty() && file != null) {
            write(file, url);
        }
        for (AdminConsole console : outdated) {
            String problem = console.reload();
            if (problem == null) {
                targets.put(console, url);
                LOG.log(System.Logger.Level.INFO, "{0} now connects to {1}", console, url);
            } else {
                report(problem);
            }
        }
    }

    private void write(Path file, String url) throws IOException {
        UrlHost address = UrlHost.of(URI.create(url));
        if (address == null || !address.host().matches("[\\w.:\\[\\]-]+")) {
            throw new IOException("its conn_url is invalid");
        }
        String text =
                settings.databaseLines(
                        address.host().replaceAll("[\\[\\]]", ""),
                        address.port() < 0 ? 5432 : address.port());
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
        if (Files.exists(file)) {
            Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(file));
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.log(System.Logger.Level.WARNING, problem);
        }
    }

    /// Paused instances are resumed by their timers.
    @Override
    public void close() {
        closed = true;
        wakeUps.release();
        paused.values().forEach(timer -> AdminConsole.cancel(timer, false));
    }
}
