package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.operations.protocol.MemberIdentity;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles the failsafe requests that members exchange while the DCS is unreachable.
record FailsafeEndpoint(HaNode node) {

    private static final long SECONDS_MAX = 1_000_000_000;

    /// Returns the members whose consent is required. The DCS keeps the list when failsafe mode is
    /// turned off, but it is not used then.
    Response get(Request request) {
        HaStatus status = node.status();
        ClusterView view = status.view();
        if (status.settings().failsafe() == FailsafeMode.OFF
                || view == null
                || view.failsafe().value().isEmpty()) {
            return Response.text(502, "Failsafe mode is off");
        }
        Map<String, String> result = new LinkedHashMap<>();
        view.failsafe().value().members().forEach((name, url) -> result.put(name.value(), url));
        return Response.json(200, result);
    }

    /// Handles a primary's request for consent to keep running.
    Response post(Request request) throws InterruptedException {
        return RequestBodies.required(request, body -> consent(request, body));
    }

    private Response consent(Request request, Map<String, @Nullable Object> body) {
        FailsafePing ping = ping(body);
        return ping == null
                ? Response.text(
                        400,
                        "name, conn_url and api_url must be strings, slots a mapping of names to numbers")
                : isFromStranger(request, ping.name(), ping.apiUrl()::equals)
                        ? notAMember()
                        : answer(node.failsafe(ping));
    }

    /// Handles a candidate's vote request.
    Response put(Request request) throws InterruptedException {
        return RequestBodies.required(request, body -> vote(request, body));
    }

    private Response vote(Request request, Map<String, @Nullable Object> body) {
        MemberName name = RequestBodies.member(body, "name");
        Duration lasts = seconds(body.get("ttl"));
        return name == null || lasts == null
                ? Response.text(400, "name must be a string, ttl a number of seconds")
                : isFromStranger(request, name, _ -> true)
                        ? notAMember()
                        : answer(node.vote(new Candidacy(name, lasts)));
    }

    /// Whether a request without a recipient header comes from an unknown member. Patroni and
    /// earlier releases do not name the recipient, so their requests are accepted only from known
    /// members.
    private boolean isFromStranger(Request request, MemberName sender, Predicate<String> isItsUrl) {
        ClusterView view = node.status().view();
        if (request.recipient() != null || view == null || view.failsafe().value().isEmpty()) {
            return false;
        }
        MemberStatus member = view.member(sender);
        return Stream.concat(
                        Stream.ofNullable(view.failsafe().value().members().get(sender)),
                        Stream.ofNullable(member == null ? null : member.apiUrl()))
                .noneMatch(isItsUrl);
    }

    private static Response notAMember() {
        return Response.text(
                MemberIdentity.MISDIRECTED, "The sender is not a member of this cluster");
    }

    private static Response answer(HaNode.FailsafeReply reply) {
        return switch (reply) {
            case HaNode.FailsafeReply.Off() -> Response.text(502, "Failsafe mode is off");
            case HaNode.FailsafeReply.Leading() -> Response.text(500, "Running as a leader");
            case HaNode.FailsafeReply.Bound(String reason) -> Response.text(409, reason);
            case HaNode.FailsafeReply.Accepted(Lsn position) -> {
                Response accepted = Response.text(200, "Accepted");
                yield position == null
                        ? accepted
                        : accepted.with("lsn", Long.toString(position.value()));
            }
        };
    }

    /// Returns null if a field is missing or has the wrong type.
    private static @Nullable FailsafePing ping(Map<String, @Nullable Object> body) {
        MemberName name = RequestBodies.member(body, "name");
        Object positions = Objects.requireNonNullElse(body.get("slots"), Map.of());
        if (name == null
                || !(body.get("conn_url") instanceof String connUrl)
                || !(body.get("api_url") instanceof String apiUrl)
                || !(positions instanceof Map<?, ?> bySlot)) {
            return null;
        }
        Map<String, Lsn> slots = new LinkedHashMap<>();
        for (Map.Entry<?, ?> e : bySlot.entrySet()) {
            if (!(e.getValue() instanceof Long lsn) || lsn < 0) {
                return null;
            }
            slots.put(String.valueOf(e.getKey()), Lsn.of(lsn));
        }
        return new FailsafePing(
                name,
                connUrl,
                apiUrl,
                slots,
                seconds(body.get("ttl")),
                Boolean.TRUE.equals(body.get("majority")));
    }

    private static @Nullable Duration seconds(@Nullable Object value) {
        return value instanceof Long seconds && seconds > 0 && seconds <= SECONDS_MAX
                ? Duration.ofSeconds(seconds)
                : null;
    }
}
