package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Failover;
import io.tamada.ha.model.FailoverRequest.Schedule;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Sites;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Codec for the `failover` key, which holds a requested switchover or failover.
final class FailoverCodec {

    /// The legacy format `old:new`. Either side may be empty.
    private static final Pattern LEGACY =
            Pattern.compile("[^:{}\\[\\]\",\\s]*(:[^:{}\\[\\]\",\\s]*)?");

    private FailoverCodec() {}

    static Map<String, @Nullable Object> encode(@Nullable FailoverRequest request) {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        switch (request) {
            case null -> {}
            case Failover(MemberName candidate) -> out.put("member", candidate.value());
            case Switchover(MemberName leader, MemberName candidate, Schedule at, Duration gap) -> {
                out.put("leader", leader.value());
                if (request.site() != null) {
                    out.put("site", request.site());
                } else if (candidate != null) {
                    out.put("member", candidate.value());
                }
                if (at != null) {
                    out.put("scheduled_at", at.text());
                }
                if (gap != null) {
                    out.put("max_gap", gap.toSeconds());
                }
            }
        }
        return out;
    }

    static @Nullable FailoverRequest decode(String text, List<String> problems) {
        if (text.isBlank()) {
            return null;
        }
        Object tree;
        try {
            tree = Json.parse(text);
        } catch (JsonException e) {
            if (LEGACY.matcher(text.strip()).matches()) {
                String[] names = text.strip().split(":", -1);
                return request(
                        ClusterCodec.name(names[0]),
                        names.length > 1 ? ClusterCodec.name(names[1]) : null,
                        null);
            }
            problems.add("failover: " + Errors.text(e));
            return null;
        }
        if (!(tree instanceof Map<?, ?> map)) {
            problems.add("failover: " + Json.kind(tree) + " instead of an object");
            return null;
        }
        return decode(new Fields("failover", map, problems));
    }

    private static @Nullable FailoverRequest decode(Fields in) {
        MemberName leader = ClusterCodec.name(in.text("leader"));
        MemberName candidate = ClusterCodec.name(in.text("member"));
        String site = in.strippedText("site");
        if (candidate == null && leader != null && site != null) {
            candidate = Sites.anyIn(site);
        }
        String at = in.text("scheduled_at");
        Schedule schedule =
                at == null || at.isBlank()
                        ? null
                        : new Schedule(at, Timestamps.parse(at).orElse(null));
        if (schedule != null && schedule.instant() == null) {
            in.problem(
                    "scheduled_at is not a valid timestamp"
                            + (Timestamps.lacksZone(schedule.text())
                                    ? ": the time zone is missing"
                                    : ""));
        }
        if (leader == null && schedule != null) {
            // Running it immediately would be unexpected and cannot be undone.
            in.problem(
                    "scheduled_at is valid only for a switchover, which must name the leader; ignoring the request");
            return null;
        }
        Long gap = in.number("max_gap");
        if (in.raw("max_gap") != null && (gap == null || gap < 1 || leader == null)) {
            // Without the limit, the outage could be longer than clients tolerate.
            in.problem(
                    "max_gap is valid only for a switchover and must be a positive whole number of seconds; ignoring the request");
            return null;
        }
        return leader != null && gap != null
                ? new Switchover(leader, candidate, schedule, Duration.ofSeconds(gap))
                : request(leader, candidate, schedule);
    }

    private static @Nullable FailoverRequest request(
            @Nullable MemberName leader, @Nullable MemberName candidate, @Nullable Schedule at) {
        if (leader != null) {
            return new Switchover(leader, candidate, at);
        }
        return candidate == null ? null : new Failover(candidate);
    }
}
