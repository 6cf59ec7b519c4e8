package io.tamada.dcs.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.dcs.etcd.Etcd3Client.Reply;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores one cluster's keys through the etcd v3 API. A session is an etcd lease, and a key belongs
/// to the lease with which it was written.
///
/// Reads are linearizable. Every write is a transaction that includes its precondition.
final class Etcd3Store implements KeyValueStore {

    /// The minimum TTL that etcd grants with the default election timeout of one second.
    private static final Duration TTL_MIN = Duration.ofSeconds(2);

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true,
                    DcsCapabilities.Expiry.STORE,
                    TTL_MIN,
                    Duration.ofSeconds(1),
                    true,
                    false);

    private static final String NOT_OWNED =
            "the key is owned by another session or no longer exists";

    /// The maximum number of renewals in one call, if the Raft term keeps changing.
    private static final int RENEWALS_MAX = 3;

    /// The maximum number of keys in one read. It is far more than members write, and small enough
    /// for the heap.
    private static final int KEYS_MAX = 5_000;

    private final Etcd3Client client;
    private final Runnable release;
    private final EtcdKeys keys;
    private final KeyCache cache = new KeyCache();
    private final Etcd3Watch watch;
    private final AccessDenial denial = new AccessDenial();

    /// Whether other clients store so much below the cluster's prefix that it cannot be read in one
    /// request.
    private volatile boolean hasTooManyKeys;

    Etcd3Store(Etcd3Client client, KeyPaths paths) {
        this(client, paths, client::close);
    }

    /// @param release called by [#close], to close a connection that no other client shares
    Etcd3Store(Etcd3Client client, KeyPaths paths, Runnable release) {
        this.release = release;
        this.client = client;
        this.keys = new EtcdKeys(paths);
        this.watch = new Etcd3Watch(client, keys, cache);
    }

    @Override
    public void reload(ConfigDocument section) {
        client.reload(EtcdSettings.of(Etcd3Provider.SECTION, section));
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    // ---- keys

    @Override
    public Range range(Deadline by) throws InterruptedException {
        long known = cache.resumeRevision();
        long askedAt = client.time().nanos();
        Reply<RangeResponse> reply = hasTooManyKeys ? ownKeys(by) : allKeys(by);
        client.version().record(reply instanceof Reply.Answered, client.time());
        denial.record(
                reply instanceof Reply.Denied<RangeResponse>(var status, String problem)
                                && EtcdAuthentication.isDenial(status)
                        ? problem
                        : null);
        return switch (reply) {
            case Reply.Answered<RangeResponse>(RangeResponse answer) -> {
                List<Entry> entries = keys.entries(answer.getKvsList());
                if (!cache.recordRead(entries, answer.getHeader().getRevision(), known, askedAt)) {
                    watch.restartStream();
                }
                yield new Range.Seen(entries);
            }
            case Reply.Denied<RangeResponse>(_, String problem) -> new Range.Unknown(problem);
            case Reply.NoResponse<RangeResponse>(String problem) -> new Range.Unknown(problem);
        };
    }

    /// Reads all keys below the prefix, or only the cluster's own if there are too many. A range
    /// request is preferred, because older etcd releases refuse even a read-only transaction while
    /// their database is full.
    private Reply<RangeResponse> allKeys(Deadline by) throws InterruptedException {
        RangeRequest request =
                RangeRequest.newBuilder()
                        .setKey(keys.first())
                        .setRangeEnd(keys.end())
                        .setLimit(KEYS_MAX)
                        .build();
        Reply<RangeResponse> reply =
                client.call(KVGrpc.getRangeMethod(), request, RetryPolicy.HARMLESS, by);
        boolean tooMuch =
                switch (reply) {
                    case Reply.Answered<RangeResponse>(RangeResponse answer) -> answer.getMore();
                    case Reply.Denied<RangeResponse>(Status status, _) ->
                            status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
                    case Reply.NoResponse<RangeResponse> _ -> false;
                };
        if (!tooMuch) {
            return reply;
        }
        hasTooManyKeys = true;
        return ownKeys(by);
    }

    private Reply<RangeResponse> ownKeys(Deadline by) throws InterruptedException {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        keys.ownKeyRequests()
                .forEach(range -> txn.addSuccess(RequestOp.newBuilder().setRequestRange(range)));
        return switch (client.call(KVGrpc.getTxnMethod(), txn.build(), RetryPolicy.HARMLESS, by)) {
            case Reply.Answered<TxnResponse>(TxnResponse answer) -> {
                RangeResponse.Builder all =
                        RangeResponse.newBuilder().setHeader(answer.getHeader());
                answer.getResponsesList()
                        .forEach(part -> all.addAllKvs(part.getResponseRange().getKvsList()));
                yield new Reply.Answered<>(all.build());
            }
            case Reply.Denied<TxnResponse>(Status status, String problem) -> {
                hasTooManyKeys = false;
                yield new Reply.Denied<>(status, problem);
            }
            case Reply.NoResponse<TxnResponse>(String problem) -> new Reply.NoResponse<>(problem);
        };
    }

    @Override
    public List<Finding> problems() {
        return Stream.concat(denial.problems().stream(), client.problems().stream()).toList();
    }

    @Override
    public @Nullable List<Entry> watchedEntries(Duration within) {
        return cache.delivered(client.time().nanos(), within);
    }

    @Override
    public WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException {
        long lease = session == null ? EtcdKeys.NO_LEASE : number(session.id());
        if (session != null && lease == EtcdKeys.NO_LEASE) {
            return new WriteResult.Refused(SESSION_LOST);
        }
        PutRequest.Builder put =
                PutRequest.newBuilder()
                        .setKey(keys.absolute(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .setLease(lease);
        TxnRequest.Builder txn =
                TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
        if (!addPrecondition(txn, key, when)) {
            return new WriteResult.Refused("invalid key revision");
        }
        return commit(txn.build(), "the key does not match the write precondition", by);
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by)
            throws InterruptedException {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(deletion(key));
        // If etcd cannot have issued the revision, the deletion succeeds only if the key is already
        // missing.
        if (!addPrecondition(txn, key, when)) {
            addPrecondition(txn, key, Precondition.absent());
        }
        txn.addFailure(
                RequestOp.newBuilder()
                        .setRequestRange(
                                RangeRequest.newBuilder()
                                        .setKey(keys.absolute(key))
                                        .setCountOnly(true)));
        return switch (txn(txn.build(), by)) {
            case Reply.Answered<TxnResponse>(TxnResponse answer) ->
                    answer.getSucceeded()
                                    || answer.getResponses(0).getResponseRange().getCount() == 0
                            ? applied(answer)
                            : new WriteResult.Refused(
                                    "the key does not match the write precondition");
            case Reply.Denied<TxnResponse>(_, String problem) -> new WriteResult.Unknown(problem);
            case Reply.NoResponse<TxnResponse>(String problem) -> new WriteResult.Unknown(problem);
        };
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by)
            throws InterruptedException {
        RangeRequest request = RangeRequest.newBuilder().setKey(keys.absolute(key)).build();
        return switch (client.call(KVGrpc.getRangeMethod(), request, RetryPolicy.HARMLESS, by)) {
            case Reply.Answered<RangeResponse>(RangeResponse answer) ->
                    isOwned(answer, session)
                            // Any concurrent write, including one by this client, changes the
                            // revision.
                            ? commit(
                                    TxnRequest.newBuilder()
                                            .addCompare(
                                                    revisionEquals(
                                                            key, answer.getKvs(0).getModRevision()))
                                            .addSuccess(deletion(key))
                                            .build(),
                                    NOT_OWNED,
                                    by)
                            : new WriteResult.Refused(NOT_OWNED);
            case Reply.Denied<RangeResponse>(_, String problem) -> new WriteResult.Unknown(problem);
            case Reply.NoResponse<RangeResponse>(String problem) ->
                    new WriteResult.Unknown(problem);
        };
    }

    private static boolean isOwned(RangeResponse answer, Session session) {
        return answer.getKvsCount() == 1
                && answer.getKvs(0).getLease() == number(session.id())
                && answer.getKvs(0).getLease() != EtcdKeys.NO_LEASE;
    }

    private Compare.Builder revisionEquals(String key, long revision) {
        return Compare.newBuilder()
                .setKey(keys.absolute(key))
                .setResult(Compare.CompareResult.EQUAL)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision);
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        DeleteRangeRequest all =
                DeleteRangeRequest.newBuilder()
                        .setKey(keys.first())
                        .setRangeEnd(keys.end())
                        .build();
        return commit(
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(all))
                        .build(),
                "",
                by);
    }

    private RequestOp deletion(String key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(keys.absolute(key)))
                .build();
    }

    /// Adds the precondition to the transaction.
    ///
    /// @return false for a revision that etcd cannot have issued
    private boolean addPrecondition(TxnRequest.Builder txn, String key, Precondition when) {
        Compare.Builder compare =
                Compare.newBuilder()
                        .setKey(keys.absolute(key))
                        .setResult(Compare.CompareResult.EQUAL);
        switch (when) {
            case Precondition.Absent _ ->
                    txn.addCompare(
                            Compare.newBuilder()
                                    .setKey(keys.absolute(key))
                                    .setResult(Compare.CompareResult.EQUAL)
                                    .setTarget(Compare.CompareTarget.CREATE)
                                    .setCreateRevision(0));
            case Precondition.At(Revision revision) -> {
                long number = number(revision.value());
                if (number <= 0) {
                    return false;
                }
                txn.addCompare(compare.setTarget(Compare.CompareTarget.MOD).setModRevision(number));
            }
            case Precondition.Whatever _ -> {}
        }
        return true;
    }

    private WriteResult commit(TxnRequest request, String refusal, Deadline by)
            throws InterruptedException {
        return switch (txn(request, by)) {
            case Reply.Answered<TxnResponse>(TxnResponse answer) ->
                    answer.getSucceeded() ? applied(answer) : new WriteResult.Refused(refusal);
            case Reply.Denied<TxnResponse>(Status status, String problem) ->
                    status.getCode() == Status.Code.NOT_FOUND
                            ? new WriteResult.Refused(SESSION_LOST)
                            : new WriteResult.Unknown(problem);
            case Reply.NoResponse<TxnResponse>(String problem) -> new WriteResult.Unknown(problem);
        };
    }

    private Reply<TxnResponse> txn(TxnRequest request, Deadline by) throws InterruptedException {
        long askedAt = client.time().nanos();
        Reply<TxnResponse> reply =
                client.call(KVGrpc.getTxnMethod(), request, RetryPolicy.NEVER, by);
        if (reply instanceof Reply.Answered<TxnResponse>(TxnResponse answer)
                && answer.getSucceeded()) {
            cache.recordWrite(answer.getHeader().getRevision(), askedAt);
        }
        return reply;
    }

    private static WriteResult applied(TxnResponse answer) {
        return new WriteResult.Applied(Revision.of(answer.getHeader().getRevision()));
    }

    // ---- sessions

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        // If the request is sent twice, one of the two leases stays unused and expires.
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder()
                        .setTTL(Math.max(1, ttl.plusMillis(999).toSeconds()))
                        .build();
        return switch (client.call(
                LeaseGrpc.getLeaseGrantMethod(), request, RetryPolicy.HARMLESS, by)) {
            case Reply.Answered<LeaseGrantResponse>(LeaseGrantResponse answer) ->
                    answer.getError().isEmpty()
                            ? new SessionResult.Granted(session(answer.getID(), answer.getTTL()))
                            : new SessionResult.Lost(answer.getError());
            case Reply.Denied<LeaseGrantResponse>(_, String problem) ->
                    new SessionResult.Unknown(problem);
            case Reply.NoResponse<LeaseGrantResponse>(String problem) ->
                    new SessionResult.Unknown(problem);
        };
    }

    /// Renews a session that a leader lease depends on. A renewal does not go through Raft, so a
    /// stalled former etcd leader can acknowledge it while the new leader lets the lease expire.
    /// The renewal is therefore accepted only if a linearizable read afterwards finds the same Raft
    /// term. Any later leader restarts the TTL.
    @Override
    public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        RangeRequest request =
                RangeRequest.newBuilder()
                        .setKey(ownedKey == null ? keys.first() : keys.absolute(ownedKey))
                        .build();
        for (int attempt = 0; attempt < RENEWALS_MAX; attempt++) {
            Renewal renewal = keepAlive(session, by);
            if (!(renewal.result() instanceof SessionResult.Granted(Session renewed))) {
                return renewal.result();
            }
            long askedAt = client.time().nanos();
            switch (client.call(KVGrpc.getRangeMethod(), request, RetryPolicy.HARMLESS, by)) {
                case Reply.Answered<RangeResponse>(RangeResponse answer) -> {
                    cache.answered(answer.getHeader().getRevision(), askedAt);
                    if (answer.getHeader().getRaftTerm() == renewal.term()) {
                        return ownedKey == null || isOwned(answer, renewed)
                                ? renewal.result()
                                : new SessionResult.NotOwner(renewed, NOT_OWNED);
                    }
                }
                case Reply.Denied<RangeResponse>(_, String problem) -> {
                    return new SessionResult.Unknown(problem);
                }
                case Reply.NoResponse<RangeResponse>(String problem) -> {
                    return new SessionResult.Unknown(problem);
                }
            }
        }
        return new SessionResult.Unknown("the lease was renewed only by a former etcd leader");
    }

    /// Renews a session without the confirming read, because no fencing depends on this renewal. It
    /// therefore does not show that the cache is current.
    @Override
    public SessionResult keepSession(Session session, Deadline by) throws InterruptedException {
        return keepAlive(session, by).result();
    }

    /// The result of a lease renewal.
    ///
    /// @param term the Raft term that the server knew before it renewed the lease
    private record Renewal(SessionResult result, long term) {}

    private Renewal keepAlive(Session session, Deadline by) throws InterruptedException {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(number(session.id())).build();
        return switch (client.call(
                LeaseGrpc.getLeaseKeepAliveMethod(), request, RetryPolicy.HARMLESS, by)) {
            case Reply.Answered<LeaseKeepAliveResponse>(LeaseKeepAliveResponse answer) ->
                    new Renewal(
                            answer.getTTL() <= 0
                                    ? new SessionResult.Lost(SESSION_LOST)
                                    : new SessionResult.Granted(
                                            session(answer.getID(), answer.getTTL())),
                            answer.getHeader().getRaftTerm());
            case Reply.Denied<LeaseKeepAliveResponse>(Status status, String problem) ->
                    new Renewal(
                            status.getCode() == Status.Code.NOT_FOUND
                                    ? new SessionResult.Lost(SESSION_LOST)
                                    : new SessionResult.Unknown(problem),
                            0);
            case Reply.NoResponse<LeaseKeepAliveResponse>(String problem) ->
                    new Renewal(new SessionResult.Unknown(problem), 0);
        };
    }

    private static Session session(long id, long ttlSeconds) {
        return new Session(Long.toString(id), Duration.ofSeconds(ttlSeconds));
    }

    /// Parses a lease ID or revision. Returns zero for any other text.
    private static long number(String token) {
        try {
            return Long.parseLong(token);
        } catch (NumberFormatException e) {
            return EtcdKeys.NO_LEASE;
        }
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        return watch.add(wakeUps);
    }

    @Override
    public void close() {
        watch.close();
        release.run();
    }
}
