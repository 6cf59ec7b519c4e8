package io.tamada.ha.runtime;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Publishes the member key and keeps the DCS session alive.
///
/// State changes are written immediately. Progress, such as a WAL position or a running copy, is
/// written once per `loop_wait`.
final class MemberPublisher {

    /// The session is renewed at least this long before it expires, to tolerate a slow DCS.
    private static final Duration RESERVE = Duration.ofSeconds(10);

    /// The allowance for cycles that start late.
    private static final Duration LATE = Duration.ofMillis(500);

    private final DistributedConfigStore store;
    private final TimeSource time;

    private @Nullable MemberStatus published;
    private @Nullable MemberStatus publishedWithoutProgress;
    private @Nullable String error;
    private long publishedAt;
    private long sessionRenewedAt;
    private Duration sessionTtl = Duration.ZERO;

    MemberPublisher(DistributedConfigStore store, TimeSource time) {
        this.store = store;
        this.time = time;
    }

    /// @param view the DCS state in this cycle
    /// @param now the status to publish
    /// @param leads whether lease renewals already keep the session alive
    /// @param by supplies a new deadline for each request, because on a slow link two requests do
    ///   not fit into one timeout
    void publish(
            ClusterView view,
            MemberStatus now,
            boolean leads,
            Duration ttl,
            Duration loopWait,
            Supplier<Deadline> by)
            throws InterruptedException {
        if (!leads
                && hasSession()
                && isSessionRenewalDue(ttl, loopWait)
                && !renewSession(ttl, by.get())) {
            // The DCS is unreachable. Retry in the next cycle.
            return;
        }
        boolean missing = view.member(now.name()) == null;
        MemberStatus withoutProgress = withoutProgress(now);
        if (missing
                || published == null
                || !withoutProgress.equals(publishedWithoutProgress)
                || isDue(now, loopWait)) {
            write(now, by.get());
            publishedWithoutProgress = withoutProgress;
        }
    }

    /// Renews the session in the middle of a cycle, once a third of its ttl has passed.
    void keepSession(Duration ttl, Deadline by) throws InterruptedException {
        if (hasSession()
                && published != null
                && time.nanos() - sessionRenewedAt >= ttl.toNanos() / 3) {
            boolean _ = renewSession(ttl, by);
        }
    }

    /// Returns why the last write of the member key failed; null if it did not.
    @Nullable String error() {
        return error;
    }

    /// False if keys in this DCS do not expire.
    private boolean hasSession() {
        return store.capabilities().expiry() == DcsCapabilities.Expiry.STORE;
    }

    /// Whether the session would have too little time left in the next cycle, or its ttl has
    /// changed.
    private boolean isSessionRenewalDue(Duration ttl, Duration loopWait) {
        if (!ttl.equals(sessionTtl)) {
            return true;
        }
        Duration age = Duration.ofNanos(time.nanos() - sessionRenewedAt);
        Duration third = ttl.dividedBy(3);
        Duration least = third.compareTo(loopWait) < 0 ? third : loopWait;
        Duration reserve = third.compareTo(RESERVE) < 0 ? RESERVE : third;
        return age.compareTo(least) >= 0
                && age.plus(loopWait).compareTo(ttl.minus(reserve).plus(LATE)) > 0;
    }

    private boolean isDue(MemberStatus now, Duration loopWait) {
        return time.nanos() - publishedAt >= loopWait.minusMillis(100).toNanos()
                && !now.equals(published);
    }

    /// Returns the fields that are published immediately when they change.
    private static MemberStatus withoutProgress(MemberStatus status) {
        return status.toBuilder()
                .position(null)
                .received(null)
                .replayed(null)
                .extra(
                        status.state().equals(PostgresState.STOPPED.text())
                                ? status.extra()
                                : status.extra().toBuilder().progress(null).build())
                .build();
    }

    private void write(MemberStatus now, Deadline by) throws InterruptedException {
        long at = time.nanos();
        error =
                switch (store.write(new DcsEntry.Member(now), Precondition.whatever(), by)) {
                    case WriteResult.Applied _ -> null;
                    case WriteResult.Refused(String reason) -> reason;
                    case WriteResult.Unknown(String problem) -> problem;
                };
        published = error == null ? now : null;
        publishedAt = at;
    }

    /// @return false if the DCS did not respond
    private boolean renewSession(Duration ttl, Deadline by) throws InterruptedException {
        long at = time.nanos();
        WriteResult kept = store.keepSession(ttl, by);
        if (kept instanceof WriteResult.Unknown) {
            return false;
        }
        if (kept instanceof WriteResult.Refused) {
            // The session and the member key were lost. Writing the key again opens a new session.
            published = null;
        } else {
            sessionRenewedAt = at;
            sessionTtl = ttl;
        }
        return true;
    }
}
