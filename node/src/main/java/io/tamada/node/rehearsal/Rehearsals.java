package io.tamada.node.rehearsal;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.node.rehearsal.PeerRehearsal.LocalSnapshot;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.operations.protocol.MemberObservations.Rehearsed;
import io.tamada.operations.protocol.Rehearsal;
import io.tamada.operations.protocol.Rehearsal.Route;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Rehearses the routes to all other members in the background. The verdict reads the results.
public final class Rehearsals implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Rehearsals.class.getName());
    private static final Duration TICK = Duration.ofSeconds(1);

    /// How long logins are postponed after a change of the leader or of the dynamic configuration.
    /// They must not compete with a promotion and the standbys' first connections, or run before
    /// the other member has applied the configuration.
    private static final Duration AFTER_CHANGE = Duration.ofSeconds(3);

    private static final Duration AFTER_ERROR = Duration.ofMinutes(1);

    private final HaNode node;
    private final Function<ClusterSettings, ConfigDocument> postgresql;
    private final PeerRoutes routes;
    private final Map<Route, RefusedPassword> passwords = new EnumMap<>(Route.class);

    private final Map<MemberName, PeerRehearsal> peers = new ConcurrentHashMap<>();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(PlatformThreads.factory("rehearsal"));
    private volatile Instant configuredAt;

    /// Counted down at the next event or reload of this member.
    private final AtomicReference<CountDownLatch> nextChange =
            new AtomicReference<>(new CountDownLatch(1));

    /// Creates the rehearsals, without starting them.
    ///
    /// @param postgresql returns the effective `postgresql` section
    public Rehearsals(
            HaNode node, MemberRelay relay, Function<ClusterSettings, ConfigDocument> postgresql) {
        this.node = node;
        this.postgresql = postgresql;
        routes = new PeerRoutes(relay, node.time());
        passwords.put(Route.REPLICATION, new RefusedPassword(node.time()));
        passwords.put(Route.REWIND, new RefusedPassword(node.time()));
        configuredAt = node.time().wall();
    }

    public void start() {
        var _ =
                threads.submit(() -> {
                    try (Subscription _ = node.listen(_ -> changed())) {
                        while (true) {
                            CountDownLatch change = nextChange.get();
                            ClusterView view = node.status().view();
                            if (view == null) {
                                Thread.sleep(TICK.dividedBy(10));
                            } else {
                                view.members().keySet().forEach(this::startForMember);
                                pause(change, RouteSchedule.STATUS_INTERVAL);
                            }
                        }
                    }
                });
    }

    private void changed() {
        nextChange.getAndSet(new CountDownLatch(1)).countDown();
    }

    /// Waits for a change, or until work is due. It then sleeps for one more tick, so that several
    /// changes are handled together.
    private static void pause(CountDownLatch change, Duration untilDue)
            throws InterruptedException {
        boolean _ = change.await(untilDue.minus(TICK).toNanos(), TimeUnit.NANOSECONDS);
        Thread.sleep(TICK);
    }

    /// Starts the rehearsals with a member, unless they run already. Each member has its own
    /// thread, so that an unreachable one does not delay the others.
    private void startForMember(MemberName name) {
        if (name.equals(node.status().member().name()) || peers.containsKey(name)) {
            return;
        }
        PeerRehearsal rehearsal = new PeerRehearsal(routes, passwords);
        peers.put(name, rehearsal);
        var _ =
                threads.submit(() -> {
                    try {
                        whileMember(name, rehearsal);
                    } catch (RuntimeException e) {
                        if (!threads.isShutdown()) {
                            String message =
                                    "Could not check the connections that a failover needs to ";
                            LOG.log(System.Logger.Level.WARNING, message + name, e);
                            Thread.sleep(AFTER_ERROR);
                        }
                    }
                    passwords.values().forEach(password -> password.changed(name));
                    return peers.remove(name);
                });
    }

    private void whileMember(MemberName name, PeerRehearsal rehearsal) throws InterruptedException {
        Deadline loginsAllowedAt = Deadline.after(node.time(), Duration.ZERO);
        LocalSnapshot before = null;
        while (true) {
            CountDownLatch change = nextChange.get();
            HaStatus status = node.status();
            ClusterView view = status.view();
            MemberStatus member = view == null ? null : view.member(name);
            if (view == null || member == null) {
                return;
            }
            if (before != null
                    && !(Objects.equals(before.view().leaderName(), view.leaderName())
                            && hasSameSettings(before, status))) {
                loginsAllowedAt = Deadline.after(node.time(), AFTER_CHANGE);
            }
            before = snapshot(status, view, before);
            boolean logins = loginsAllowedAt.hasPassed();
            rehearsal.run(before, member, logins);
            pause(change, logins ? rehearsal.untilDue() : TICK);
        }
    }

    private static boolean hasSameSettings(LocalSnapshot before, HaStatus status) {
        return before.status().settings().document().equals(status.settings().document());
    }

    /// Returns the current snapshot of this member. The settings are parsed again only if they have
    /// changed.
    private LocalSnapshot snapshot(
            HaStatus status, ClusterView view, @Nullable LocalSnapshot before) {
        Instant configured = configuredAt;
        if (before != null
                && before.configuredAt().equals(configured)
                && hasSameSettings(before, status)
                && Objects.equals(before.status().systemId(), status.systemId())) {
            return new LocalSnapshot(
                    status, view, configured, before.postgresql(), before.logins());
        }
        ConfigDocument section = postgresql.apply(status.settings());
        LoginRehearsal logins = new LoginRehearsal(status.scope(), status.member().name(), section);
        return new LocalSnapshot(status, view, configured, section, logins);
    }

    /// Records a reload, after which this member and the others test every route again.
    public void reloaded() {
        configuredAt = node.time().wall();
        changed();
    }

    /// Returns the problems that this standby has found with its upstream. An open replication
    /// connection survives a change of the password or the access rules, so a refused login would
    /// otherwise show only in a failover.
    public List<Finding> findings() {
        MemberName upstream = PeerRehearsal.streamsFrom(node.status());
        PeerRehearsal peer = upstream == null ? null : peers.get(upstream);
        Rehearsed login = peer == null ? null : peer.results().get(Route.REPLICATION);
        if (login == null || login.outcome().result() != Rehearsal.Result.REFUSED) {
            return List.of();
        }
        return List.of(
                AlarmCode.REPLICATION_LOGIN_REFUSED.finding(
                        "a new replication connection to %s is refused: %s"
                                .formatted(upstream, login.outcome().error()),
                        "correct postgresql.authentication.replication, the role or pg_hba before the stream is interrupted"));
    }

    /// Returns the last segment that the leader has archived, if another member leads and reports
    /// one.
    public Optional<String> lastArchivedWal() {
        ClusterView view = node.status().view();
        MemberName leader = view == null ? null : view.leaderName();
        PeerRehearsal peer = leader == null ? null : peers.get(leader);
        return Optional.ofNullable(peer == null ? null : peer.lastArchivedWal());
    }

    /// Adds the fields for the status document.
    public void addTo(MemberObservations.Builder observations) {
        Map<String, Map<Route, Rehearsed>> results = new TreeMap<>();
        peers.forEach((name, rehearsal) -> results.put(name.value(), rehearsal.results()));
        observations.configuredAt = configuredAt.toString();
        observations.rehearsals = results;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
