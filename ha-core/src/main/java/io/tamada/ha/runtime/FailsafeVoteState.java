package io.tamada.ha.runtime;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.FailsafePromise;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The failsafe consents and votes that this member has given, including to itself. While a consent
/// for one member is binding, no vote is given to another, and vice versa.
///
/// This makes a majority sufficient: a majority that consents to a primary and a majority that
/// votes for its successor share at least one member, which cannot do both.
///
/// The state is lost when the agent restarts. After a start, the member therefore gives no vote,
/// and no consent in quorum mode, until any earlier commitment must have expired. Thread-safe: REST
/// threads and the HA loop use it.
final class FailsafeVoteState {

    private final MemberName me;
    private final TimeSource time;
    private final long startedNanos;
    private final Map<MemberName, FailsafePromise> promises = new TreeMap<>();

    /// The expiry of the vote for each candidate.
    private final Map<MemberName, Long> votes = new TreeMap<>();

    FailsafeVoteState(MemberName me, TimeSource time) {
        this.me = me;
        this.time = time;
        this.startedNanos = time.nanos();
    }

    /// Gives failsafe consent to a primary.
    ///
    /// @return null if consent is given; otherwise the reason for refusal
    synchronized @Nullable String giveConsent(FailsafePing ping, Duration lasts) {
        long now = time.nanos();
        removeExpired(now);
        for (MemberName candidate : votes.keySet()) {
            if (!candidate.equals(ping.name())) {
                return "it recently voted for " + candidate;
            }
        }
        if (ping.majority() && mayBeBoundFromBeforeRestart(now, lasts)) {
            return "it has just started, and may have voted for another member before the restart";
        }
        FailsafePromise before = promises.get(ping.name());
        long until = now + lasts.toNanos();
        long end = before == null ? until : Math.max(until, before.untilNanos());
        promises.put(ping.name(), new FailsafePromise(ping, now, end));
        return null;
    }

    /// Votes for a candidate to take over if it acquires the lease.
    ///
    /// @return null if the vote is given; otherwise the reason for refusal
    synchronized @Nullable String vote(Candidacy candidacy) {
        long now = time.nanos();
        removeExpired(now);
        for (MemberName primary : promises.keySet()) {
            if (!primary.equals(candidacy.name())) {
                return "it gave failsafe consent to " + primary;
            }
        }
        if (mayBeBoundFromBeforeRestart(now, candidacy.lasts())) {
            return "it has just started, and may have given failsafe consent before the restart";
        }
        votes.merge(candidacy.name(), now + candidacy.lasts().toNanos(), Math::max);
        return null;
    }

    /// Removes expired consents and votes.
    private void removeExpired(long now) {
        promises.values().removeIf(promise -> promise.untilNanos() - now <= 0);
        votes.values().removeIf(until -> until - now <= 0);
    }

    private boolean mayBeBoundFromBeforeRestart(long now, Duration lasts) {
        return now - startedNanos < lasts.toNanos();
    }

    /// Records that this member is about to request the lease. It gives no consent to another
    /// member until it has the result.
    ///
    /// @param sinceNanos when the decision was made; earlier consents were taken into account
    /// @return false if another member was given consent since then
    synchronized boolean declareCandidacy(long sinceNanos, Duration lasts) {
        for (FailsafePromise promise : promises.values()) {
            if (!promise.ping().name().equals(me) && promise.atNanos() - sinceNanos > 0) {
                return false;
            }
        }
        votes.merge(me, time.nanos() + lasts.toNanos(), Math::max);
        return true;
    }

    /// Withdraws the candidacy after the lease was refused or released.
    synchronized void withdrawCandidacy() {
        votes.remove(me);
    }

    /// Returns the consent for another member that expires last; null if there is none. It may have
    /// expired.
    synchronized @Nullable FailsafePromise promiseToAnother() {
        return promises.values().stream()
                .filter(promise -> !promise.ping().name().equals(me))
                .max(Comparator.comparingLong(FailsafePromise::untilNanos))
                .orElse(null);
    }
}
