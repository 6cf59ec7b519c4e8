package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.rest.HostProgram;
import io.tamada.rest.auth.Authorization;
import io.tamada.rest.auth.Authorization.AccessLevel;
import io.tamada.rest.auth.MemberAddresses;
import io.tamada.rest.auth.MemberHosts;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks the sender of a failsafe request or a Citus event when only members have access.
///
/// The source address is not enough to recognize a member: NAT can change it, and the members of
/// other Citus groups have their keys elsewhere in the DCS. Refusing a real member's failsafe
/// request would stop the primary.
public record SenderCheck(HaNode node, HostProgram program, MemberHosts memberHosts) {

    /// Returns the route with the check before its endpoint.
    public Routes.Route checking(Routes.Route route) {
        return new Routes.Route(route.accessLevel(), request -> check(route, request));
    }

    private Response check(Routes.Route route, Request request) throws InterruptedException {
        return RequestBodies.required(
                request,
                body ->
                        route.accessLevel() == AccessLevel.FAILSAFE
                                ? failsafe(request, body, route.endpoint())
                                : event(request, body, route.endpoint()));
    }

    private Response event(Request request, Map<String, @Nullable Object> body, Endpoint endpoint)
            throws InterruptedException {
        ClusterView group =
                body.get("group") instanceof Long number
                                && number >= 0
                                && number <= Integer.MAX_VALUE
                        ? program.group(number.intValue()).orElse(null)
                        : null;
        return memberHosts.includesInGroup(request.remote(), group)
                ? endpoint.handle(request)
                : Authorization.nonMemberRefusal(request);
    }

    private Response failsafe(
            Request request, Map<String, @Nullable Object> body, Endpoint endpoint)
            throws InterruptedException {
        HaStatus status = node.status();
        ClusterView view = status.view();
        if (view != null && memberHosts.includesWithoutWaiting(request.remote(), view)) {
            return endpoint.handle(request);
        }
        // A member that started during the DCS outage has no view and knows no other members, but
        // must still give its consent.
        if (!hasPlausibleTtl(body, status)
                || (view != null && !matchesNamedMember(request, body, view))) {
            return Authorization.nonMemberRefusal(request);
        }
        // The sender is not verified, so ignore the positions to which it wants the slots advanced.
        Map<String, @Nullable Object> confirmed = new LinkedHashMap<>(body);
        confirmed.remove("slots");
        return endpoint.handle(request.with(new Request.Read.Complete(Json.compact(confirmed))));
    }

    /// Whether the request's `ttl` is at most twice the known one. The margin allows for a `ttl`
    /// that was raised just before the outage.
    private static boolean hasPlausibleTtl(Map<String, @Nullable Object> body, HaStatus status) {
        ClusterView view = status.view();
        Duration ttl = status.settings().timings().ttl();
        Duration promised = view == null ? null : view.failsafe().value().promise();
        long most = 2 * Math.max(ttl.toSeconds(), promised == null ? 0 : promised.toSeconds());
        return !(body.get("ttl") instanceof Long seconds) || seconds <= most;
    }

    /// Whether the member that a request names is in the state that the request implies: a running
    /// leader for a consent, or a member without a leader for a vote. Such a request does no harm,
    /// whoever has sent it.
    private boolean matchesNamedMember(
            Request request, Map<String, @Nullable Object> body, ClusterView view)
            throws InterruptedException {
        MemberName name = RequestBodies.member(body, "name");
        if (name == null) {
            return false;
        }
        MemberStatus member = view.member(name);
        String url = member == null ? view.failsafe().value().members().get(name) : member.apiUrl();
        boolean vote = request.method().equals("PUT");
        if (url == null || (!vote && !hasOwnUrls(body, url, member))) {
            return false;
        }
        MemberReport report = memberHosts.status(new Peer(name, url));
        if (report.problem() != null) {
            return false;
        }
        MemberName leader = view.leaderName();
        return vote
                ? leader == null || report.flag("cluster_unlocked")
                : name.equals(leader)
                        || report.has(MemberRole.PRIMARY)
                        || report.has(MemberRole.STANDBY_LEADER);
    }

    /// @param member null if its key has expired
    private static boolean hasOwnUrls(
            Map<String, @Nullable Object> body, String apiUrl, @Nullable MemberStatus member) {
        String connUrl = Objects.toString(body.get("conn_url"), "");
        return apiUrl.equals(body.get("api_url"))
                && (member == null
                        ? MemberAddresses.host(connUrl).equals(MemberAddresses.host(apiUrl))
                        : connUrl.equals(member.connUrl()));
    }
}
