package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Forwards `/members/NAME/ACTION` to `/ACTION` on the named member.
record MembersEndpoint(HaNode node, OperatorEndpoint operator) {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    /// @param here handles the action if the request names this member
    Endpoint forwarding(Endpoint here) {
        return request -> answer(request, here);
    }

    private Response answer(Request request, Endpoint here) throws InterruptedException {
        String method = Request.isProbe(request.method()) ? "GET" : request.method();
        List<String> parts = List.of(request.path().substring(1).split("/", -1));

        HaStatus status = node.status();
        if (parts.get(1).equals(status.member().name().value())) {
            return here.handle(request);
        }
        Peer peer = peer(status.view(), parts.get(1));
        if (peer == null) {
            return Response.text(404, "The member does not exist or has not published an API URL");
        }
        return node.peers() instanceof MemberRelay relay
                ? relayed(relay, peer, method, "/" + parts.get(2), request)
                : Response.text(501, "This member does not support request forwarding");
    }

    private static @Nullable Peer peer(@Nullable ClusterView view, String name) {
        for (MemberStatus member :
                Objects.requireNonNullElse(view, ClusterView.EMPTY).members().values()) {
            if (member.name().value().equals(name) && member.apiUrl() != null) {
                return new Peer(member.name(), member.apiUrl());
            }
        }
        return null;
    }

    private Response relayed(
            MemberRelay relay, Peer peer, String method, String action, Request request)
            throws InterruptedException {
        boolean reads = method.equals("GET");
        Request.Read read = reads ? new Request.Read.Absent() : request.received();
        Response unreadable = RequestBodies.unreadable(read);
        if (unreadable != null) {
            return unreadable;
        }
        String body = read instanceof Request.Read.Complete(String text) ? text : null;
        Deadline by = Deadline.after(node.time(), reads ? READ_TIMEOUT : operator.timeout(null));
        return switch (relay.forward(peer, method, action + query(request), body, by)) {
            case MemberRelay.Reply.Answered(int status, String type, String text) ->
                    Response.text(status, text).withContentType(type);
            case MemberRelay.Reply.NoMemberResponse(String problem) ->
                    Response.text(504, peer.name() + " did not respond: " + problem);
        };
    }

    /// Returns the query without `async` and `basis`, which this member has already handled.
    private static String query(Request request) {
        Set<String> names = new HashSet<>(request.flags());
        names.addAll(request.query().keySet());
        names.removeAll(Set.of(AsyncOperations.ASYNC, PlanEndpoint.BASIS));
        String query =
                names.stream()
                        .map(name ->
                                encoded(name)
                                        + "="
                                        + encoded(request.query().getOrDefault(name, "")))
                        .sorted()
                        .collect(Collectors.joining("&"));
        return query.isEmpty() ? "" : "?" + query;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
