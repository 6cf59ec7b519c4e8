package io.tamada.ctl.output;

import io.tamada.client.UserInput;
import io.tamada.ctl.CtlError;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and formats timestamps and durations.
public final class TimeText {

    private static final Pattern DURATION_PATTERN = Pattern.compile("(\\d{1,9})\\s*(s|min|m|h|d)?");

    private TimeText() {}

    /// `2026-11-23 18:03:47`, in the operator's zone.
    public static String seconds(Instant timestamp, ZoneId zone) {
        return format("uuuu-MM-dd HH:mm:ss", timestamp.atZone(zone));
    }

    /// `2026-11-23 18:03:47.19800`, in the operator's zone.
    public static String precise(Instant timestamp, ZoneId zone) {
        return format("uuuu-MM-dd HH:mm:ss.SSSSS", timestamp.atZone(zone));
    }

    /// `2050-01-01T12:00:00+02:00`, in the operator's zone.
    static String iso(Instant timestamp, ZoneId zone) {
        return iso(timestamp.atZone(zone).toOffsetDateTime());
    }

    /// The same with the timestamp's own offset.
    public static String iso(OffsetDateTime timestamp) {
        String fraction = timestamp.getNano() / 1000 == 0 ? "" : ".SSSSSS";
        return format("uuuu-MM-dd'T'HH:mm:ss" + fraction + "xxx", timestamp);
    }

    /// The time one hour from now, as an example for a prompt.
    public static String example(Instant now, ZoneId zone) {
        return format("uuuu-MM-dd'T'HH:mm", now.plus(Duration.ofHours(1)).atZone(zone));
    }

    private static String format(String pattern, TemporalAccessor timestamp) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).format(timestamp);
    }

    /// Parses a scheduled time. A time without a zone is in the user's zone.
    ///
    /// @return null for an empty text or `now`
    public static @Nullable OffsetDateTime parseSchedule(String text, ZoneId zone) {
        return text.isBlank() || text.strip().equalsIgnoreCase("now")
                ? null
                : UserInput.scheduledTime(text, zone);
    }

    /// Parses a duration such as `90`, `30min`, `1h` or `2d`; the default unit is seconds.
    public static Duration parseDuration(String text) {
        Matcher m = DURATION_PATTERN.matcher(text.strip());
        if (!m.matches()) {
            throw new CtlError(
                    "Invalid duration '%s'; use for example 90s, 30min, 1h or 2d".formatted(text));
        }
        long number = Long.parseLong(m.group(1));
        return switch (m.group(2)) {
            case "min", "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            case null, default -> Duration.ofSeconds(number);
        };
    }
}
