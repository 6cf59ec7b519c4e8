package io.tamada.ha.policy;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Tags;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Whether a standby receives WAL, and what was done about it.
///
/// @param position its position at the last look
/// @param starvedSinceNanos since when it has received nothing although it should; null while it
///   does
/// @param repairedNanos when that began, or a repair was last tried
/// @param bypassUntilNanos while this is set it streams from the leader instead of its
///   `replicatefrom` member, and it does not go back before that time
public record StreamMemory(
        Lsn position,
        @Nullable Long starvedSinceNanos,
        long repairedNanos,
        @Nullable Long bypassUntilNanos) {

    public static final StreamMemory NONE = new StreamMemory(Lsn.ZERO, null, 0, null);

    /// The tags that are in force. The leader sees by them that the member needs a slot there.
    public Tags inForce(Tags configured) {
        if (bypassUntilNanos == null) {
            return configured;
        }
        Map<String, Object> tags = new LinkedHashMap<>(configured.all());
        tags.remove("replicatefrom");
        return new Tags(tags);
    }

    StreamMemory repaired(long now) {
        return new StreamMemory(position, starvedSinceNanos, now, bypassUntilNanos);
    }

    StreamMemory bypassing(@Nullable Long until) {
        return new StreamMemory(position, starvedSinceNanos, repairedNanos, until);
    }
}
