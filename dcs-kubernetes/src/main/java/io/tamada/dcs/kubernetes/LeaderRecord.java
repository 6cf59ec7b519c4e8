package io.tamada.dcs.kubernetes;

import io.tamada.dcs.internal.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The leader lease as stored in the leader object's annotations. Its timestamps are informational;
/// [LeaderClock] determines expiry.
///
/// @param leader the member name
/// @param acquireTime unchanged by renewals, so it identifies the lease
/// @param renewTime changes with every renewal
/// @param ttl in whole seconds, as text
/// @param transitions the number of leader changes, as text
record LeaderRecord(
        String leader, String acquireTime, String renewTime, String ttl, String transitions) {

    static final String LEADER = "leader";
    private static final String ACQUIRED = "acquireTime";
    private static final String RENEWED = "renewTime";
    private static final String TTL = "ttl";
    private static final String TRANSITIONS = "transitions";

    /// Returns null if there is no leader.
    static @Nullable LeaderRecord of(@Nullable KubeObject object) {
        String leader = object == null ? null : object.annotations().get(LEADER);
        if (object == null || leader == null || leader.isBlank()) {
            return null;
        }
        Map<String, String> all = object.annotations();
        return new LeaderRecord(
                leader,
                all.getOrDefault(ACQUIRED, ""),
                all.getOrDefault(RENEWED, ""),
                all.getOrDefault(TTL, ""),
                all.getOrDefault(TRANSITIONS, "0"));
    }

    /// Creates a new lease.
    ///
    /// @param before the current object, with or without a leader
    static LeaderRecord taken(
            String leader, Duration ttl, Instant now, @Nullable KubeObject before) {
        LeaderRecord old = of(before);
        String count = before == null ? null : before.annotations().get(TRANSITIONS);
        long transitions = count != null && count.matches("\\d{1,9}") ? Long.parseLong(count) : 0;
        boolean another = old == null || !old.leader().equals(leader);
        String timestamp = Timestamps.iso(now);
        return new LeaderRecord(
                leader,
                timestamp,
                timestamp,
                seconds(ttl),
                Long.toString(count != null && another ? transitions + 1 : transitions));
    }

    /// Returns this lease renewed.
    LeaderRecord renewed(Duration wanted, Instant now) {
        String timestamp = Timestamps.iso(now);
        // Other members measure the TTL from an observed change, so the value must differ.
        String changed =
                timestamp.equals(renewTime) ? Timestamps.iso(now.plusMillis(1)) : timestamp;
        return new LeaderRecord(leader, acquireTime, changed, seconds(wanted), transitions);
    }

    /// Rounds the TTL up to whole seconds.
    static Duration granted(Duration wanted) {
        return Duration.ofSeconds(wanted.plusNanos(999_999_999).toSeconds());
    }

    private static String seconds(Duration ttl) {
        return Long.toString(granted(ttl).toSeconds());
    }

    /// Returns the TTL.
    ///
    /// @param fallback the value to use if the record has none
    Duration lifetime(Duration fallback) {
        return ttl.matches("[1-9]\\d{0,8}") ? Duration.ofSeconds(Long.parseLong(ttl)) : fallback;
    }

    Map<String, @Nullable String> annotations() {
        Map<String, @Nullable String> all = new LinkedHashMap<>();
        all.put(LEADER, leader);
        all.put(ACQUIRED, acquireTime);
        all.put(RENEWED, renewTime);
        all.put(TTL, ttl);
        all.put(TRANSITIONS, transitions);
        return all;
    }
}
