package io.tamada.rest.endpoint;

import io.tamada.dcs.Timestamps;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/// When an operator wants something to happen: with a zone, and in the future. Pure.
final class Schedules {

    private Schedules() {}

    sealed interface Result {
        record At(OffsetDateTime moment) implements Result {}

        record Refused(int status, String text) implements Result {}
    }

    /// @param action for the message: `restart` or `switchover`
    static Result parse(String action, @Nullable Object written, Instant now) {
        String text = written instanceof String given ? given : "";
        if (Timestamps.lacksZone(text)) {
            return new Result.Refused(
                    400, "Timezone information is mandatory for the scheduled " + action);
        }
        OffsetDateTime moment = Timestamps.parseWithOffset(text).orElse(null);
        if (moment == null) {
            return new Result.Refused(
                    422,
                    "Unable to parse scheduled timestamp. It should be in an unambiguous format, e.g. ISO 8601");
        }
        return moment.toInstant().isAfter(now)
                ? new Result.At(moment)
                : new Result.Refused(422, "Cannot schedule " + action + " in the past");
    }
}
