package io.tamada.dcs.internal;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reports a DCS server whose version is too old. A backend records the outcome of each read here,
/// and includes the result in its `problems()`. The servers are asked in the background, and
/// rarely. Thread-safe.
public final class ServerVersion {

    /// A DCS server is older than [the backend supports](../backends.md); the message has both
    /// versions. Requests may fail, or miss changes. Upgrade the DCS servers.
    public static final AlarmCode TOO_OLD = AlarmCode.warning("dcs_too_old", "DCS is too old");

    private static final Pattern NUMBER = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /// Asks the servers.
    public interface Query {
        /// Returns the versions of those that respond, such as `3.4.14`.
        List<String> versions(Deadline by) throws InterruptedException;
    }

    private final String product;
    private final String minimum;
    private final Query query;
    private int readsUntilQuery;
    private @Nullable Deadline pause;
    private volatile @Nullable String oldest;

    /// @param minimum the oldest supported version, such as `3.4`
    /// @param reads how many reads may succeed before the first query, so that a short-lived tool
    ///   sends none
    public ServerVersion(String product, String minimum, int reads, Query query) {
        this.product = product;
        this.minimum = minimum;
        this.readsUntilQuery = reads;
        this.query = query;
    }

    /// Records the outcome of a read. Servers may have been replaced after a failure. Never waits.
    public synchronized void record(boolean succeeded, TimeSource time) {
        readsUntilQuery = succeeded && problems().isEmpty() ? Math.max(0, readsUntilQuery - 1) : 0;
        if (readsUntilQuery == 0 && (pause == null || pause.hasPassed())) {
            readsUntilQuery = succeeded ? Integer.MAX_VALUE : 0;
            pause = Deadline.after(time, INTERVAL);
            PlatformThreads.start("dcs-version", () -> ask(Deadline.after(time, TIMEOUT)));
        }
    }

    private void ask(Deadline by) {
        try {
            oldest =
                    query.versions(by).stream()
                            .filter(version -> rank(version) > 0)
                            .min(Comparator.comparingInt(ServerVersion::rank))
                            .orElse(null);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Whether all servers that have responded are known to have this version, and none has failed
    /// since.
    public synchronized boolean isAtLeast(String version) {
        String known = oldest;
        return readsUntilQuery > 0 && known != null && rank(known) >= rank(version);
    }

    public List<Finding> problems() {
        String known = oldest;
        return known == null || rank(known) >= rank(minimum)
                ? List.of()
                : List.of(
                        TOO_OLD.finding(
                                "%s %s is too old: version %s or later is required"
                                        .formatted(product, known, minimum),
                                "upgrade the DCS servers"));
    }

    private static int rank(String version) {
        Matcher number = NUMBER.matcher(version);
        return number.lookingAt()
                ? 1000 * Integer.parseInt(number.group(1)) + Integer.parseInt(number.group(2))
                : 0;
    }
}
