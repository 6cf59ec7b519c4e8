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
    private final Layout layout;
    private final OwnName member;
    private final Api api;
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
            Api api,
            KubernetesProvider.Cluster cluster,
            @Nullable MemberName member,
            Duration ttl,
            TimeSource time,
            Runnable release) {
        Map<String, String> clusterLabels = cluster.labels(settings);
        this.release = release;
        this.settings = settings;
        this.layout = new Layout(cluster.prefix(), settings.endpoint() != null);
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
                                clock.saw(now.objects().get(leader));
                                hints.look();
                            }

                            @Override
                            public void connection() {
                                hints.tell(WakeUps.Hint.CONNECTION);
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
                                hints.look();
                            }

                            @Override
                            public void connection() {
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
                        Collections.singletonMap(Layout.MEMBER, null);
                yield written(
                        pods.edit(
                                name.value(),
                                pod ->
                                        pod == null
                                                ? new Edit.Refuse("pod not found: " + name)
                                                : Edit.Put.of(nothing, false),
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
        Edit.Author author =
                now -> {
                    if (ofLeader && text != null && leadership.isLost()) {
                        return new Edit.Refuse("this member no longer holds the leader lease");
                    }
                    Entry present = Layout.entry(key, now);
                    String objection = objection(present, when);
                    if (objection != null && !(text == null && present == null)) {
                        return new Edit.Refuse(objection);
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
                    return Edit.Put.of(annotations, guarded);
                };
        Edit.Result result = objects.edit(name, author, by);
        if (result instanceof Edit.Result.Done(_, boolean created)
                && created
                && settings.endpoint() != null
                && name.equals(layout.object(DcsKey.Single.CONFIG))) {
            createService(name, by);
        }
        return written(
                result,
                after -> {
                    Entry now = Layout.entry(key, after);
                    return now == null ? GONE : now.revision();
                });
    }

    /// Creates a headless Service as a second [protection][Layout#protection] of an Endpoints object. This is done only for the configuration object, because Patroni creates only that Service and Kubernetes operators delete no other.
    private void createService(String name, Deadline by) throws InterruptedException {
        Map<String, Object> service =
                Map.of(
                        "metadata", Map.of("name", name, "labels", objects.kind().clusterLabels()),
                        "spec", Map.of("clusterIP", "None"));
        String problem =
                switch (api.ask(ApiRequest.create(settings.namespace(), "services", service), by)) {
                    // A missing permission has been logged.
                    case Answer.Answered answered ->
                            answered.isOk() || answered.isConflict() || answered.lacksPermission()
                                    ? null
                                    : answered.problem();
                    case Answer.NoResponse none -> none.problem();
                };
        if (problem != null) {
            var _ =
                    api.errorLog()
                            .about(
                                    "could not create the optional headless Service "
                                            + name
                                            + ": "
                                            + problem);
        }
    }

    /// Returns why the precondition fails, or null if it holds.
    private static @Nullable String objection(@Nullable Entry present, Precondition when) {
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
        Edit.Author author =
                pod -> {
                    if (pod == null) {
                        return new Edit.Refuse(NO_POD);
                    }
                    String objection = objection(Layout.member(pod), when);
                    return objection != null
                            ? new Edit.Refuse(objection)
                            : new Edit.Put(
                                    Collections.singletonMap(Layout.MEMBER, text),
                                    settings.roles().of(status, leads(name)),
                                    null,
                                    !(when instanceof Precondition.Whatever));
                };
        Edit.Result result = pods.edit(name, author, by);
        if (result.equals(new Edit.Result.Refused(NO_POD))) {
            String problem =
                    "pod "
                            + name
                            + " not found in the namespace "
                            + settings.namespace()
                            + "; the member name must equal the pod name";
            return new WriteResult.Refused(api.errorLog().about(problem));
        }
        if (result instanceof Edit.Result.Done) {
            routing.published(status);
        }
        Endpoint endpoint = settings.endpoint();
        if (endpoint != null && result instanceof Edit.Result.Done(KubeObject pod, _)) {
            leadership.serve(serves ? endpoint.subsets(pod) : null, by);
        }
        return written(
                result,
                after -> {
                    Entry now = Layout.member(after);
                    return now == null ? GONE : now.revision();
                });
    }

    private boolean leads(String name) {
        LeaderRecord leader = clock.current();
        return leader != null && leader.leader().equals(name);
    }

    /// Sets the primary label once the lease is granted; clients find the primary by it. After an
    /// agent restart, the member may already be primary before the grant, and may not publish a new
    /// status for a long time.
    private LeaseResult labelled(LeaseResult result, Deadline by) throws InterruptedException {
        if (result instanceof LeaseResult.Granted) {
            routing.label(true, by);
        }
        return result;
    }

    static WriteResult written(Edit.Result result, Function<KubeObject, Revision> revision) {
        return switch (result) {
            case Edit.Result.Done(KubeObject after, _) ->
                    new WriteResult.Applied(revision.apply(after));
            case Edit.Result.Refused(String reason) -> new WriteResult.Refused(reason);
            case Edit.Result.Denied(String problem) -> new WriteResult.Refused(problem);
            case Edit.Result.Unknown(String problem) -> new WriteResult.Unknown(problem);
        };
    }

    @Override
    public WriteResult deleteCluster(Deadline by) throws InterruptedException {
        if (read(by) instanceof ReadResult.Unknown(String problem)) {
            return new WriteResult.Unknown(problem);
        }
        for (KubeObject pod : pods.cache().objects().values()) {
            if (Layout.member(pod) != null) {
                WriteResult gone =
                        delete(
                                DcsKey.member(MemberName.of(pod.name())),
                                Precondition.whatever(),
                                by);
                // A refusal is ignored: a Role for patronictl need not allow this, and the status is deleted with its pod anyway.
                if (gone instanceof WriteResult.Unknown) {
                    return gone;
                }
            }
        }
        // Delete by name, because other objects have the cluster's labels too, such as the ConfigMap with its settings.
        Set<String> state =
                Stream.of(DcsKey.Single.values()).map(layout::object).collect(Collectors.toSet());
        Edit.Result failed = objects.delete(state, by);
        return failed == null ? new WriteResult.Applied(GONE) : written(failed, _ -> GONE);
    }

    // ---- the lease

    @Override
    public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
            throws InterruptedException {
        member.require(request.holder());
        return labelled(leadership.acquire(request, by), by);
    }

    @Override
    public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        member.require(renewal.held().holder());
        return closed
                ? new LeaseResult.Unknown("the DCS client is closed")
                : labelled(leadership.renew(renewal, by), by);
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
        KubeObjects.Looked looked = pods.read(name, by);
        if (looked.problem() != null) {
            return written(looked.problem(), _ -> GONE);
        }
        return looked.object() == null
                ? new WriteResult.Refused(NO_POD + ": " + name)
                : new WriteResult.Applied(new Revision(looked.object().uid()));
    }

    // ---- changes

    @Override
    public Subscription watch(WakeUps wakeUps) {
        objects.follow();
        pods.follow();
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
