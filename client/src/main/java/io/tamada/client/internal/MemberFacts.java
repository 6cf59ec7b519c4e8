package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.Timestamps;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The status that a member reports over its REST API, together with its member key.
///
/// @param document the status; empty if the member did not respond
/// @param problem why there is no status; null if there is one
/// @param ahead how far the member's clock is ahead of the local one; null if unknown
public record MemberFacts(
        MemberStatus member,
        Map<String, @Nullable Object> document,
        @Nullable String problem,
        @Nullable Duration ahead) {

    /// A slower response is too imprecise for measuring the clock offset.
    private static final Duration CLOCK_PROBE_MAX = Duration.ofSeconds(1);

    /// Queries all members concurrently; the results are in the same order.
    public static List<MemberFacts> of(List<MemberStatus> members, MemberApi api, TimeSource time) {
        return concurrently(members, member -> of(member, api, time));
    }

    public static <T> List<T> concurrently(
            List<MemberStatus> members, Function<MemberStatus, T> request) {
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<T>> asked =
                    members.stream().map(m -> all.submit(() -> request.apply(m))).toList();
            List<T> answers = new ArrayList<>();
            for (Future<T> each : asked) {
                answers.add(each.get());
            }
            return answers;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException.Interrupted();
        } catch (ExecutionException | CancellationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static MemberFacts of(MemberStatus member, MemberApi api, TimeSource time) {
        RestReply reply = api.get(member, "patroni");
        if (!(reply instanceof RestReply.Answered(_, String body))) {
            return new MemberFacts(member, Map.of(), reply.details(), null);
        }
        try {
            Map<String, @Nullable Object> document = Json.parseObject(body);
            boolean reportsTime = document.get("tamada") instanceof Map<?, ?>;
            return new MemberFacts(
                    member, document, null, reportsTime ? ahead(member, api, time) : null);
        } catch (JsonException e) {
            return new MemberFacts(member, Map.of(), "invalid status response: " + body, null);
        }
    }

    /// The offset of the member's clock from the midpoint of the request; null if it is unknown or
    /// the response was too slow.
    private static @Nullable Duration ahead(MemberStatus member, MemberApi api, TimeSource time) {
        long sent = time.nanos();
        RestReply reply = api.get(member, "live");
        long took = time.nanos() - sent;
        if (took > CLOCK_PROBE_MAX.toNanos()) {
            return null;
        }
        Instant middle = time.wall().minusNanos(took / 2);
        try {
            return reply instanceof RestReply.Answered(int status, String body) && status == 200
                    ? Timestamps.parse(Objects.toString(Json.parseObject(body).get("at"), ""))
                            .map(at -> Duration.between(middle, at))
                            .orElse(null)
                    : null;
        } catch (JsonException e) {
            return null;
        }
    }

    public String name() {
        return member.name().value();
    }

    public boolean answered() {
        return problem == null;
    }

    /// Whether the member runs Tamada, which has additional endpoints.
    public boolean isTamada() {
        return document.get("tamada") instanceof Map<?, ?>;
    }

    /// The software and its version, as in `Tamada 0.1.0`.
    public String agent() {
        if (isTamada()) {
            return ("Tamada " + Objects.toString(own("version"), "")).strip();
        }
        Object version =
                document.get("patroni") instanceof Map<?, ?> m
                        ? m.get("version")
                        : member.version();
        return ("Patroni " + Objects.toString(version, "")).strip();
    }

    /// The `server_version_num`; 0 if PostgreSQL is not running.
    long postgres() {
        return document.get("server_version") instanceof Number n ? n.longValue() : 0;
    }

    /// `17.2` for 170002, `9.6.24` for 90624.
    public static String dotted(long number) {
        return number >= 100_000
                ? number / 10_000 + "." + number % 10_000
                : number / 10_000 + "." + number / 100 % 100 + "." + number % 100;
    }

    /// The reverse of [#dotted].
    static long versionNumber(String dotted) {
        long[] parts = Arrays.stream(dotted.split("\\.", -1)).mapToLong(Long::parseLong).toArray();
        return parts[0] * 10_000 + (parts.length == 2 ? parts[1] : parts[1] * 100 + parts[2]);
    }

    /// Whether the member is the leader and has neither a lease guard nor a watchdog.
    boolean isUnfenced() {
        return own("unfenced") != null;
    }

    /// The running long task; null for none.
    @Nullable String task() {
        return own("task");
    }

    /// The running long task with its progress; null for none.
    public @Nullable String work() {
        if (task() == null
                && ConfigDocument.of(document).at("tamada", MemberReport.OBSERVED, "upgrade_check")
                        instanceof String step) {
            return step;
        }

        String detail = own("task_detail");
        return task() == null || detail == null ? task() : task() + ", " + detail;
    }

    /// The member's current alarms.
    public List<Alarm> alarms() {
        return report().alarms();
    }

    /// The alarms as one text; null for none.
    public @Nullable String alarm() {
        return own("alarm");
    }

    boolean flag(String key) {
        return Boolean.TRUE.equals(document.get(key));
    }

    MemberReport report() {
        return new MemberReport(document, problem);
    }

    /// The reported PostgreSQL state; empty if there is none.
    public String state() {
        return Objects.toString(document.get("state"), "");
    }

    /// The current WAL position of a primary, or the received position of a standby.
    public Lsn position() {
        Object at =
                document.get("xlog") instanceof Map<?, ?> xlog
                        ? xlog.get(xlog.containsKey("location") ? "location" : "received_location")
                        : null;
        return at instanceof Number n ? Lsn.of(n.longValue()) : Lsn.ZERO;
    }

    /// The replay position of a standby.
    public Lsn replayed() {
        return document.get("xlog") instanceof Map<?, ?> xlog
                        && xlog.get("replayed_location") instanceof Number n
                ? Lsn.of(n.longValue())
                : Lsn.ZERO;
    }

    private @Nullable String own(String key) {
        Object value = document.get("tamada") instanceof Map<?, ?> m ? m.get(key) : null;
        return value == null ? null : value.toString();
    }
}
