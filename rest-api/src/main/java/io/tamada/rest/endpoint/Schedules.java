package io.tamada.rest.endpoint;

import io.tamada.dcs.internal.Timestamps;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/// Parses the time of a scheduled action. It must have a time zone and be in the future. Has no
/// side effects.
final class Schedules {

    private Schedules() {}

    sealed interface Result {
        record At(OffsetDateTime timestamp) implements Result {}

        record Refused(int status, String text) implements Result {}
    }

    /// @param action for the message: `restart` or `switchover`
    static Result parse(String action, @Nullable Object written, Instant now) {
        String text = written instanceof String given ? given : "";
        if (Timestamps.lacksZone(text)) {
            return new Result.Refused(
                    400, "Timezone information is mandatory for the scheduled " + action);
        }
        OffsetDateTime timestamp = Timestamps.parseWithOffset(text).orElse(null);
        if (timestamp == null) {
            return new Result.Refused(
                    422,
                    "Unable to parse scheduled timestamp. It should be in an unambiguous format, e.g. ISO 8601");
        }
        return timestamp.toInstant().isAfter(now)
                ? new Result.At(timestamp)
                : new Result.Refused(422, "Cannot schedule " + action + " in the past");
    }
}
