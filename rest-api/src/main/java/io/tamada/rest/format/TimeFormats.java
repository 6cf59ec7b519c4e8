package io.tamada.rest.format;

import io.tamada.dcs.internal.Timestamps;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// The timestamp formats that only REST responses use.
final class TimeFormats {

    private static final DateTimeFormatter SPACED =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSxxx", Locale.ROOT);

    private TimeFormats() {}

    /// `2026-11-23 18:01:43.384040+00:00`.
    static String spaced(Instant at) {
        return SPACED.format(at.atOffset(ZoneOffset.UTC));
    }

    /// The timestamp in ISO 8601, or the text itself if it cannot be parsed.
    static String isoOrAsWritten(String written) {
        return Timestamps.parseWithOffset(written).map(Timestamps::iso).orElse(written);
    }

    /// Seconds since 1970 with six fractional digits.
    static String epoch(Instant at) {
        return String.format(Locale.ROOT, "%d.%06d", at.getEpochSecond(), at.getNano() / 1000);
    }
}
