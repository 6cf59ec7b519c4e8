package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Observed;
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
/// @param serverStart the postmaster start time, which identifies this run of the server; null if
///   the server is not a primary
/// @param sinceNanos when the agent first saw it run as a primary
/// @param byName the streams by their `application_name` in lower case
public record Streams(@Nullable Instant serverStart, long sinceNanos, Map<String, Stream> byName) {

    static final Streams NONE = new Streams(null, 0, Map.of());

    /// A standby that leaves WAL unconfirmed for this long is considered to have stopped
    /// acknowledging commits.
    private static final Duration STALL = Duration.ofSeconds(2);

    /// The stream of one standby.
    ///
    /// @param confirmed the standby's flush position
    /// @param behindNanos since when the flush position has not moved although the primary has more
    ///   WAL
    /// @param stalled whether the flush position had still not moved in a probe at least two
    ///   seconds later
    /// @param endedNanos when the stream was first seen to have ended; null while it is open
    public record Stream(
            Lsn confirmed,
            @Nullable Long behindNanos,
            boolean stalled,
            @Nullable Long endedNanos) {}

    public Streams {
        byName = Map.copyOf(byName);
    }

    /// Returns the state after this observation.
    Streams afterObservation(Observed seen) {
        if (!(seen.postgres() instanceof LocalPostgres.Primary p)
                || !seen.settings().replication().isSynchronous()) {
            return seen.postgres() instanceof LocalPostgres.Unresponsive ? this : NONE;
        }
        Instant start = p.server().postmasterStart();
        Streams before =
                start.equals(serverStart) ? this : new Streams(start, seen.now(), Map.of());
        Map<String, Stream> now = new HashMap<>();
        // Other clients come and go under any name, so only the members' streams are remembered.
        ClusterView view = seen.viewOrEmpty();
        Set<MemberName> members = new HashSet<>(view.members().keySet());
        members.addAll(view.sync().value().standbys());
        for (MemberName member : members) {
            Stream last = before.of(member.value());
            if (last != null) {
                now.put(
                        key(member.value()),
                        new Stream(
                                lastConfirmed(p, member, last),
                                null,
                                false,
                                seen.holdsSince(last.endedNanos, true)));
            }
        }
        for (WalSender sender : p.server().senders()) {
            Lsn confirmed = sender.flush();
            if (sender.isStreaming() && confirmed != null) {
                String name = sender.applicationName();
                now.put(key(name), open(seen, before.of(name), confirmed, p.position()));
            }
        }
        return new Streams(start, before.sinceNanos, now);
    }

    /// Returns the last position that a standby confirmed before its stream ended. It may have
    /// confirmed more than the last probe showed, and its slot keeps that position. The slot is
    /// read only right after the stream has ended, because it may be created again later.
    private static Lsn lastConfirmed(LocalPostgres.Primary p, MemberName member, Stream stream) {
        SlotFacts slot = p.server().slots().get(SlotNames.of(member));
        Lsn confirmed =
                stream.endedNanos == null
                                && slot != null
                                && !slot.logical()
                                && slot.position() != null
                        ? Lsn.max(stream.confirmed, slot.position())
                        : stream.confirmed;
        // A diverged standby reports WAL that this server does not have yet.
        return confirmed.isAfter(p.position()) ? p.position() : confirmed;
    }

    private static Stream open(Observed seen, @Nullable Stream last, Lsn confirmed, Lsn end) {
        Stream same = last != null && last.confirmed.equals(confirmed) ? last : null;
        Long behind =
                seen.holdsSince(same == null ? null : same.behindNanos, confirmed.isBefore(end));
        // Only the first decision of a cycle has a fresh probe. Later decisions may be made seconds
        // later from the same probe.
        boolean probed = seen.evidence().equals(Evidence.NONE);
        boolean stalled = probed ? seen.hasLasted(behind, STALL) : same != null && same.stalled;
        return new Stream(confirmed, behind, stalled, null);
    }

    /// Returns the stream of a standby; null if it has not streamed in this run of the server.
    public @Nullable Stream of(String standby) {
        return byName.get(key(standby));
    }

    /// Whether the standby streams and keeps confirming WAL. The WAL sender of a lost host stays
    /// until `wal_sender_timeout`.
    public boolean acknowledges(String standby) {
        Stream stream = of(standby);
        return stream != null && stream.endedNanos == null && !stream.stalled;
    }

    private static String key(String standby) {
        return standby.toLowerCase(Locale.ROOT);
    }
}
