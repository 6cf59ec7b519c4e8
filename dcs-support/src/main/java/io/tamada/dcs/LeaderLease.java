package io.tamada.dcs;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Acquires, renews and releases the leader key.
///
/// Every grant is based on a session that was opened or renewed in the same call, so its TTL can be
/// measured from the start of the call.
final class LeaderLease {

    private static final String KEY = KeyPaths.key(DcsKey.LEADER);

    /// A lost session is replaced once per call. A second loss means that the DCS cannot keep
    /// sessions.
    private static final int ATTEMPTS_MAX = 2;

    private final KeyValueStore store;
    private final Sessions sessions;
    private final OwnMemberKey memberKey;
    private final LeaderKeyOwnership ownership;
    private volatile @Nullable String boundTo;

    /// The sessions, by ID, to which a move was requested since the last grant or refusal. Any of
    /// them may own the key.
    private final Map<String, Session> destinations = new ConcurrentHashMap<>();

    LeaderLease(
            KeyValueStore store,
            Sessions sessions,
            OwnMemberKey own,
            LeaderKeyOwnership ownership) {
        this.store = store;
        this.sessions = sessions;
        this.memberKey = own;
        this.ownership = ownership;
    }

    /// True while this session is believed to own the key. Other code must not replace the session
    /// during that time.
    boolean isBoundTo(Session session) {
        return session.id().equals(boundTo);
    }

    LeaseResult acquire(LeaseRequest request, Deadline by) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            SessionResult fresh = sessions.renewOrOpen(request.ttl(), by);
            if (!(fresh instanceof SessionResult.Granted(Session session))) {
                return failed(fresh);
            }
            Precondition when =
                    switch (request.mode()) {
                        case IF_FREE -> Precondition.absent();
                        case TAKE -> currentPrecondition(by);
                    };
            if (when == null) {
                return new LeaseResult.Unknown("cannot read the leader key");
            }
            WriteResult put = store.put(KEY, request.holder().value(), when, session, by);
            if (isSessionLost(put)) {
                sessions.forget(session);
                if (attempt < ATTEMPTS_MAX) {
                    continue;
                }
            } else if (put instanceof WriteResult.Refused
                    && request.mode() == LeaseRequest.Mode.IF_FREE) {
                return recordResult(reclaim(request.holder(), session, null, by), by);
            }
            return recordResult(result(put, request.holder(), session), by);
        }
    }

    /// Returns the precondition for overwriting the key in its current state, or null if the key
    /// cannot be read. A delayed unconditional write could overwrite another holder long after the
    /// call.
    private @Nullable Precondition currentPrecondition(Deadline by) throws InterruptedException {
        return switch (store.range(by)) {
            case Range.Unknown _ -> null;
            case Range.Seen(List<Entry> entries) -> {
                Entry key = leader(entries);
                yield key == null ? Precondition.absent() : Precondition.at(key.revision());
            }
        };
    }

    private static @Nullable Entry leader(List<Entry> entries) {
        return entries.stream().filter(e -> e.key().equals(KEY)).findFirst().orElse(null);
    }

    /// Handles an existing key. This member may own it, through an earlier call whose response was
    /// lost or through an earlier agent process.
    ///
    /// The key of an earlier process is replaced immediately, conditional on its revision, so that
    /// a restarted agent need not wait for its own lease to expire. This is safe: names are unique,
    /// an agent checks at startup that no other agent has its name, and both processes manage the
    /// same server.
    ///
    /// A refused write does not show who owns the key: a delayed request of this member may have
    /// come first. The key is then read once more.
    ///
    /// @param expected the session of the lease that is renewed; null if any may own the key
    private LeaseResult reclaim(
            MemberName self, Session session, @Nullable String expected, Deadline by)
            throws InterruptedException {
        String refusal = null;
        while (true) {
            Entry key;
            switch (store.range(by)) {
                case Range.Unknown(String problem) -> {
                    return new LeaseResult.Unknown(problem);
                }
                case Range.Seen(List<Entry> entries) -> key = leader(entries);
            }
            if (key == null) {
                return new LeaseResult.Refused(
                        "the leader key existed during the attempt and has since been removed");
            }
            if (!key.value().equals(self.value())) {
                return new LeaseResult.Refused("the leader key is held by " + key.value());
            }
            if (session.id().equals(key.session())) {
                return granted(self, key.revision(), session);
            }
            if (expected != null && !mayOwn(key.session(), expected)) {
                return new LeaseResult.Refused(
                        "the leader key belongs to another session of " + self);
            }
            if (refusal != null) {
                // A lease that could not be moved is still held until it expires.
                return expected == null
                        ? new LeaseResult.Refused(refusal)
                        : new LeaseResult.Unknown(refusal);
            }

            WriteResult put = move(self, key.revision(), session, by);
            if (!(put instanceof WriteResult.Refused(String reason))) {
                return result(put, self, session);
            }
            refusal = reason;
        }
    }

    private WriteResult move(MemberName self, Revision from, Session to, Deadline by)
            throws InterruptedException {
        destinations.put(to.id(), to);
        return store.put(KEY, self.value(), Precondition.at(from), to, by);
    }

    /// Whether a leader key that `session` owns still represents the lease that was granted to the
    /// session `granted`.
    private boolean mayOwn(@Nullable String session, String granted) {
        return session != null && (session.equals(granted) || destinations.containsKey(session));
    }

    LeaseResult renew(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        LeaseGrant held = renewal.held();
        Session session = sessions.current();
        if (session == null && destinations.isEmpty()) {
            return recordResult(
                    new LeaseResult.Refused("the DCS session of the leader lease no longer exists"),
                    by);
        }
        if (session == null || !session.id().equals(held.session())) {
            return recordResult(renewAfterSessionChange(renewal, by), by);
        }
        LeaseResult renewed = renewInSession(held, session, by);
        if (renewed instanceof LeaseResult.Granted && !sessions.isOpenFor(renewal.ttl())) {
            return recordResult(moveToNewSession(renewal, renewed, by), by);
        }
        return recordResult(renewed, by);
    }

    private LeaseResult renewInSession(LeaseGrant held, Session session, Deadline by)
            throws InterruptedException {
        boolean certain =
                store.checksOwnerSeparately() && ownership.isCertain(session, by.source());
        long changeCount = ownership.changeCount();
        long at = by.source().nanos();
        return switch (store.renewSession(session, certain ? null : KEY, by)) {
            case SessionResult.Granted(Session now) -> {
                if (!certain) {
                    ownership.recordOwner(now.id(), at, changeCount);
                }
                yield granted(held.holder(), held.revision(), now);
            }
            case SessionResult.NotOwner(_, String reason) -> new LeaseResult.Refused(reason);
            case SessionResult.Unknown(String problem) -> new LeaseResult.Unknown(problem);
            case SessionResult.Lost(String reason) -> {
                sessions.forget(session);
                yield new LeaseResult.Refused(reason);
            }
        };
    }

    /// Moves the key atomically to a new session with the new TTL. If the DCS opens no session, the
    /// lease keeps its current TTL.
    private LeaseResult moveToNewSession(LeaseRenewal renewal, LeaseResult renewed, Deadline by)
            throws InterruptedException {
        LeaseGrant held = renewal.held();
        if (!(sessions.renewOrOpen(renewal.ttl(), by)
                instanceof SessionResult.Granted(Session next))) {
            return renewed;
        }
        WriteResult put = move(held.holder(), held.revision(), next, by);
        // An earlier move whose response was lost may have changed the revision, so read the key.
        return put instanceof WriteResult.Refused
                ? reclaim(held.holder(), next, held.session(), by)
                : result(put, held.holder(), next);
    }

    /// Handles a replaced session when it is unknown whether the key moved to the new one.
    private LeaseResult renewAfterSessionChange(LeaseRenewal renewal, Deadline by)
            throws InterruptedException {
        LeaseGrant held = renewal.held();
        SessionResult fresh = sessions.renewOrOpen(renewal.ttl(), by);
        if (fresh instanceof SessionResult.Granted(Session session)) {
            return reclaim(held.holder(), session, held.session(), by);
        }
        // The DCS refused to open a new session, but the old session may still own the key.
        return fresh instanceof SessionResult.Lost(String reason) && !isGone(held, by)
                ? new LeaseResult.Unknown(reason)
                : failed(fresh);
    }

    private boolean isGone(LeaseGrant held, Deadline by) throws InterruptedException {
        if (!(store.range(by) instanceof Range.Seen(List<Entry> entries))) {
            return false;
        }
        Entry key = leader(entries);
        return key == null || !mayOwn(key.session(), held.session());
    }

    /// Releases the key. If the outcome is unknown, the request may still arrive. The session is
    /// then abandoned too, so that the request cannot delete a key that this member acquires later.
    WriteResult release(LeaseGrant held, Deadline by) throws InterruptedException {
        boundTo = null;
        WriteResult result = new WriteResult.Unknown("interrupted");
        try {
            result = deleteOwnedKey(held, by);
        } finally {
            destinations.clear();
            if (result instanceof WriteResult.Unknown) {
                sessions.abandon();
            }
        }
        return result;
    }

    private WriteResult deleteOwnedKey(LeaseGrant held, Deadline by) throws InterruptedException {
        WriteResult result = store.removeOwned(KEY, new Session(held.session(), held.ttl()), by);
        Map<String, Session> others = new HashMap<>(destinations);
        Session current = sessions.current();
        if (current != null) {
            others.put(current.id(), current);
        }
        others.remove(held.session());
        for (Session other : others.values()) {
            if (result instanceof WriteResult.Refused) {
                result = store.removeOwned(KEY, other, by);
            }
        }
        return result;
    }

    private LeaseResult recordResult(LeaseResult result, Deadline by) throws InterruptedException {
        switch (result) {
            case LeaseResult.Granted(LeaseGrant grant) -> {
                boundTo = grant.session();
                destinations.clear();
                Session session = sessions.current();
                if (session != null && session.id().equals(grant.session())) {
                    // If the move fails now, the next write or [KeyValueDcs#keepSession] retries
                    // it.
                    memberKey.moveToSession(session, by);
                }
            }
            case LeaseResult.Refused _ -> {
                boundTo = null;
                destinations.clear();
            }
            case LeaseResult.Unknown _ -> {
                // Keep the previous assumption.
            }
        }
        return result;
    }

    private static LeaseResult failed(SessionResult result) {
        return switch (result) {
            case SessionResult.Granted _, SessionResult.NotOwner _ ->
                    throw new IllegalStateException("not a failure: " + result);
            case SessionResult.Lost(String reason) -> new LeaseResult.Refused(reason);
            case SessionResult.Unknown(String problem) -> new LeaseResult.Unknown(problem);
        };
    }

    private static LeaseResult result(WriteResult put, MemberName holder, Session session) {
        return switch (put) {
            case WriteResult.Applied(Revision revision) -> granted(holder, revision, session);
            case WriteResult.Refused(String reason) -> new LeaseResult.Refused(reason);
            case WriteResult.Unknown(String problem) -> new LeaseResult.Unknown(problem);
        };
    }

    private static LeaseResult granted(MemberName holder, Revision revision, Session session) {
        return new LeaseResult.Granted(
                new LeaseGrant(holder, revision, session.id(), session.ttl()));
    }

    static boolean isSessionLost(WriteResult result) {
        return result instanceof WriteResult.Refused(String reason)
                && reason.equals(KeyValueStore.SESSION_LOST);
    }
}
