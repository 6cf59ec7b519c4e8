package io.tamada.ha.policy.state;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observed;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// WAL that was lost in a failover although a running member had it, and that exceeded
/// `maximum_lag_on_failover`.
///
/// @param holder the member that had the WAL, but did not become ready in time
/// @param from the end of the winner's WAL
/// @param to the end of the holder's WAL
/// @param atNanos when the winner requested the lease
public record AbandonedWal(MemberName holder, Lsn from, Lsn to, long atNanos) {

    /// The minimum time that an election waits for a member with that much more WAL. A short ttl is
    /// meant to detect a lost host quickly, and does not make such a loss acceptable sooner.
    public static final Duration WAIT_MIN = Duration.ofSeconds(30);

    /// How long the alarm is raised. The loss cannot be repaired, so the alarm ends by itself.
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    /// A failover has left WAL behind. One member was ahead of all candidates by more than
    /// `maximum_lag_on_failover`, but it could not reach the DCS or finish its replay [in
    /// time](failures.md#eligible-standbys), so another member was promoted. The alarm names that
    /// member and the range of WAL, and ends after an hour.
    ///
    /// If you need the commits in that range, stop the named member's agent at once, and copy its
    /// data directory before it is rewound. After a rewind, only [the saved
    /// WAL](#commits-were-lost) is left.
    private static final AlarmCode WAL_ABANDONED =
            AlarmCode.warning("wal_abandoned", "A failover gave up WAL");

    /// Returns the alarm of the new primary; null if its election has abandoned no WAL.
    public static @Nullable Finding problem(Observed seen, @Nullable AbandonedWal wal) {
        return wal != null
                        && seen.postgres() instanceof LocalPostgres.Primary
                        && seen.now() - wal.atNanos < REPORTED_FOR.toNanos()
                ? WAL_ABANDONED.finding(
                        "the failover gave up " + wal.text(),
                        "to keep the commits in it, copy the data of "
                                + wal.holder
                                + " before it is rewound; after the rewind, only their saved WAL remains")
                : null;
    }

    public String text() {
        return "%s bytes of WAL, from %s to %s, that %s had, because that member did not become ready in time"
                .formatted(to.minus(from), from, to, holder);
    }
}
