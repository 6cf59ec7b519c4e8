package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.Timestamps;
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
import org.jspecify.annotations.Nullable;

/// What a member says of itself when it is asked, beside what it published.
///
/// @param document its status; empty when it did not answer
/// @param problem why there is none; null when there is one
/// @param ahead how far its clock is ahead of this machine's; null when it can't tell
public record MemberFacts(
        MemberStatus member,
        Map<String, @Nullable Object> document,
        @Nullable String problem,
        @Nullable Duration ahead) {

    /// An answer that took longer leaves too much room for where the clock stood.
    private static final Duration TELLING = Duration.ofSeconds(1);

    /// Asks all at once; the answers come in the same order.
    public static List<MemberFacts> of(List<MemberStatus> members, MemberApi api, TimeSource time) {
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<MemberFacts>> asked =
                    members.stream().map(m -> all.submit(() -> of(m, api, time))).toList();
            List<MemberFacts> answers = new ArrayList<>();
            for (Future<MemberFacts> each : asked) {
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
            boolean tellsTime = document.get("tamada") instanceof Map<?, ?>;
            return new MemberFacts(
                    member, document, null, tellsTime ? ahead(member, api, time) : null);
        } catch (JsonException e) {
            return new MemberFacts(member, Map.of(), "its answer is no status: " + body, null);
        }
    }

    /// The member's clock against the middle of the request; null also after an answer that was too
    /// slow to tell by.
    private static @Nullable Duration ahead(MemberStatus member, MemberApi api, TimeSource time) {
        long sent = time.nanos();
        RestReply reply = api.get(member, "live");
        long took = time.nanos() - sent;
        if (took > TELLING.toNanos()) {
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

    /// Whether the agent is ours, which understands more.
    public boolean isTamada() {
        return document.get("tamada") instanceof Map<?, ?>;
    }

    /// The software and its version, as in `Tamada 0.1.0`.
    public String agent() {
        return isTamada()
                ? "Tamada " + own("version")
                : "Patroni "
                        + (document.get("patroni") instanceof Map<?, ?> m
                                ? m.get("version")
                                : member.version());
    }

    /// As `server_version_num`; 0 when the server doesn't run.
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

    /// Whether it leads with neither a lease guard nor a watchdog.
    boolean isUnfenced() {
        return own("unfenced") != null;
    }

    /// What long work it is at; null for none.
    @Nullable String task() {
        return own("task");
    }

    /// The same with how far it is; null for none.
    public @Nullable String work() {
        String detail = own("task_detail");
        return task() == null || detail == null ? task() : task() + ", " + detail;
    }

    /// What it can't mend by itself; null when there is nothing.
    public @Nullable String alarm() {
        return own("alarm");
    }

    boolean flag(String key) {
        return Boolean.TRUE.equals(document.get(key));
    }

    /// Whether it streams WAL to this member. Members that don't publish that they stream, as those
    /// of Patroni before 3.1, are known to by whom they stream from.
    boolean sendsTo(MemberStatus other) {
        return document.get("replication") instanceof List<?> senders
                && senders.stream()
                        .anyMatch(s ->
                                s instanceof Map<?, ?> sender
                                        && "streaming".equals(sender.get("state"))
                                        && other.name()
                                                .value()
                                                .equals(sender.get("application_name")));
    }

    /// What it says of its PostgreSQL; empty when it says nothing.
    public String state() {
        return Objects.toString(document.get("state"), "");
    }

    /// How far its WAL reaches: a primary's end, or what a standby has received.
    public Lsn position() {
        Object at =
                document.get("xlog") instanceof Map<?, ?> xlog
                        ? xlog.get(xlog.containsKey("location") ? "location" : "received_location")
                        : null;
        return at instanceof Number n ? Lsn.of(n.longValue()) : Lsn.ZERO;
    }

    /// How much of the WAL a standby has applied.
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
