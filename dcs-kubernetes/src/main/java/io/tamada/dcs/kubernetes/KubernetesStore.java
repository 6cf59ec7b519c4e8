package io.tamada.dcs.kubernetes;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.dcs.codec.ClusterDecoder;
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
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores one cluster in the annotations of ConfigMaps or Endpoints objects and of the members'
/// pods.
final class KubernetesStore implements DistributedConfigStore {

    private static final Revision GONE = new Revision("gone");
    private static final String NO_POD = "pod not found";

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    false,
                    DcsCapabilities.Expiry.OBSERVERS,
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(1),
                    true,
                    false);

    private final KubernetesSettings settings;
    private final AnnotationLayout layout;
    private final OwnName member;
    private final KubernetesApi api;
    private final Runnable release;
    private final AccessDenial denial = new AccessDenial();
    private final KubeObjects objects;
    private final KubeObjects pods;
    private final LeaderClock clock;
    private final Leadership leadership;
    private final ClusterDecoder decoder = new ClusterDecoder();
    private final ChangeHints hints;

    private final Routing routing;

    private volatile boolean closed;

    /// @param member the local member, whose name is the pod name; null for a tool
    /// @param ttl the TTL for a leader record that has none
    /// @param release called by [#close], to close a connection that no other client shares
    KubernetesStore(
            KubernetesSettings settings,
            KubernetesApi api,
            KubernetesProvider.Cluster cluster,
            @Nullable MemberName member,
            Duration ttl,
            TimeSource time,
            Runnable release) {
        Map<String, String> clusterLabels = cluster.labels(settings);
        this.release = release;
        this.settings = settings;
        this.layout = new AnnotationLayout(cluster.prefix(), settings.endpoint() != null);
        this.member = new OwnName(member);
        this.api = api;
        this.clock = new LeaderClock(time, ttl);
        this.hints = new ChangeHints(this::entries, clock);
        String leader = layout.object(DcsKey.Single.LEADER);
        this.objects =
                new KubeObjects(
                        api,
                        KubeObjects.Kind.ofCluster(settings, clusterLabels),
                        new KubeObjects.Listener() {
                            @Override
                            public void changed(ObjectCache now) {
                                clock.observe(now.objects().get(leader));
                                hints.notifyChanges();
                            }

                            @Override
                            public void connectionChanged() {
                                hints.notifySubscribers(WakeUps.Hint.CONNECTION);
                            }
                        },
                        time);
        this.pods =
                new KubeObjects(
                        api,
                        KubeObjects.Kind.ofPods(settings, clusterLabels),
                        new KubeObjects.Listener() {
                            @Override
                            public void changed(ObjectCache now) {
                                hints.notifyChanges();
                            }

                            @Override
                            public void connectionChanged() {
                                // The other watch reports the same event.
                            }
                        },
                        time);
        this.leadership = new Leadership(objects, leader, clock, time);
        this.routing = new Routing(settings, pods, time);
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public ReadResult read(Deadline by) throws InterruptedException {
        api.findServers(by);
        var _ = api.takeDenial();
        String problem = pods.list(by);
        if (problem == null) {
            problem = objects.list(by);
        }
        denial.record(problem == null ? null : api.takeDenial());
        return problem == null
                ? new ReadResult.Seen(decoder.decode(entries()))
                : new ReadResult.Unknown(problem);
    }

    /// Uses the cache while the watches deliver the leader's renewals, which shows that they also
    /// deliver all other changes.
    @Override
    public ReadResult readRecent(Deadline by) throws InterruptedException {
        ReadResult result =
                !closed && objects.isLive() && pods.isLive() && clock.isFresh()
                        ? new ReadResult.Seen(decoder.decode(entries()))
                        : read(by);
        if (result instanceof ReadResult.Seen) {
            routing.label(false, by);
        }
        return result;
    }

    @Override
    public List<Finding> problems() {
        return Stream.of(denial.problems(), leadership.problems(), routing.problems())
                .flatMap(List::stream)
                .toList();
    }

    private List<Entry> entries() {
        List<Entry> entries = layout.entries(objects.cache(), pods.cache());
        LeaderRecord leader = clock.current();
        if (leader != null) {
            String lease = leader.acquireTime();
            entries.add(
                    new Entry(
                            KeyPaths.key(DcsKey.LEADER),
                            leader.leader(),
                            new Revision(lease),
                            lease));
        }
        return entries;
    }

    // ---- entries

    @Override
    public WriteResult write(DcsEntry entry, Precondition when, Deadline by)
            throws InterruptedException {
        String text = ClusterCodec.encode(entry);
        return switch (entry.key()) {
            case DcsKey.Single key -> put(key, text, when, by);
            case DcsKey.Member _ -> publish(((DcsEntry.Member) entry).status(), text, when, by);
        };
    }

    @Override
    public WriteResult delete(DcsKey key, Precondition when, Deadline by)
            throws InterruptedException {
        return switch (key) {
            case DcsKey.Single single -> put(single, null, when, by);
            case DcsKey.Member(MemberName name) -> {
                routing.published(null);
                Map<String, @Nullable String> nothing =
                        Collections.singletonMap(AnnotationLayout.MEMBER, null);
                yield toWriteResult(
                        pods.edit(
                                name.value(),
                                pod ->
                                        pod == null
                                                ? new ObjectEdit.Refuse("pod not found: " + name)
                                                : ObjectEdit.Put.of(nothing, false),
                                by),
                        _ -> GONE);
            }
        };
    }

    /// Writes or deletes one of the cluster's keys.
    ///
    /// @param text null to delete the key
    private WriteResult put(
            DcsKey.Single key, @Nullable String text, Precondition when, Deadline by)
            throws InterruptedException {
        String name = layout.object(key);
        boolean ofLeader = key == DcsKey.Single.STATUS || key == DcsKey.Single.HISTORY;
        ObjectEdit.EditFunction editFunction =
                now -> {
                    if (ofLeader && text != null && leadership.isLost()) {
                        return new ObjectEdit.Refuse(
                                "this member no longer holds the leader lease");
                    }
                    Entry present = AnnotationLayout.entry(key, now);
                    String failure = preconditionFailure(present, when);
                    if (failure != null && !(text == null && present == null)) {
                        return new ObjectEdit.Refuse(failure);
                    }
                    Map<String, @Nullable String> annotations = new LinkedHashMap<>();
                    annotations.putAll(layout.protection(key));
                    if (now == null && name.equals(layout.object(DcsKey.Single.LEADER))) {
                        annotations.putAll(leadership.annotations());
                    }
                    annotations.putAll(layout.annotations(key, text));
                    // A request that arrives after its timeout must not erase a later leader's
                    // state.
                    boolean guarded = ofLeader || !(when instanceof Precondition.Whatever);
                    return ObjectEdit.Put.of(annotations, guarded);
                };
        ObjectEdit.Result result = objects.edit(name, editFunction, by);
        if (result instanceof ObjectEdit.Result.Done(_, boolean created)
                && created
                && settings.endpoint() != null
                && name.equals(layout.object(DcsKey.Single.CONFIG))) {
            createService(name, by);
        }
        return toWriteResult(
                result,
                after -> {
                    Entry now = AnnotationLayout.entry(key, after);
                    return now == null ? GONE : now.revision();
                });
    }

    /// Creates a headless Service as a second [protection][AnnotationLayout#protection] of an
    /// Endpoints object. This is done only for the configuration object, because Patroni creates
    /// only that Service and Kubernetes operators delete no other.
    private void createService(String name, Deadline by) throws InterruptedException {
        Map<String, Object> service =
                Map.of(
                        "metadata", Map.of("name", name, "labels", objects.kind().clusterLabels()),
                        "spec", Map.of("clusterIP", "None"));
        String problem =
                switch (api.sendRequest(
                        ApiRequest.create(settings.namespace(), "services", service), by)) {
                    // A missing permission has been logged.
                    case ApiReply.Answered answered ->
                            answered.isOk() || answered.isConflict() || answered.lacksPermission()
                                    ? null
                                    : answered.problem();
                    case ApiReply.NoResponse none -> none.problem();
                };
        if (problem != null) {
            var _ =
                    api.errorLog()
                            .logOnce(
                                    "could not create the optional headless Service "
                                            + name
                                            + ": "
                                            + problem);
        }
    }

    /// Returns why the precondition fails, or null if it holds.
    private static @Nullable String preconditionFailure(
            @Nullable Entry present, Precondition when) {
        return switch (when) {
            case Precondition.Whatever _ -> null;
            case Precondition.Absent _ -> present == null ? null : "the entry exists";
            case Precondition.At(Revision revision) ->
                    present != null && present.revision().equals(revision)
                            ? null
                            : "the entry was changed";
        };
    }

    /// Publishes the member's status on its pod, and updates the labels and endpoint that Services
    /// use.
    private WriteResult publish(MemberStatus status, String text, Precondition when, Deadline by)
            throws InterruptedException {
        String name = status.name().value();
        boolean serves = status.knownRole().filter(RoleLabels::isLeading).isPresent();
        routing.published(null);
        ObjectEdit.EditFunction editFunction =
                pod -> {
                    if (pod == null) {
                        return new ObjectEdit.Refuse(NO_POD);
                    }
                    String failure = preconditionFailure(AnnotationLayout.member(pod), when);
                    return failure != null
                            ? new ObjectEdit.Refuse(failure)
                            : new ObjectEdit.Put(
                                    Collections.singletonMap(AnnotationLayout.MEMBER, text),
                                    settings.roles().of(status, isLeader(name)),
                                    null,
                                    !(when instanceof Precondition.Whatever));
                };
        ObjectEdit.Result result = pods.edit(name, editFunction, by);
        if (result.equals(new ObjectEdit.Result.Refused(NO_POD))) {
            String problem =
                    "pod "
                            + name
                            + " not found in the namespace "
                            + settings.namespace()
                            + "; the member name must equal the pod name";
            return new WriteResult.Refused(api.errorLog().logOnce(problem));
        }
        if (result instanceof ObjectEdit.Result.Done) {
            routing.published(status);
        }
        LeaderEndpoint endpoint = settings.endpoint();
        if (endpoint != null && result instanceof ObjectEdit.Result.Done(KubeObject pod, _)) {
            leadership.routeClientsTo(serves ? endpoint.subsets(pod) : null, by);
        }
        return toWriteResult(
                result,
                after -> {
                    Entry now = AnnotationLayout.member(after);
                    return now == null ? GONE : now.revision();
                });
    }

    private boolean isLeader(String name) {
        LeaderRecord leader = clock.current();
        return leader != null && leader.leader().equals(name);
    }

    /// Sets the primary label once the lease is granted; clients find the primary by it. After an
    /// agent restart, the member may already be primary before the grant, and may not publish a new
    /// status for a long time.
    private LeaseResult labelIfGranted(LeaseResult result, Deadline by)
            throws InterruptedException {
        if (result instanceof LeaseResult.Granted) {
            routing.label(true, by);
        }
        return result;
    }

    static WriteResult toWriteResult(
            ObjectEdit.Result result, Function<KubeObject, Revision> revision) {
        return switch (result) {
            case ObjectEdit.Result.Done(KubeObject after, _) ->
                    new WriteResult.Applied(revision.apply(after));
            case ObjectEdit.Result.Refused(String reason) -> new WriteResult.Refused(reason);
            case ObjectEdit.Result.Denied(String problem) -> new WriteResult.Refused(problem);
            case ObjectEdit.Result.Unknown(String problem) -> new WriteResult.Unknown(problem);
        };
    }

    @Override
    public WriteResult deleteCluster(Deadline by) throws InterruptedException {
        if (read(by) instanceof ReadResult.Unknown(String problem)) {
            return new WriteResult.Unknown(problem);
        }
        for (KubeObject pod : pods.cache().objects().values()) {
            if (AnnotationLayout.member(pod) != null) {
                WriteResult gone =
                        delete(
                                DcsKey.member(MemberName.of(pod.name())),
                                Precondition.whatever(),
                                by);
                // A refusal is ignored: a Role for patronictl need not allow this, and the status
                // is deleted with its pod anyway.
                if (gone instanceof WriteResult.Unknown) {
                    return gone;
                }
            }
        }
        // Delete by name, because other objects have the cluster's labels too, such as the
        // ConfigMap with its settings.
        Set<String> state =
                Stream.of(DcsKey.Single.values()).map(layout::object).collect(Collectors.toSet());
        ObjectEdit.Result failed = objects.delete(state, by);
        return failed == null ? new WriteResult.Applied(GONE) : toWriteResult(failed, _ -> GONE);
    }

    // ---- the lease

    @Override
    public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
            throws InterruptedException {
        member.require(request.holder());
        return labelIfGranted(leadership.acquire(request, by), by);
    }

    @Override
    public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        member.require(renewal.held().holder());
        return closed
                ? new LeaseResult.Unknown("the DCS client is closed")
                : labelIfGranted(leadership.renew(renewal, by), by);
    }

    @Override
    public WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException {
        member.require(held.holder());
        return leadership.release(held, by);
    }

    /// Only checks that the pod exists. Kubernetes has no sessions: a member's status lasts as long
    /// as its pod.
    @Override
    public WriteResult keepSession(Duration ttl, Deadline by) throws InterruptedException {
        String name = member.required().value();
        KubeObjects.ObjectRead readResult = pods.read(name, by);
        if (readResult.problem() != null) {
            return toWriteResult(readResult.problem(), _ -> GONE);
        }
        return readResult.object() == null
                ? new WriteResult.Refused(NO_POD + ": " + name)
                : new WriteResult.Applied(new Revision(readResult.object().uid()));
    }

    // ---- changes

    @Override
    public Subscription watch(WakeUps wakeUps) {
        objects.startWatch();
        pods.startWatch();
        return hints.add(wakeUps);
    }

    @Override
    public void close() {
        closed = true;
        hints.close();
        objects.close();
        pods.close();
        release.run();
    }
}
