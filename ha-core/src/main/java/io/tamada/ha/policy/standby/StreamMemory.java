package io.tamada.ha.policy.standby;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Tags;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Whether a standby receives WAL, and the repairs attempted.
///
/// @param position its position at the last probe
/// @param starvedSinceNanos since when it has received no WAL although it should; null while WAL
///   arrives
/// @param repairedNanos when that started, or when a repair was last attempted
/// @param bypassUntilNanos if set, the standby streams from the leader instead of its
///   `replicatefrom` member, at least until this time
/// @param respite set while a new stream has brought no WAL, and has yet to last
public record StreamMemory(
        Lsn position,
        @Nullable Long starvedSinceNanos,
        long repairedNanos,
        @Nullable Long bypassUntilNanos,
        @Nullable Respite respite) {

    public static final StreamMemory NONE = new StreamMemory(Lsn.ZERO, null, 0, null, null);

    /// @param starvedSinceNanos takes effect again if the stream ends
    /// @param beganNanos when the stream was first seen
    public record Respite(long starvedSinceNanos, long beganNanos) {}

    /// Returns the effective tags. They show the leader whether it must keep a slot for the member.
    public Tags inForce(Tags configured) {
        if (bypassUntilNanos == null) {
            return configured;
        }
        Map<String, Object> tags = new LinkedHashMap<>(configured.all());
        tags.remove("replicatefrom");
        return new Tags(tags);
    }

    StreamMemory with(@Nullable Long starvedSince, @Nullable Respite next) {
        return new StreamMemory(position, starvedSince, repairedNanos, bypassUntilNanos, next);
    }

    StreamMemory repaired(long now) {
        return new StreamMemory(position, starvedSinceNanos, now, bypassUntilNanos, respite);
    }

    StreamMemory bypassing(@Nullable Long until) {
        return new StreamMemory(position, starvedSinceNanos, repairedNanos, until, respite);
    }
}
