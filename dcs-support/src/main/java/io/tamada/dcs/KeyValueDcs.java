package io.tamada.dcs;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.dcs.codec.ClusterDecoder;
import io.tamada.dcs.internal.OwnName;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Implements [DistributedConfigStore] on top of a [KeyValueStore].
///
/// The member key and the leader key share one session, so renewing one also renews the other. A
/// member that gives up the leader lease but keeps its member key must therefore release the lease
/// explicitly. A change of `ttl` opens a new session. Both keys move to it while the old session
/// still owns them, so neither is ever free.
public final class KeyValueDcs implements DistributedConfigStore {

    private final KeyValueStore store;
    private final OwnName self;
    private final Sessions sessions;
    private final OwnMemberKey memberKey;
    private final LeaderKeyOwnership ownership = new LeaderKeyOwnership();
    private final ReadCache readCache = new ReadCache();
    private final LeaderLease lease;
    private final LeaderWrites leaderWrites;
    private final ClusterDecoder decoder;

    /// Creates a DCS client.
    ///
    /// @param member the local member; null for a tool, which takes no lease and has no member key
    /// @param ttl the TTL of the first session, used until a call requests another
    public KeyValueDcs(KeyValueStore store, @Nullable MemberName member, Duration ttl) {
        this(store, member, ttl, new ReentrantLock(), new ClusterDecoder());
    }

    /// Creates a DCS client with a given lock and decoder. The lock prevents concurrent callers
    /// from opening two sessions. Several connections to one cluster can share the decoder, so that
    /// an unchanged key is decoded only once.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public KeyValueDcs(
            KeyValueStore store,
            @Nullable MemberName member,
            Duration ttl,
            Lock opening,
            ClusterDecoder decoder) {
        this.store = store;
        this.self = new OwnName(member);
        this.decoder = decoder;
        this.sessions = new Sessions(store, opening, ttl);
        this.memberKey = new OwnMemberKey(store, sessions);
        this.leaderWrites =
                new LeaderWrites(
                        store::range,
                        (key, text, when, by) -> store.put(key, text, when, null, by));
        this.lease = new LeaderLease(store, sessions, memberKey, ownership);
    }

    @Override
    public DcsCapabilities capabilities() {
        return store.capabilities();
    }

    @Override
    public ReadResult read(Deadline by) throws InterruptedException {
        long changeCount = ownership.changeCount();
        long at = by.source().nanos();
        ReadCache.PendingRead pending = readCache.startRead(at);
        return switch (store.range(by)) {
            case KeyValueStore.Range.Seen(var entries) -> {
                ClusterView view = decoder.decode(entries);
                leaderWrites.seen(entries);
                if (view.leader() instanceof LeaderKey.HeldBy(_, _, String session)) {
                    ownership.recordOwner(session, at, changeCount);
                }
                pending.complete(view);
                yield new ReadResult.Seen(view);
            }
            case KeyValueStore.Range.Unknown(String problem) -> {
                readCache.recordNoResponse();
                yield new ReadResult.Unknown(problem);
            }
        };
    }

    /// Returns the state from the watch, or the last read while no change has been reported. Reads
    /// from the DCS if neither is current or the leader key is free.
    @Override
    public ReadResult readRecent(Deadline by) throws InterruptedException {
        ClusterView known = cachedView(by.source().nanos());
        return known == null || known.leader().isFree() ? read(by) : new ReadResult.Seen(known);
    }

    private @Nullable ClusterView cachedView(long now) {
        if (!store.capabilities().pushesChanges() || !readCache.isWatchReliable()) {
            return null;
        }
        List<Entry> watched = store.watchedEntries(sessions.ttl());
        return watched == null ? readCache.validView(now, sessions.ttl()) : decoder.decode(watched);
    }

    @Override
    public WriteResult write(DcsEntry entry, Precondition when, Deadline by)
            throws InterruptedException {
        String key = KeyPaths.key(entry.key());
        String text = ClusterCodec.encode(entry);
        if (entry instanceof DcsEntry.Member(var status)) {
            self.require(status.name());
            return invalidateCache(memberKey.write(key, text, when, by));
        }
        return invalidateCache(
                LeaderWrites.covers(key, when)
                        ? leaderWrites.overwrite(key, text, by)
                        : store.put(key, text, when, null, by));
    }

    /// Invalidates the cached read, which does not include this client's own write.
    private WriteResult invalidateCache(WriteResult result) {
        readCache.invalidate();
        if (result instanceof WriteResult.Unknown) {
            readCache.recordNoResponse();
        }
        return result;
    }

    private LeaseResult invalidateCache(LeaseResult result) {
        readCache.invalidate();
        if (result instanceof LeaseResult.Unknown) {
            readCache.recordNoResponse();
        }
        return result;
    }

    @Override
    public WriteResult delete(DcsKey key, Precondition when, Deadline by)
            throws InterruptedException {
        WriteResult result = invalidateCache(store.remove(KeyPaths.key(key), when, by));
        if (self.is(key) && !(result instanceof WriteResult.Refused)) {
            memberKey.recordDeletion();
        }
        return result;
    }

    @Override
    public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
            throws InterruptedException {
        self.require(request.holder());
        LeaseResult result = lease.acquire(request, by);
        if (result instanceof LeaseResult.Granted) {
            leaderWrites.leadsAs(request.holder());
        }
        return invalidateCache(result);
    }

    @Override
    public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        self.require(renewal.held().holder());
        LeaseResult result = lease.renew(renewal, by);
        boolean unchanged =
                result instanceof LeaseResult.Granted(LeaseGrant now)
                        && now.revision().equals(renewal.held().revision());
        return unchanged ? result : invalidateCache(result);
    }

    @Override
    public WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException {
        self.require(held.holder());
        leaderWrites.leadsAs(null);
        return invalidateCache(lease.release(held, by));
    }

    @Override
    public WriteResult keepSession(Duration ttl, Deadline by) throws InterruptedException {
        self.required();
        return switch (kept(ttl, by)) {
            case SessionResult.Granted(Session now) -> moveMemberKey(now, by);
            case SessionResult.NotOwner(Session now, _) -> moveMemberKey(now, by);
            case SessionResult.Lost(String reason) -> new WriteResult.Refused(reason);
            case SessionResult.Unknown(String problem) ->
                    invalidateCache(new WriteResult.Unknown(problem));
        };
    }

    private SessionResult kept(Duration ttl, Deadline by) throws InterruptedException {
        Session session = sessions.current();
        if (session == null || (!sessions.isOpenFor(ttl) && !lease.isBoundTo(session))) {
            return sessions.renewOrOpen(ttl, by);
        }
        SessionResult renewed =
                lease.isBoundTo(session)
                        ? store.renewSession(session, null, by)
                        : store.keepSession(session, by);
        if (renewed instanceof SessionResult.Lost) {
            sessions.forget(session);
        }
        return renewed;
    }

    private WriteResult moveMemberKey(Session session, Deadline by) throws InterruptedException {
        return memberKey.moveToSession(session, by)
                ? new WriteResult.Applied(new Revision(session.id()))
                : new WriteResult.Refused(
                        "the DCS session was replaced; the member key must be written again");
    }

    @Override
    public WriteResult deleteCluster(Deadline by) throws InterruptedException {
        return invalidateCache(store.removeAll(by));
    }

    @Override
    public void reload(ConfigDocument section) {
        store.reload(section);
    }

    @Override
    public List<Finding> problems() {
        return store.problems();
    }

    @Override
    public Optional<StoreServers> servers() {
        return store.servers();
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        Subscription own = store.watch(ownership.observing(readCache.observing(wakeUps)));
        AtomicBoolean over = new AtomicBoolean();
        return () -> {
            own.close();
            if (over.compareAndSet(false, true)) {
                ownership.watchEnded();
                readCache.watchEnded();
            }
        };
    }

    @Override
    public void close() {
        store.close();
    }
}
