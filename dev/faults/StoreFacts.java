package demo;

import io.tamada.dcs.JsonException;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The DCS data that must survive the loss of all agents, as one member reports it.
///
/// @param config the dynamic configuration
/// @param history one entry per timeline switch, oldest first, with the old timeline and its end
///   LSN
record StoreFacts(Map<?, ?> config, List<String> history) {

    private static final String CHANGED = "maximum_lag_on_failover";
    private static final Pattern TITLE = Pattern.compile("Cluster: \\S+ \\(([^)]*)\\)");

    /// @throws IOException if the member does not return valid responses
    static StoreFacts toldBy(Member member) throws IOException {
        List<String> history = new ArrayList<>();
        try {
            for (Object line : (List<?>) member.rest().json("/history").value()) {
                List<?> parts = (List<?>) line;
                history.add(parts.get(0) + "@" + parts.get(1));
            }
            return new StoreFacts((Map<?, ?>) member.rest().json("/config").value(), history);
        } catch (JsonException e) {
            throw new IOException(member.name() + " returned invalid JSON", e);
        }
    }

    /// Returns the system identifier from the DCS, not from PostgreSQL.
    static String systemId(Cluster cluster) throws IOException, InterruptedException {
        Matcher title = TITLE.matcher(cluster.ctl("list"));
        return title.find() ? title.group(1) : "none";
    }

    /// Changes the dynamic configuration, so that the DCS has new data to preserve.
    static void change(Member member, long lagMax) throws IOException {
        member.rest().configure(Map.of(CHANGED, lagMax));
    }

    /// Returns `maximum_lag_on_failover`, the setting that each round changes; 0 if it is unset.
    long lagMax() {
        return config.get(CHANGED) instanceof Number number ? number.longValue() : 0;
    }

    /// Describes the data that was lost or changed since the earlier report; empty if none was.
    Optional<String> lostSince(StoreFacts earlier) {
        if (!config.equals(earlier.config)) {
            return Optional.of("the configuration changed from " + earlier.config + " to " + config);
        }
        if (history.size() < earlier.history.size()
                || !history.subList(0, earlier.history.size()).equals(earlier.history)) {
            return Optional.of("the history changed from " + earlier.history + " to " + history);
        }
        return Optional.empty();
    }
}
