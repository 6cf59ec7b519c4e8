package io.tamada.dcs.internal;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and formats timestamps as Patroni and its users write them.
public final class Timestamps {

    private static final String TIME =
            "(?<hour>\\d{1,2})(?::?(?<minute>\\d{2})(?::?(?<second>\\d{2})(?:[.,](?<fraction>\\d{1,9})\\d*)?)?)?"
                    + "\\s*(?<half>[aApP]\\.?[mM]\\.?)?";
    private static final String ZONE =
            "\\s*(?<zone>[zZ]|UTC|GMT|utc|gmt|(?:UTC|GMT)?\\s*[-+]\\d{1,2}(?::?\\d{2})?)?";

    /// `2026-11-23T18:03:47.198008+00:00` and its variants: compact, with a space, with slashes,
    /// without a time.
    private static final Pattern YEAR_FIRST =
            Pattern.compile(
                    "(?<year>\\d{4})(?:[-/.]|(?=\\d{4}))(?<month>\\d{1,2})(?:[-/.]|(?<=\\d{6}))(?<day>\\d{1,2})"
                            + "(?:(?:\\s*[Tt,]\\s*|\\s+)"
                            + TIME
                            + ")?"
                            + ZONE);

    /// `23 Nov 2026 18:03 +0000`, also with a weekday before it.
    private static final Pattern DAY_FIRST =
            Pattern.compile(
                    "(?:\\p{Alpha}+,?\\s+)?(?<day>\\d{1,2})[- ](?<month>\\p{Alpha}{3,9})\\.?[- ,]\\s*(?<year>\\d{4}),?\\s+"
                            + TIME
                            + ZONE);

    /// `Nov 23, 2026 6:03 PM UTC`.
    private static final Pattern MONTH_FIRST =
            Pattern.compile(
                    "(?:\\p{Alpha}+,?\\s+)?(?<month>\\p{Alpha}{3,9})\\.?\\s+(?<day>\\d{1,2}),?\\s+(?<year>\\d{4}),?\\s+"
                            + TIME
                            + ZONE);

    private static final Map<String, Integer> MONTHS =
            Map.ofEntries(
                    Map.entry("jan", 1),
                    Map.entry("feb", 2),
                    Map.entry("mar", 3),
                    Map.entry("apr", 4),
                    Map.entry("may", 5),
                    Map.entry("jun", 6),
                    Map.entry("jul", 7),
                    Map.entry("aug", 8),
                    Map.entry("sep", 9),
                    Map.entry("oct", 10),
                    Map.entry("nov", 11),
                    Map.entry("dec", 12));

    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssxxx", Locale.ROOT);
    private static final DateTimeFormatter MICROS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSxxx", Locale.ROOT);

    private Timestamps() {}

    /// Parses a timestamp in one of the common formats. Returns empty if the text is invalid or has
    /// no time zone, because a guessed zone could be wrong by hours.
    public static Optional<Instant> parse(String text) {
        return parseWithOffset(text).map(OffsetDateTime::toInstant);
    }

    /// Like [#parse], but keeps the offset given in the text.
    public static Optional<OffsetDateTime> parseWithOffset(String text) {
        return match(text).flatMap(m -> m.group("zone") == null ? Optional.empty() : dateTime(m));
    }

    /// True if the text is a valid timestamp except for a missing time zone.
    public static boolean lacksZone(String text) {
        return match(text)
                .filter(m -> m.group("zone") == null)
                .flatMap(Timestamps::dateTime)
                .isPresent();
    }

    /// ISO 8601 in UTC as Python prints it: `2026-11-23T18:03:47.198008+00:00`, without a fraction
    /// that is zero.
    public static String iso(Instant timestamp) {
        return iso(timestamp.atOffset(ZoneOffset.UTC));
    }

    /// Like [#iso(Instant)], with the given offset: `2050-01-01T12:00:00+02:00`.
    public static String iso(OffsetDateTime timestamp) {
        return (timestamp.getNano() / 1000 == 0 ? SECONDS : MICROS).format(timestamp);
    }

    /// The form of `postmaster_start_time`: `2026-11-23 18:01:43.384040+00:00`, without a fraction
    /// that is zero.
    public static String sql(Instant timestamp) {
        return iso(timestamp).replace('T', ' ');
    }

    private static Optional<Matcher> match(String text) {
        String trimmed = text.strip();
        if (trimmed.length() > 100) {
            return Optional.empty();
        }
        for (Pattern pattern : new Pattern[] {YEAR_FIRST, DAY_FIRST, MONTH_FIRST}) {
            Matcher m = pattern.matcher(trimmed);
            if (m.matches()) {
                return Optional.of(m);
            }
        }
        return Optional.empty();
    }

    private static Optional<OffsetDateTime> dateTime(Matcher m) {
        String zone = Objects.requireNonNullElse(m.group("zone"), "Z");
        Integer month = month(m.group("month"));
        if (month == null) {
            return Optional.empty();
        }
        try {
            LocalDate date = LocalDate.of(number(m.group("year")), month, number(m.group("day")));
            return Optional.of(OffsetDateTime.of(date, time(m), offset(zone)));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static LocalTime time(Matcher m) {
        int hour = number(m.group("hour"));
        String half = m.group("half");
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("hour " + hour + " is not valid with AM or PM");
            }
            hour = hour % 12 + (half.toLowerCase(Locale.ROOT).startsWith("p") ? 12 : 0);
        }
        int second = number(m.group("second"));
        String fraction = m.group("fraction");
        int nano = fraction == null ? 0 : number((fraction + "00000000").substring(0, 9));
        return LocalTime.of(hour, number(m.group("minute")), second, nano);
    }

    private static ZoneOffset offset(String zone) {
        String digits = zone.replaceAll("[a-zA-Z:\\s]", "");
        if (digits.isEmpty()) {
            return ZoneOffset.UTC;
        }
        int sign = digits.startsWith("-") ? -1 : 1;
        int hoursEnd = digits.length() > 3 ? digits.length() - 2 : digits.length();
        int hours = number(digits.substring(1, hoursEnd));
        int minutes = digits.length() > 3 ? number(digits.substring(hoursEnd)) : 0;
        return ZoneOffset.ofHoursMinutes(sign * hours, sign * minutes);
    }

    private static @Nullable Integer month(String text) {
        return Character.isDigit(text.charAt(0))
                ? Integer.valueOf(number(text))
                : MONTHS.get(text.substring(0, 3).toLowerCase(Locale.ROOT));
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }
}
