package io.tamada.configuration.launch;

import java.security.Security;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// The JVM's DNS cache. By default it keeps an address for 30 s and a failed lookup for 10 s, so a
/// DCS that restarts at another address stays unreachable for longer than a lease.
public final class DnsCache {

    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String FAILED = "networkaddress.cache.negative.ttl";

    // The JVM reads these system properties only if the security properties above are not set.
    private static final String FOUND_OPTION = "sun.net.inetaddr.ttl";
    private static final String FAILED_OPTION = "sun.net.inetaddr.negative.ttl";

    private static final int FOUND_DEFAULT_SECONDS = 30;

    private DnsCache() {}

    /// Makes the JVM cache every result for one second, unless a system property sets another time.
    /// It is for programs that own their JVM, and has no effect after the first lookup.
    public static void shorten() {
        Security.setProperty(FOUND, System.getProperty(FOUND_OPTION, "1"));
        Security.setProperty(FAILED, System.getProperty(FAILED_OPTION, "1"));
    }

    /// Returns how long an address or a failed lookup is kept, whichever is longer.
    public static Duration duration() {
        int found = seconds(FOUND, FOUND_OPTION, FOUND_DEFAULT_SECONDS);
        int failed = seconds(FAILED, FAILED_OPTION, 0);
        return found < 0 || failed < 0
                ? ChronoUnit.FOREVER.getDuration()
                : Duration.ofSeconds(Math.max(found, failed));
    }

    private static int seconds(String property, String option, int fallback) {
        return number(Security.getProperty(property), Integer.getInteger(option, fallback));
    }

    private static int number(@Nullable String text, int fallback) {
        try {
            return text == null ? fallback : Integer.parseInt(text);
        } catch (NumberFormatException _) {
            return fallback;
        }
    }
}
