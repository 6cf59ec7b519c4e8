package io.tamada.citus;

import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.MemberName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An event that a group's leader sends to the coordinator's primary, in Patroni's format.
///
/// @param leader the sender
/// @param timeout how long queries may wait for the announced change
/// @param cooldown how long running transactions may continue before they are terminated
record GroupEvent(Kind kind, int group, MemberName leader, Duration timeout, Duration cooldown) {

    enum Kind {
        /// The primary is about to stop.
        BEFORE_DEMOTE,
        /// A standby is about to be promoted.
        BEFORE_PROMOTE,
        /// The leader accepts writes.
        AFTER_PROMOTE;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static GroupEvent of(Kind kind, int group, MemberName leader, HaTimings timings) {
        return new GroupEvent(kind, group, leader, timings.ttl(), timings.retryTimeout());
    }

    Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("type", kind.text());
        document.put("group", (long) group);
        document.put("leader", leader.value());
        document.put("timeout", timeout.toSeconds());
        document.put("cooldown", cooldown.toSeconds());
        return document;
    }

    /// Returns null if the document is not a valid event.
    static @Nullable GroupEvent of(Map<String, @Nullable Object> document) {
        for (Kind kind : Kind.values()) {
            if (kind.text().equals(document.get("type"))
                    && document.get("group") instanceof Long group
                    && group >= 0
                    && group <= Integer.MAX_VALUE
                    && document.get("leader") instanceof String leader
                    && !leader.isBlank()
                    && !leader.equals(MemberName.RESERVED)) {
                return new GroupEvent(
                        kind,
                        group.intValue(),
                        MemberName.of(leader),
                        seconds(document.get("timeout"), HaTimings.DEFAULT.ttl()),
                        seconds(document.get("cooldown"), HaTimings.DEFAULT.retryTimeout()));
            }
        }
        return null;
    }

    private static Duration seconds(@Nullable Object value, Duration otherwise) {
        return value instanceof Number number && number.doubleValue() >= 0
                ? Duration.ofMillis((long) Math.min(number.doubleValue() * 1000, 3_600_000))
                : otherwise;
    }
}
