package io.tamada.ha.policy.sync;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.policy.DecisionContext;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The WAL streams that a primary has served since it was promoted or started.
///
/// @param serverStart identifies that run of the server; null if it is no primary
/// @param sinceNanos when the agent first saw it run as a primary
/// @param byName the streams by their `application_name` in lower case
public record Streams(@Nullable Instant serverStart, long sinceNanos, Map<String, Stream> byName) {

    static final Streams NONE = new Streams(null, 0, Map.of());

    /// A standby that leaves WAL unconfirmed for this long no longer acknowledges commits.
    private static final Duration STALL = Duration.ofSeconds(2);

    /// @param confirmed the standby's flush position
    /// @param behindNanos since when it has stayed there although there is more WAL
    /// @param endedNanos when the stream was first seen to have ended; null while it is open
    public record Stream(Lsn confirmed, @Nullable Long behindNanos, @Nullable Long endedNanos) {}

    public Streams {
        byName = Map.copyOf(byName);
    }

    /// Returns the state after this observation.
    Streams seeing(DecisionContext d) {
        if (!(d.seen.postgres() instanceof LocalPostgres.Primary p)
                || !d.seen.settings().replication().isSynchronous()) {
            return d.seen.postgres() instanceof LocalPostgres.Unresponsive ? this : NONE;
        }
        Instant start = p.server().postmasterStart();
        Streams before =
                start.equals(serverStart) ? this : new Streams(start, d.seen.now(), Map.of());
        Map<String, Stream> now = new HashMap<>();
        before.byName.forEach((name, stream) ->
                now.put(
                        name,
                        new Stream(stream.confirmed, null, d.since(stream.endedNanos, true))));
        // Other clients come and go under any name, so only the members' streams are remembered.
        ClusterView view = d.seen.viewOrEmpty();
        Set<String> members = new HashSet<>();
        view.members().keySet().forEach(member -> members.add(key(member.value())));
        view.sync().value().standbys().forEach(member -> members.add(key(member.value())));
        now.keySet().retainAll(members);
        for (WalSender sender : p.server().senders()) {
            Lsn confirmed = sender.flush();
            if (sender.isStreaming() && confirmed != null) {
                Stream last = before.of(sender.applicationName());
                Long behind =
                        last != null && last.confirmed.equals(confirmed) ? last.behindNanos : null;
                now.put(
                        key(sender.applicationName()),
                        new Stream(
                                confirmed,
                                d.since(behind, confirmed.isBefore(p.position())),
                                null));
            }
        }
        return new Streams(start, before.sinceNanos, now);
    }

    /// Returns null if the standby has not streamed in this run.
    @Nullable Stream of(String standby) {
        return byName.get(key(standby));
    }

    /// Whether the standby streams and keeps confirming WAL. The WAL sender of a lost host stays
    /// until `wal_sender_timeout`.
    boolean acknowledges(DecisionContext d, String standby) {
        Stream stream = of(standby);
        return stream != null
                && stream.endedNanos == null
                && !d.hasLasted(stream.behindNanos, STALL);
    }

    private static String key(String standby) {
        return standby.toLowerCase(Locale.ROOT);
    }
}
