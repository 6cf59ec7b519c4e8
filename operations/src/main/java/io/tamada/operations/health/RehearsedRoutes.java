package io.tamada.operations.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.protocol.MemberObservations.Rehearsed;
import io.tamada.operations.protocol.Rehearsal;
import io.tamada.operations.protocol.Rehearsal.Route;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates the rehearsals that the members report: their trial requests and logins to each other.
/// A failure is reported only if its target is running; otherwise the target's own failure is the
/// finding.
public final class RehearsedRoutes {

    /// While the cluster is healthy, the members test the [requests and logins that a failover will
    /// need](verdict.md#rehearsals). One of these tests, or *rehearsals*, has failed. The message
    /// names both members and the error.
    ///
    /// The alarm is listed under the member that is involved in most of the failures, so begin
    /// there. Correct its file or its firewall, and reload its agent. If its REST password differs
    /// from that of the others, `tamadactl` cannot reload it, so run `systemctl reload tamada` on
    /// its host.
    ///
    /// If nobody can connect to the primary but it still reaches the DCS, it keeps its lease, and
    /// **there is no automatic failover.** Open its firewall. When commits are waiting or no
    /// standby receives WAL, the alarm also gives a `tamadactl failover` command that you can run
    /// instead. In asynchronous mode, that discards the commits that no standby has received.
    public static final AlarmCode REQUEST_FAILS =
            AlarmCode.critical("peer_request_failed", "A rehearsal has failed");

    public static final AlarmCode ADDRESS_UNUSABLE =
            AlarmCode.critical("connect_address_unusable", "A rehearsal has failed");

    static final AlarmCode REWIND_REFUSED =
            AlarmCode.warning("rewind_login_refused", "A rehearsal has failed");

    record Entry(MemberName from, MemberName to, Route route, Rehearsal outcome) {
        boolean isRefused() {
            return outcome.result() == Rehearsal.Result.REFUSED;
        }

        AlarmCode code() {
            return switch (route) {
                case STATUS, FAILSAFE -> REQUEST_FAILS;
                case REPLICATION ->
                        isRefused() ? AlarmCode.REPLICATION_LOGIN_REFUSED : ADDRESS_UNUSABLE;
                case REWIND -> isRefused() ? REWIND_REFUSED : ADDRESS_UNUSABLE;
            };
        }

        String sentence() {
            String action =
                    switch (route) {
                        case STATUS -> "ask " + to + " for its WAL position";
                        case FAILSAFE -> "ask " + to + " for its vote or its failsafe consent";
                        case REPLICATION -> "open a replication connection to " + to;
                        case REWIND -> "log in to " + to + " for pg_rewind";
                    };
            return from + " cannot " + action + ": " + outcome.error();
        }
    }

    private final HealthFacts facts;
    private final List<Entry> failed = new ArrayList<>();
    private final List<Entry> pending = new ArrayList<>();

    /// The successes from before the last reload of their target.
    private final List<Entry> outdated = new ArrayList<>();

    public RehearsedRoutes(HealthFacts facts) {
        this.facts = facts;
        Set<MemberName> members = facts.view().members().keySet();
        for (MemberName from : members) {
            Map<String, Map<Route, Rehearsed>> all = facts.report(from).observed().rehearsals();
            if (all != null) {
                members.stream()
                        .filter(to -> !to.equals(from) && facts.report(to).problem() == null)
                        .forEach(to -> read(from, to, all.get(to.value())));
            }
        }
    }

    private void read(MemberName from, MemberName to, @Nullable Map<Route, Rehearsed> routes) {
        if (routes == null) {
            pending.add(new Entry(from, to, Route.STATUS, Rehearsal.PENDING));
            return;
        }
        String configuredAt = facts.report(to).observed().configuredAt();
        routes.forEach((route, tried) -> {
            Entry entry = new Entry(from, to, route, tried.outcome());
            if (entry.outcome().hasFailed() && (!route.isLogin() || facts.report(to).isRunning())) {
                failed.add(entry);
            } else if (entry.outcome().result() != Rehearsal.Result.OK) {
                pending.add(entry);
            } else if (tried.configuredAt() != null && !tried.configuredAt().equals(configuredAt)) {
                outdated.add(entry);
            }
        });
    }

    public boolean fails(MemberName from, MemberName to, Route route) {
        return failed.stream()
                .anyMatch(e -> e.from().equals(from) && e.to().equals(to) && e.route() == route);
    }

    /// Whether a member has yet to try a request that it would send to another standby.
    public boolean awaitsRequests(MemberName from) {
        return pending.stream()
                .filter(e -> e.from().equals(from) && !e.route().isLogin())
                .map(Entry::to)
                .anyMatch(to ->
                        !facts.view().leader().isHeldBy(to) && !fails(from, to, Route.STATUS));
    }

    Claim claim() {
        Claim.Guarantee guarantee = new Claim.Guarantee("failover_rehearsed");
        if (!failed.isEmpty()) {
            return guarantee.fails(failed.getFirst().sentence());
        }
        for (MemberName member : facts.view().members().keySet()) {
            if (facts.report(member).observed().rehearsals() == null) {
                return guarantee.unknown(
                        member + " does not report checks of its connections to the other members");
            }
        }
        if (!pending.isEmpty() || !outdated.isEmpty()) {
            Entry first = (pending.isEmpty() ? outdated : pending).getFirst();
            return guarantee.unknown(
                    "%s has no current result for %s with %s"
                            .formatted(first.from(), first.route().code(), first.to()));
        }
        return guarantee.holds(
                "every member has checked that it can reach the others and log in to them");
    }

    /// Returns one finding for each member and code, however many routes share the mistake.
    static List<Finding> findings(ClusterFacts cluster) {
        RehearsedRoutes routes = new RehearsedRoutes(cluster.facts());
        Map<List<?>, Finding> found = new LinkedHashMap<>();
        for (Entry entry : routes.failed) {
            String culprit = routes.culprit(entry).value();
            found.putIfAbsent(
                    List.of(culprit, entry.code()),
                    entry.code().finding(entry.sentence(), remedy(cluster, entry)).about(culprit));
        }
        return List.copyOf(found.values());
    }

    /// Returns the end of a failed route that is more likely misconfigured. That is the member with
    /// more failures, because one mistake breaks all routes of a member.
    private MemberName culprit(Entry entry) {
        long order = failuresOf(entry.from(), entry.code()) - failuresOf(entry.to(), entry.code());
        if (order == 0 && fails(entry.to(), entry.from(), entry.route())) {
            order = entry.from().compareTo(entry.to());
        }
        return order > 0 || (order == 0 && entry.isRefused()) ? entry.from() : entry.to();
    }

    private long failuresOf(MemberName member, AlarmCode code) {
        return failed.stream()
                .filter(e ->
                        e.code().equals(code) && (e.from().equals(member) || e.to().equals(member)))
                .count();
    }

    private static String remedy(ClusterFacts cluster, Entry entry) {
        MemberName to = entry.to();
        if (!entry.route().isLogin()) {
            return entry.isRefused()
                    ? "compare restapi.authentication, restapi.allowlist and the ctl section of both members, then reload the agent"
                    : "check restapi.connect_address, the TLS settings in restapi and ctl, and the firewalls of both members, then reload the agent";
        }
        if (entry.isRefused()) {
            return "correct postgresql.authentication.%s on %s, pg_hba on %s, or the role, then reload the agent"
                    .formatted(entry.route().code(), entry.from(), to);
        }
        String url = Objects.requireNonNull(cluster.facts().view().member(to)).connUrl();
        String address = url == null ? "not set" : url.replaceAll("^\\w+://(.*@)?|/.*", "");
        return "check postgresql.connect_address (%s), postgresql.listen and the firewall of %s%s"
                .formatted(address, to, cluster.failoverAdvice(to));
    }
}
