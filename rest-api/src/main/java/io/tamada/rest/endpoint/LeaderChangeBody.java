package io.tamada.rest.endpoint;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.Values;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The parsed body of `POST /switchover` or `POST /failover`.
sealed interface LeaderChangeBody {

    /// @param request a failover that names the leader is a switchover
    record Valid(FailoverRequest request) implements LeaderChangeBody {}

    record Invalid(int status, String text) implements LeaderChangeBody {}

    /// The scheduled time is invalid. This case is separate because Patroni reports a pause before
    /// it reads the time.
    record InvalidTime(int status, String text) implements LeaderChangeBody {}

    /// @param failover whether the path is `/failover`
    /// @param now wall time
    static LeaderChangeBody parse(
            boolean failover, Map<String, @Nullable Object> body, Instant now) {
        for (String key : List.of("leader", "candidate", "member")) {
            Object value = body.get(key);
            if (value != null
                    && (!(value instanceof String name) || name.equals(MemberName.RESERVED))) {
                return new Invalid(400, key + ": must be the name of a member");
            }
        }
        MemberName leader = RequestBodies.member(body, "leader");
        MemberName named = RequestBodies.member(body, "candidate");
        MemberName candidate = named != null ? named : RequestBodies.member(body, "member");
        if (failover && candidate == null) {
            return new Invalid(400, "Failover could be performed only to a specific candidate");
        }
        if (!failover && leader == null) {
            return new Invalid(400, "Switchover could be performed only from a specific leader");
        }
        if (candidate == null && body.get("site") != null) {
            if (!(body.get("site") instanceof String site) || site.isBlank()) {
                return new Invalid(400, "site: must be the name of a site");
            }
            candidate = Sites.anyIn(site);
        }
        FailoverRequest.Schedule schedule = null;
        Object scheduled = body.get("scheduled_at");
        if (scheduled != null && !scheduled.equals("")) {
            if (failover) {
                return new Invalid(400, "Failover can't be scheduled");
            }
            switch (Schedules.parse("switchover", scheduled, now)) {
                case Schedules.Result.At(var at) ->
                        schedule = new FailoverRequest.Schedule(Timestamps.iso(at), at.toInstant());
                case Schedules.Result.Refused(int status, String text) -> {
                    return new InvalidTime(status, text);
                }
            }
        }
        Duration maxGap = null;
        if (body.get("max_gap") != null) {
            maxGap = Duration.ofSeconds(Values.seconds(body.get("max_gap")).orElse(0));
            if (leader == null || !maxGap.isPositive()) {
                return new Invalid(
                        400,
                        "max_gap: must be an integer number of seconds, at least 1, and applies only to a switchover");
            }
        }
        return new Valid(
                leader == null
                        ? new FailoverRequest.Failover(Objects.requireNonNull(candidate))
                        : new FailoverRequest.Switchover(leader, candidate, schedule, maxGap));
    }
}
