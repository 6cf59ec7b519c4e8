package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Observed;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks whether a standby receives WAL, and what has been tried to restore its stream.
///
/// @param position its position at the last probe
/// @param starvedSinceNanos since when it has received no WAL although it should; null while WAL
///   arrives
/// @param repairedNanos when WAL stopped arriving, or when a repair was last attempted
/// @param bypassUntilNanos if set, the standby streams from the leader instead of its
///   `replicatefrom` member, at least until this time
/// @param respite non-null while a new stream has delivered no WAL and is still too young to be
///   considered working
public record StreamMemory(
        Lsn position,
        @Nullable Long starvedSinceNanos,
        long repairedNanos,
        @Nullable Long bypassUntilNanos,
        @Nullable Respite respite) {

    public static final StreamMemory NONE = new StreamMemory(Lsn.ZERO, null, 0, null, null);

    /// How long a stream without new WAL must last to be considered working. A diverged standby is
    /// `streaming` during each connection attempt, while it receives its last WAL segment again.
    /// That takes 13 s for 16 MB at 10 Mbit/s.
    private static final Duration STREAM_MIN = Duration.ofSeconds(15);

    /// The trial period of a new stream that has not delivered WAL yet.
    ///
    /// @param starvedSinceNanos since when no WAL had arrived before the stream began; this time
    ///   applies again if the stream ends
    /// @param beganNanos when the stream was first seen
    public record Respite(long starvedSinceNanos, long beganNanos) {}

    /// Returns the effective tags, which omit `replicatefrom` while that member is bypassed. The
    /// leader uses them to decide whether it must keep a slot for this member.
    public Tags effectiveTags(Tags configured) {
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

    public StreamMemory withRepairAttempt(long now) {
        return new StreamMemory(position, starvedSinceNanos, now, bypassUntilNanos, respite);
    }

    public StreamMemory withBypassUntil(@Nullable Long until) {
        return new StreamMemory(position, starvedSinceNanos, repairedNanos, until, respite);
    }

    StreamMemory next(Observed seen) {

        if (!(seen.postgres() instanceof LocalPostgres.Standby standby)) {
            return NONE.withBypassUntil(bypassUntilNanos);
        }
        boolean positionUnchanged = standby.position().equals(position);
        boolean starved = positionUnchanged && expectsWal(seen, standby);
        Long starvedSince = starvedSinceNanos;

        if (starved && starvedSince != null) {
            return this;
        }
        if (starved && respite != null && !standby.isStreaming()) {
            return with(respite.starvedSinceNanos(), null);
        }
        if (positionUnchanged && !starved && standby.isStreaming()) {
            if (starvedSince != null) {
                return with(null, new Respite(starvedSince, seen.now()));
            }
            if (respite != null && !seen.hasElapsed(respite.beganNanos(), STREAM_MIN)) {
                return this;
            }
        }
        Long since = seen.holdsSince(null, starved);
        return new StreamMemory(standby.position(), since, seen.now(), bypassUntilNanos, null);
    }

    private static boolean expectsWal(Observed seen, LocalPostgres.Standby standby) {
        ClusterView view = seen.viewOrEmpty();
        boolean leads = seen.lease() != null;
        boolean hasSource =
                switch (standby.upstream()) {
                    case Upstream.Member _ -> !leads;
                    case Upstream.Remote(StandbyCluster remote) -> remote.host() != null;
                    case null, default -> seen.anotherMemberLeads(view);
                };
        boolean behind =
                seen.anotherMemberLeads(view) && view.status().optime().isAfter(standby.position());
        return hasSource
                && !seen.me().tags().noStream()
                && !seen.health().replayDelayed()
                && (!standby.isStreaming() || behind);
    }
}
