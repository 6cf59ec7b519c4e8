package io.tamada.ha.policy.state;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observed;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// WAL that an election gave up, although a live member had it and it was more than
/// `maximum_lag_on_failover`. A short ttl serves to notice a lost host. It does not mean that such
/// a loss is acceptable sooner.
///
/// @param holder the member that had the WAL, but did not become ready in time
/// @param from the end of the winner's WAL
/// @param to the end of the holder's WAL
/// @param atNanos when the winner requested the lease
public record AbandonedWal(MemberName holder, Lsn from, Lsn to, long atNanos) {

    /// How long an election waits for such a member, however short the ttl is.
    public static final Duration WAIT_MIN = Duration.ofSeconds(30);

    /// Nothing repairs the loss, so the alarm ends by itself.
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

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
                                + " before it is rewound; afterwards, that member has only their WAL")
                : null;
    }

    public String text() {
        return "%s bytes of WAL, from %s to %s, that %s had, because that member did not become ready in time"
                .formatted(to.minus(from), from, to, holder);
    }
}
