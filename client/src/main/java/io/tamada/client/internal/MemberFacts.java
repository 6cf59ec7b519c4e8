package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.health.MemberReport;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The status that a member reports over its REST API, together with its member key.
///
/// @param report its status, or why there is none
/// @param ahead how far the member's clock is ahead of the local one; null if unknown
public record MemberFacts(MemberStatus member, MemberReport report, @Nullable Duration ahead) {

    /// A slower response is too imprecise for measuring the clock offset.
    private static final Duration CLOCK_PROBE_MAX = Duration.ofSeconds(1);

    /// Queries all members concurrently; the results are in the same order.
    public static List<MemberFacts> of(List<MemberStatus> members, MemberApi api, TimeSource time) {
        return concurrently(members, member -> of(member, api, time));
    }

    public static <M, T> List<T> concurrently(List<M> members, Function<M, T> request) {
        try (ExecutorService all = PlatformThreads.pool("member-call")) {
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
            throw e.getCause() instanceof ClientException failure
                    ? failure
                    : new IllegalStateException(e);
        }
    }

    private static MemberFacts of(MemberStatus member, MemberApi api, TimeSource time) {
        MemberReport report = api.get(member, "patroni").report();
        return new MemberFacts(member, report, report.isTamada() ? ahead(member, api, time) : null);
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
            return reply instanceof RestReply.Answered(int status, String body, _) && status == 200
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
        return report.problem() == null;
    }

    /// The software and its version, as in `Tamada 0.1.0`.
    public String agent() {
        String version =
                Objects.toString(report.agentVersion(), Objects.toString(member.version(), ""));
        return ((report.isTamada() ? "Tamada " : "Patroni ") + version).strip();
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
}
