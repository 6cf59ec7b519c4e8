package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.LeaderWrites;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.dcs.codec.ClusterDecoder;
import io.tamada.dcs.etcd.Etcd2Reply.Answered;
import io.tamada.dcs.etcd.Etcd2Reply.Node;
import io.tamada.dcs.internal.AccessDenial;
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
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores one cluster through the etcd v2 API, which has no sessions: each key has its own TTL.
///
/// A renewal resets the TTL without notifying watchers. It is conditional on the revision from the
/// previous renewal, so it never extends a key that another client wrote. The creation index of the
/// leader key identifies a lease.
final class Etcd2Store implements DistributedConfigStore {

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true,
                    DcsCapabilities.Expiry.STORE,
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    true,
                    false);

    private static final String LEADER = KeyPaths.key(DcsKey.LEADER);

    /// The revision reported for a key that does not exist.
    private static final Revision GONE = new Revision("gone");

    /// Quorum reads go through etcd's log, so they include every earlier write.
    private static final Map<String, String> RECURSIVE_QUORUM_READ =
            Map.of("recursive", "true", "quorum", "true");

    private final Etcd2Http http;
    private final Runnable release;
    private final Etcd2Watch watch;
    private final KeyPaths paths;
    private final OwnName self;
    private final AccessDenial denial = new AccessDenial();
    private final ClusterDecoder decoder = new ClusterDecoder();
    private final LeaderWrites leaderWrites = new LeaderWrites(this::range, this::putIf);
    private volatile Duration ttl;

    /// Whether the member key was written and has not been found missing since.
    private volatile boolean published;

    /// The latest grant. Each renewal changes the revision of the leader key.
    private volatile @Nullable LeaseGrant lastGrant;

    /// Whether a renewal got no response, so that the key's revision may differ from the known one.
    private volatile boolean revisionUncertain;

    /// @param member the local member; null for a tool
    Etcd2Store(Etcd2Http http, KeyPaths paths, @Nullable MemberName member, Duration ttl) {
        this(http, paths, member, ttl, http::close);
    }

    /// @param release called by [#close], to close a connection that no other client shares
    Etcd2Store(
            Etcd2Http http,
            KeyPaths paths,
            @Nullable MemberName member,
            Duration ttl,
            Runnable release) {
        this.release = release;
        this.http = http;
        this.paths = paths;
        this.self = new OwnName(member);
        this.watch = new Etcd2Watch(http, paths);
        this.ttl = ttl;
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    // ---- keys

    @Override
    public List<Finding> problems() {
        return Stream.concat(denial.problems().stream(), http.problems().stream()).toList();
    }

    @Override
    public ReadResult read(Deadline by) throws InterruptedException {
        return switch (range(by)) {
            case Range.Unknown(String problem) -> new ReadResult.Unknown(problem);
            case Range.Seen(List<Entry> entries) -> {
                leaderWrites.seen(entries);
                yield new ReadResult.Seen(decoder.decode(entries));
            }
        };
    }

    private Range range(Deadline by) throws InterruptedException {
        Etcd2Reply reply = http.list(paths, RECURSIVE_QUORUM_READ, by);
        denial.record(reply instanceof Answered a && a.isDenial() ? a.problem() : null);
        return switch (reply) {
            case Etcd2Reply.NoResponse(String problem, _) -> new Range.Unknown(problem);
            case Answered answered when answered.error() == Etcd2Reply.NO_SUCH_KEY ->
                    new Range.Seen(List.of());
            case Answered answered when !answered.isOk() -> new Range.Unknown(answered.problem());
            case Answered answered when answered.node() == null ->
                    new Range.Unknown(answered.server() + " returned no readable list of keys");
            case Answered answered -> {
                List<Entry> entries = new ArrayList<>();
                collect(answered.node(), entries);
                yield new Range.Seen(entries);
            }
        };
    }

    private void collect(@Nullable Node node, List<Entry> entries) {
        if (node == null) {
            return;
        }
        String key = paths.relative(node.path());
        if (key != null && node.value() != null) {
            entries.add(
                    new Entry(
                            key,
                            node.value(),
                            Revision.of(node.modified()),
                            node.expires() ? Long.toString(node.created()) : null));
        }
        node.children().forEach(child -> collect(child, entries));
    }

    @Override
    public WriteResult write(DcsEntry entry, Precondition when, Deadline by)
            throws InterruptedException {
        String key = KeyPaths.key(entry.key());
        String text = ClusterCodec.encode(entry);
        if (entry instanceof DcsEntry.Member(var status)) {
            self.require(status.name());
            WriteResult result = putIf(key, text, when, Map.of("ttl", seconds(ttl)), by);
            if (result.isApplied()) {
                published = true;
            }
            return result;
        }
        return LeaderWrites.covers(key, when)
                ? leaderWrites.overwrite(key, text, by)
                : putIf(key, text, when, by);
    }

    private WriteResult putIf(String key, String text, Precondition when, Deadline by)
            throws InterruptedException {
        return putIf(key, text, when, Map.of(), by);
    }

    private WriteResult putIf(
            String key, String text, Precondition when, Map<String, String> options, Deadline by)
            throws InterruptedException {
        Map<String, String> query = new HashMap<>(options);
        return addPrecondition(query, when)
                ? toWriteResult(put(key, query, text, by))
                : new WriteResult.Refused("invalid key revision");
    }

    @Override
    public WriteResult delete(DcsKey key, Precondition when, Deadline by)
            throws InterruptedException {
        Map<String, String> query = new HashMap<>();
        if (when instanceof Precondition.Absent || !addPrecondition(query, when)) {
            return switch (readKey(KeyPaths.key(key), by)) {
                case Answered answered when answered.isOk() ->
                        new WriteResult.Refused("the key exists");
                case Etcd2Reply reply -> toDeleteResult(reply);
            };
        }
        WriteResult result =
                toDeleteResult(http.write("DELETE", path(KeyPaths.key(key)), query, null, by));
        if (self.is(key) && !(result instanceof WriteResult.Refused)) {
            published = false;
        }
        return result;
    }

    @Override
    public WriteResult deleteCluster(Deadline by) throws InterruptedException {
        return toDeleteResult(
                http.write(
                        "DELETE",
                        Etcd2Http.keyUrlPath(paths.base()),
                        Map.of("recursive", "true"),
                        null,
                        by));
    }

    private Etcd2Reply put(String key, Map<String, String> query, String value, Deadline by)
            throws InterruptedException {
        return http.write("PUT", path(key), query, value, by);
    }

    private Etcd2Reply readKey(String key, Deadline by) throws InterruptedException {
        return http.read(path(key), Map.of("quorum", "true"), by);
    }

    private String path(String key) {
        return Etcd2Http.keyUrlPath(paths.absolute(key));
    }

    /// Adds the precondition to the query parameters.
    ///
    /// @return false for a revision that etcd cannot have issued; etcd would treat zero as no
    ///   condition
    private static boolean addPrecondition(Map<String, String> query, Precondition when) {
        switch (when) {
            case Precondition.Absent _ -> query.put("prevExist", "false");
            case Precondition.At(Revision revision) -> {
                if (!revision.value().matches("[1-9][0-9]{0,17}")) {
                    return false;
                }
                query.put("prevIndex", revision.value());
            }
            case Precondition.Whatever _ -> {}
        }
        return true;
    }

    private static WriteResult toWriteResult(Etcd2Reply reply) {
        return switch (reply) {
            case Etcd2Reply.NoResponse(String problem, _) -> new WriteResult.Unknown(problem);
            case Answered answered when answered.isRefusal() ->
                    new WriteResult.Refused("the key does not match the write precondition");
            case Answered answered -> {
                Node node = answered.isOk() ? answered.node() : null;
                yield node == null
                        ? new WriteResult.Unknown(answered.problem())
                        : new WriteResult.Applied(Revision.of(node.modified()));
            }
        };
    }

    /// Deleting a missing key succeeds.
    private static WriteResult toDeleteResult(Etcd2Reply reply) {
        return reply instanceof Answered answered && answered.error() == Etcd2Reply.NO_SUCH_KEY
                ? new WriteResult.Applied(GONE)
                : toWriteResult(reply);
    }

    private static String seconds(Duration time) {
        return Long.toString(Math.max(1, time.plusMillis(999).toSeconds()));
    }

    // ---- the leader key

    @Override
    public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
            throws InterruptedException {
        self.require(request.holder());
        Duration wanted = request.ttl();
        ttl = wanted;
        Map<String, String> create = Map.of("prevExist", "false", "ttl", seconds(wanted));
        Etcd2Reply created = put(LEADER, create, request.holder().value(), by);
        if (!isRefusal(created)) {
            return toLeaseResult(created, request.holder(), wanted);
        }
        // This member may own the key, through an earlier call whose response was lost or an
        // earlier agent process. Taking it over is safe: names are unique, and both processes
        // manage the same server.
        return switch (readKey(LEADER, by)) {
            case Etcd2Reply.NoResponse(String problem, _) -> new LeaseResult.Unknown(problem);
            case Answered found when found.error() == Etcd2Reply.NO_SUCH_KEY ->
                    new LeaseResult.Refused(
                            "the leader key existed during the attempt and has since been removed");
            case Answered found -> {
                Node key = found.isOk() ? found.node() : null;
                if (key == null) {
                    yield new LeaseResult.Unknown(found.problem());
                }
                yield request.mode() == LeaseRequest.Mode.TAKE
                                || request.holder().value().equals(key.value())
                        ? toLeaseResult(
                                swapLeaderKey(key.modified(), request, by),
                                request.holder(),
                                wanted)
                        : new LeaseResult.Refused("the leader key is held by " + key.value());
            }
        };
    }

    private Etcd2Reply swapLeaderKey(long revision, LeaseRequest request, Deadline by)
            throws InterruptedException {
        return put(
                LEADER,
                Map.of("prevIndex", Long.toString(revision), "ttl", seconds(request.ttl())),
                request.holder().value(),
                by);
    }

    private static boolean isRefusal(Etcd2Reply reply) {
        return reply instanceof Answered answered && answered.isRefusal();
    }

    /// Converts the reply to a write of the leader key into a result, and records the grant if
    /// there is one.
    ///
    /// @param wanted the requested TTL, which etcd grants unchanged
    private LeaseResult toLeaseResult(Etcd2Reply reply, MemberName holder, Duration wanted) {
        return switch (reply) {
            case Etcd2Reply.NoResponse(String problem, _) -> new LeaseResult.Unknown(problem);
            case Answered answered when answered.isRefusal() ->
                    new LeaseResult.Refused(
                            "the leader key is held by another member or no longer exists");
            case Answered answered -> {
                Node key = answered.isOk() ? answered.node() : null;
                if (key == null) {
                    yield new LeaseResult.Unknown(answered.problem());
                }
                LeaseGrant grant =
                        new LeaseGrant(
                                holder,
                                Revision.of(key.modified()),
                                Long.toString(key.created()),
                                Duration.ofSeconds(Long.parseLong(seconds(wanted))));
                lastGrant = grant;
                leaderWrites.leadsAs(holder);
                revisionUncertain = false;
                yield new LeaseResult.Granted(grant);
            }
        };
    }

    @Override
    public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        LeaseGrant held = renewal.held();
        self.require(held.holder());
        ttl = renewal.ttl();
        LeaseResult result = renewLeaderOnce(renewal, by);
        if (result instanceof LeaseResult.Unknown && !by.hasPassed()) {
            // A renewal whose response was lost may have changed the revision, so try once more.
            result = renewLeaderOnce(renewal, by);
        }
        if (result instanceof LeaseResult.Granted && published) {
            // The result is ignored, because the next read of the cluster shows whether the member
            // key still exists.
            var _ = renew(KeyPaths.key(DcsKey.member(held.holder())), null, renewal.ttl(), by);
        }
        return result;
    }

    private LeaseResult renewLeaderOnce(LeaseRenewal renewal, Deadline by)
            throws InterruptedException {
        LeaseGrant held = renewal.held();
        LeaseResult result =
                toLeaseResult(
                        changeLeaderKey(
                                held, revision -> renew(LEADER, revision, renewal.ttl(), by), by),
                        held.holder(),
                        renewal.ttl());
        if (result instanceof LeaseResult.Unknown) {
            revisionUncertain = true;
        }
        return result;
    }

    /// Returns the last known revision of this lease's key.
    private Revision revision(LeaseGrant held) {
        LeaseGrant newest = lastGrant;
        return newest != null && newest.session().equals(held.session())
                ? newest.revision()
                : held.revision();
    }

    private interface Change {
        Etcd2Reply at(Revision revision) throws InterruptedException;
    }

    /// Changes the leader key if it still belongs to this lease. After a renewal whose response was
    /// lost, a refusal may only mean that the revision changed, so the key is read. If it cannot be
    /// read, its owner is unknown.
    private Etcd2Reply changeLeaderKey(LeaseGrant held, Change change, Deadline by)
            throws InterruptedException {
        Etcd2Reply reply = change.at(revision(held));
        if (!revisionUncertain || !isRefusal(reply)) {
            return reply;
        }
        Etcd2Reply found = readKey(LEADER, by);
        Node key = found instanceof Answered answered && answered.isOk() ? answered.node() : null;
        if (key == null) {
            return found;
        }
        return held.holder().value().equals(key.value())
                        && held.session().equals(Long.toString(key.created()))
                ? change.at(Revision.of(key.modified()))
                : reply;
    }

    /// Resets the TTL of a key.
    ///
    /// @param revision the required revision; null for any
    private Etcd2Reply renew(String key, @Nullable Revision revision, Duration time, Deadline by)
            throws InterruptedException {
        Map<String, String> query = new HashMap<>();
        query.put("refresh", "true");
        query.put("ttl", seconds(time));
        if (revision == null) {
            query.put("prevExist", "true");
        } else {
            query.put("prevIndex", revision.value());
        }
        return http.refresh(path(key), query, by);
    }

    @Override
    public WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException {
        self.require(held.holder());
        leaderWrites.leadsAs(null);
        return toWriteResult(
                changeLeaderKey(
                        held,
                        revision ->
                                http.write(
                                        "DELETE",
                                        path(LEADER),
                                        Map.of("prevIndex", revision.value()),
                                        null,
                                        by),
                        by));
    }

    // ---- the member key

    @Override
    public WriteResult keepSession(Duration wanted, Deadline by) throws InterruptedException {
        MemberName member = self.required();
        ttl = wanted;
        if (!published) {
            return read(by) instanceof ReadResult.Unknown(String problem)
                    ? new WriteResult.Unknown(problem)
                    : new WriteResult.Applied(GONE);
        }
        return switch (toWriteResult(
                renew(KeyPaths.key(DcsKey.member(member)), null, wanted, by))) {
            case WriteResult.Applied _ -> new WriteResult.Applied(GONE);
            case WriteResult.Unknown unknown -> unknown;
            case WriteResult.Refused _ -> {
                published = false;
                yield new WriteResult.Refused(
                        "the member key no longer exists and must be written again");
            }
        };
    }

    @Override
    public void reload(ConfigDocument section) {
        http.reload(EtcdSettings.of(Etcd2Provider.SECTION, section));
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
