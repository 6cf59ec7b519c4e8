package io.tamada.dcs.consul;

import io.tamada.dcs.HttpLine;
import io.tamada.dcs.UrlHost;
import io.tamada.dcs.tls.TlsFailures;
import io.tamada.ha.time.Deadline;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Requests to an agent of Consul, each waited for no longer than its deadline.
final class ConsulHttp implements AutoCloseable {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);
    private static final Duration SHARE_MIN = Duration.ofMillis(3500);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final URI address;
    private volatile @Nullable String token;
    private final @Nullable String datacenter;
    private final HttpLine line;

    ConsulHttp(ConsulSettings settings) {
        this.address = settings.address();
        this.token = settings.token();
        this.datacenter = settings.datacenter();
        this.line =
                new HttpLine(
                        settings.tls() == null ? null : settings.tls().renewingContext(),
                        CONNECT_MAX);
    }

    void use(@Nullable String changedToken) {
        token = changedToken;
    }

    /// Reads once.
    Answer get(String path, Map<String, String> query, Deadline by) throws InterruptedException {
        return answered("GET", path, query, "", by);
    }

    /// Reads, again and again while nobody answers.
    Answer read(String path, Map<String, String> query, Deadline by) throws InterruptedException {
        return repeated(() -> get(path, query, share(by)), true, by);
    }

    /// Writes. Asked again only while it is certain that it had no effect.
    Answer put(String path, String body, Deadline by) throws InterruptedException {
        return repeated(() -> answered("PUT", path, Map.of(), body, by), false, by);
    }

    /// Does what may be done twice without harm, again and again while nobody answers.
    Answer insist(String path, Deadline by) throws InterruptedException {
        return repeated(() -> answered("PUT", path, Map.of(), "", share(by)), true, by);
    }

    /// What may be done twice is not waited for all the time: the connection may be of no use.
    private static Deadline share(Deadline by) {
        Duration half = by.remaining().dividedBy(2);
        return by.within(half.compareTo(SHARE_MIN) < 0 ? SHARE_MIN : half);
    }

    private interface Attempt {
        Answer made() throws InterruptedException;
    }

    private static Answer repeated(Attempt attempt, boolean harmless, Deadline by)
            throws InterruptedException {
        String problem = "";
        while (true) {
            Answer answer = attempt.made();
            boolean again =
                    switch (answer) {
                        case Answer.Silent(_, boolean sent) -> harmless || !sent;
                        case Answer.Answered answered ->
                                answered.isTooEarly()
                                        || (harmless
                                                && !answered.isOk()
                                                && answered.status() >= 500);
                    };
            if (!again || by.remaining().compareTo(PAUSE) <= 0) {
                return explained(answer, problem);
            }
            problem = problem(answer, problem);
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
        }
    }

    /// What was wrong says more than that in the end there was no time.
    private static Answer explained(Answer last, String problem) {
        return last instanceof Answer.Silent(_, boolean sent) && !problem.isEmpty()
                ? new Answer.Silent(problem(last, problem), sent)
                : last;
    }

    private static String problem(Answer answer, String before) {
        return switch (answer) {
            case Answer.Silent(String said, _) ->
                    said.equals(HttpLine.TOO_LATE) ? before : TlsFailures.prevailing(before, said);
            case Answer.Answered answered -> answered.problem();
        };
    }

    private Answer answered(
            String method, String path, Map<String, String> query, String body, Deadline by)
            throws InterruptedException {
        URI uri;
        try {
            uri = UrlHost.askable(uri(path, query), by.remaining());
        } catch (UnresolvedAddressException _) {
            return new Answer.Silent("Consul at " + address + ": not a known host", false);
        }
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.ofString(body));
        String proof = token;
        if (proof != null) {
            request.header("X-Consul-Token", proof);
        }
        return switch (line.send(request, by)) {
            case HttpLine.Reply.Answered answered ->
                    new Answer.Answered(
                            answered.response().statusCode(),
                            answered.response().body(),
                            answered.numericHeader("X-Consul-Index").orElse(0));
            case HttpLine.Reply.Silent(String problem, boolean sent) ->
                    new Answer.Silent(
                            problem.equals(HttpLine.TOO_LATE)
                                    ? problem
                                    : "Consul at " + address + ": " + problem,
                            sent);
        };
    }

    /// The datacenter is named in every request but those that are about the agent itself.
    private URI uri(String path, Map<String, String> query) {
        String parameters =
                query.entrySet().stream()
                        .map(e -> e.getKey() + (e.getValue().isEmpty() ? "" : "=" + e.getValue()))
                        .collect(Collectors.joining("&"));
        if (datacenter != null && !path.startsWith("/v1/agent/")) {
            parameters += (parameters.isEmpty() ? "" : "&") + "dc=" + escaped(datacenter);
        }
        return address.resolve(path + (parameters.isEmpty() ? "" : "?" + parameters));
    }

    /// As a part of a path or query.
    static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        line.close();
    }
}
