package io.tamada.node.rehearsal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.node.rehearsal.RouteSchedule.Circumstances;
import io.tamada.operations.protocol.MemberObservations.Rehearsed;
import io.tamada.operations.protocol.Rehearsal;
import io.tamada.operations.protocol.Rehearsal.Route;
import io.tamada.pg.source.ExpectedServer;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.LibpqDefaults;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Tests the requests and logins to one other member that a failover would need. Only one thread at
/// a time runs it.
final class PeerRehearsal {
    private static final System.Logger LOG = System.getLogger(PeerRehearsal.class.getName());

    /// A snapshot of this member's status and settings.
    record LocalSnapshot(
            HaStatus status,
            ClusterView view,
            Instant configuredAt,
            ConfigDocument postgresql,
            LoginRehearsal logins) {}

    /// How often a login is repeated although nothing is known to have changed. A password can
    /// expire, and a key file can be replaced, without a trace in the member's status.
    private static final Duration LOGIN_INTERVAL = Duration.ofHours(1);

    private interface Attempt {
        Rehearsal run() throws InterruptedException;
    }

    private final PeerRoutes routes;
    private final long createdNanos;
    private final Map<Route, RefusedPassword> passwords;
    private final Map<Route, RouteSchedule> trials = new ConcurrentHashMap<>();
    private volatile MemberReport report = MemberReport.unreachable("not queried");

    /// The last access version that the member has reported. It is remembered, because a server
    /// that has just started reports none.
    private String accessVersion = "";

    private List<String> access = List.of();

    PeerRehearsal(PeerRoutes routes, Map<Route, RefusedPassword> passwords) {
        this.routes = routes;
        this.passwords = passwords;
        createdNanos = routes.time().nanos();
        trials.put(Route.STATUS, new RouteSchedule(Route.STATUS));
    }

    Map<Route, Rehearsed> results() {
        Map<Route, Rehearsed> results = new EnumMap<>(Route.class);
        trials.forEach((route, trial) -> results.put(route, trial.result()));
        return results;
    }

    /// Returns the last segment that the member has archived as a primary; null if it is unknown.
    @Nullable String lastArchivedWal() {
        return report.observed().lastArchivedWal();
    }

    /// Tries the routes that are needed and due.
    ///
    /// @param logins false to leave out the logins, which cost far more than the requests
    void run(LocalSnapshot own, MemberStatus member, boolean logins) throws InterruptedException {
        boolean upstream =
                !member.tags().noFailover() || own.view().leader().isHeldBy(member.name());
        setNeeded(Route.FAILSAFE, own.status().settings().failsafe() != FailsafeMode.OFF);
        setNeeded(
                Route.REPLICATION,
                (upstream || member.name().equals(streamsFrom(own.status())))
                        && !own.status().tags().noStream());
        setNeeded(Route.REWIND, upstream && own.status().member().useRewind());

        Peer peer = new Peer(member.name(), Objects.toString(member.apiUrl(), ""));
        List<?> state =
                List.of(member.state(), member.role(), String.valueOf(member.replicationState()));
        Circumstances ofStatus = new Circumstances("", List.of(own.configuredAt(), peer), state);
        attempt(peer, Route.STATUS, ofStatus, () -> status(peer, true));
        String started = String.valueOf(report.postmasterStart());
        List<String> now = List.of(accessVersion, String.valueOf(member.connUrl()), started);
        if (!now.equals(access)) {
            access = now;
            passwords.values().forEach(password -> password.changed(member.name()));
        }
        if (report.problem() != null) {
            return;
        }
        List<String> methods =
                report.isTamada() && own.status().settings().failsafe() == FailsafeMode.QUORUM
                        ? List.of("POST", "PUT")
                        : List.of("POST");
        List<?> settings = List.of(own.configuredAt(), peer, methods);
        Circumstances ofFailsafe = new Circumstances(configuredAt(), settings, List.of());
        attempt(peer, Route.FAILSAFE, ofFailsafe, () -> routes.failsafe(peer, methods));
        if (logins) {
            logIn(own, member, peer);
        }
    }

    /// Returns the member from which this one streams; null if there is none.
    static @Nullable MemberName streamsFrom(HaStatus status) {
        return status.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isStreaming()
                        && standby.upstream() instanceof Upstream.Member upstream
                ? upstream.name()
                : null;
    }

    /// Returns the time until a route is due, if nothing changes.
    Duration untilDue() {
        long now = routes.time().nanos();
        LongStream waits = trials.values().stream().mapToLong(trial -> trial.nanosUntilDue(now));
        return Duration.ofNanos(waits.min().orElse(0));
    }

    private void setNeeded(Route route, boolean needed) {
        if (needed) {
            trials.computeIfAbsent(route, RouteSchedule::new);
        } else {
            trials.remove(route);
        }
    }

    private Rehearsal status(Peer peer, boolean cached) throws InterruptedException {
        PeerRoutes.Status status = routes.status(peer, cached);
        report = status.report();
        accessVersion =
                Objects.requireNonNullElse(report.observed().accessVersion(), accessVersion);
        return status.outcome();
    }

    private String configuredAt() {
        return Objects.toString(report.observed().configuredAt(), "");
    }

    private void logIn(LocalSnapshot own, MemberStatus member, Peer peer)
            throws InterruptedException {
        // The servers differ on purpose during a major upgrade, and so do access rules that depend
        // on the role. Skip the logins, and discard their earlier results.
        if (own.view().upgrade() != null
                || (own.logins().rulesDependOnRole()
                        && !own.view().leader().isHeldBy(peer.name()))) {
            trials.replaceAll((route, trial) -> route.isLogin() ? new RouteSchedule(route) : trial);
            return;
        }
        // Skip the logins while either server is down. This member may be cloning, and then needs
        // the WAL senders of the source.
        if (own.status().postgres().running() == null || expected(own, member) == null) {
            return;
        }
        tryLogin(Route.REPLICATION, own.logins()::tryReplicationLogin, own, member, peer);
        tryLogin(Route.REWIND, own.logins()::tryRewindLogin, own, member, peer);
    }

    private void tryLogin(
            Route route, PeerRoutes.Login login, LocalSnapshot own, MemberStatus member, Peer peer)
            throws InterruptedException {
        RefusedPassword password = Objects.requireNonNull(passwords.get(route));
        LoginRehearsal logins = own.logins();
        var role = route == Route.REWIND ? logins.rewindRole() : logins.settings().replication;
        long passwordFile = LibpqDefaults.passwordFileVersion(role);
        ConfigDocument authentication = own.postgresql().section("authentication");
        Object configuration = List.of(own.configuredAt(), authentication, passwordFile);
        PeerRoutes.Login guarded =
                server -> password.logIn(peer.name(), configuration, () -> login.run(server));
        long hour = (routes.time().nanos() - createdNanos) / LOGIN_INTERVAL.toNanos();
        boolean cutOff =
                own.view().leader().isHeldBy(peer.name())
                        && !report.sendsTo(own.status().member().name());
        Circumstances circumstances =
                new Circumstances(
                        configuredAt(),
                        List.of(
                                own.configuredAt(),
                                own.postgresql(),
                                accessVersion,
                                String.valueOf(member.connUrl()),
                                passwordFile,
                                password.generation()),
                        List.of(String.valueOf(report.postmasterStart()), cutOff, hour));
        RouteSchedule trial = trials.get(route);
        // While nothing changes, a bare connection is enough to notice a new firewall rule.
        // PostgreSQL before 12 would log it as an incomplete startup packet.
        boolean unchanged =
                trial != null
                        && trial.hasSucceededIn(circumstances)
                        && report.serverVersion() >= 120_000;
        Attempt check =
                () ->
                        unchanged && PeerRoutes.acceptsConnections(member)
                                ? Rehearsal.OK
                                : confirmedLogin(guarded, own, member, peer);
        attempt(peer, route, circumstances, check);
    }

    /// Tries a login. A failure is reported only if the server has not been stopped or promoted
    /// since its last status.
    private Rehearsal confirmedLogin(
            PeerRoutes.Login login, LocalSnapshot own, MemberStatus member, Peer peer)
            throws InterruptedException {
        ExpectedServer server = expected(own, member);
        if (server == null) {
            return Rehearsal.PENDING;
        }
        Rehearsal outcome = PeerRoutes.login(login, server);
        return !outcome.hasFailed()
                        || (status(peer, false).equals(Rehearsal.OK)
                                && server.equals(expected(own, member)))
                ? outcome
                : Rehearsal.PENDING;
    }

    /// Returns what the member's server should report after a login; null if it is not running.
    private @Nullable ExpectedServer expected(LocalSnapshot own, MemberStatus member) {
        SystemId cluster = own.view().systemId();
        String url = member.connUrl();
        if (cluster == null
                || url == null
                || !(report.answer() instanceof PeerAnswer.Answered answer)) {
            return null;
        }
        Set<MemberName> others = new HashSet<>(own.view().members().keySet());
        others.remove(member.name());
        // A standby leader's slot is on the source cluster, and may have any name.
        return new ExpectedServer(
                url,
                cluster,
                answer.inRecovery(),
                report.postmasterStart(),
                own.status().settings().isStandbyCluster() ? Set.of() : others);
    }

    private void attempt(Peer peer, Route route, Circumstances circumstances, Attempt attempt)
            throws InterruptedException {
        RouteSchedule trial = trials.get(route);
        if (trial == null || !trial.isDue(circumstances, routes.time().nanos())) {
            return;
        }
        boolean failed = trial.published().hasFailed();
        Rehearsal outcome = attempt.run();
        trial.record(circumstances, outcome, routes.time().nanos());
        if (!failed && trial.published().hasFailed()) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "The check of {0} with {1} failed: {2}",
                    route.code(),
                    peer.name(),
                    outcome.error());
        }
    }
}
