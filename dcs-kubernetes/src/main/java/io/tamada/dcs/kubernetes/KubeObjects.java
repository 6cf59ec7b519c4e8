package io.tamada.dcs.kubernetes;

import io.tamada.dcs.Json;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// Reads and changes the cluster's objects of one kind, and keeps a cache of them current with a
/// watch.
final class KubeObjects implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /// The longest `Retry-After` delay that a watch follows.
    private static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(1);

    /// A watch is considered hung if it has not delivered a change this long after a response
    /// showed it.
    private static final Duration WATCH_LAG_MAX = Duration.ofSeconds(5);

    /// Receives every observed change, in order. Must not block.
    interface Listener {
        void changed(ObjectCache now);

        /// Called when the watch is lost or restored.
        void connectionChanged();
    }

    /// A kind of object.
    ///
    /// @param resource the plural RBAC resource name
    /// @param label the display name
    /// @param clusterLabels the labels that select the cluster's objects
    record Kind(
            String namespace, String resource, String label, Map<String, String> clusterLabels) {

        /// Returns the kind of object that stores the cluster state.
        static Kind ofCluster(KubernetesSettings settings, Map<String, String> clusterLabels) {
            return settings.endpoint() != null
                    ? new Kind(settings.namespace(), "endpoints", "Endpoints object", clusterLabels)
                    : new Kind(settings.namespace(), "configmaps", "ConfigMap", clusterLabels);
        }

        static Kind ofPods(KubernetesSettings settings, Map<String, String> clusterLabels) {
            return new Kind(settings.namespace(), "pods", "pod", clusterLabels);
        }

        /// Whether these objects can route clients.
        boolean haveAddresses() {
            return resource.equals("endpoints");
        }
    }

    private final KubernetesApi api;
    private final Kind kind;
    private final Listener listener;
    private final TimeSource time;
    private volatile ObjectCache cache = ObjectCache.EMPTY;
    private volatile boolean live;

    /// The watch has delivered every change up to this version, regardless of what lists have
    /// shown.
    private long watchVersion;

    /// The deadline for the watch to deliver the remaining changes; null if it has caught up.
    private volatile @Nullable Deadline catchUpDeadline;

    private volatile KubernetesApi.@Nullable OpenWatch watching;
    private @Nullable Thread watchThread;
    private boolean closed;

    KubeObjects(KubernetesApi api, Kind kind, Listener listener, TimeSource time) {
        this.api = api;
        this.kind = kind;
        this.listener = listener;
        this.time = time;
    }

    Kind kind() {
        return kind;
    }

    ObjectCache cache() {
        return cache;
    }

    /// Whether the watch is open and has delivered every change seen in other responses, such as
    /// this client's own writes. Only this comparison distinguishes a hung watch from an idle one.
    /// If the watch is hung, this method restarts it.
    boolean isLive() {
        Deadline late = catchUpDeadline;
        if (late != null && late.hasPassed()) {
            endWatch();
        }
        return live && late == null;
    }

    /// Returns a cached object after the listener has processed it, because edits depend on the
    /// listener's state.
    private synchronized @Nullable KubeObject cachedObject(String name) {
        return cache.objects().get(name);
    }

    private synchronized void update(UnaryOperator<ObjectCache> change) {
        ObjectCache before = cache;
        ObjectCache after = change.apply(before);
        cache = after;
        updateCatchUpDeadline();
        if (!after.objects().equals(before.objects())) {
            listener.changed(after);
        }
    }

    /// Records that the watch has delivered all changes up to a version.
    private synchronized void applyEvent(long version, UnaryOperator<ObjectCache> change) {
        watchVersion = Math.max(watchVersion, version);
        update(change);
    }

    private synchronized void beginWatch(long from) {
        watchVersion = from;
        catchUpDeadline = null;
        updateCatchUpDeadline();
        live = true;
    }

    private void updateCatchUpDeadline() {
        if (cache.newest() <= watchVersion) {
            catchUpDeadline = null;
        } else if (catchUpDeadline == null) {
            catchUpDeadline = Deadline.after(time, WATCH_LAG_MAX);
        }
    }

    /// Lists all objects.
    ///
    /// @return null on success, otherwise the problem
    @Nullable String list(Deadline by) throws InterruptedException {
        long before = cache.completeVersion();
        return handleListResponse(api.sendRequest(all(ApiRequest.Verb.LIST, Map.of()), by), before);
    }

    /// Applies the response to a list request. Returns null on success, otherwise the problem.
    ///
    /// @param before the version up to which all changes were known when the list was requested
    private @Nullable String handleListResponse(ApiReply answer, long before) {
        return switch (answer) {
            case ApiReply.NoResponse(String problem, _) -> problem;
            case ApiReply.Answered answered when answered.isOk() -> apply(answered.body(), before);
            case ApiReply.Answered answered -> answered.problem();
        };
    }

    private @Nullable String apply(Map<String, @Nullable Object> answer, long before) {
        try {
            List<KubeObject> found = objectsIn(answer);
            long version = KubeObject.version(KubeObject.part(answer, "metadata"));
            if (version < before) {
                // Versions decrease only if the server was restored from a backup. The cache is
                // then invalid, and the watch is waiting for the wrong versions.
                update(_ -> ObjectCache.EMPTY.withList(version, found));
                endWatch();
            } else {
                update(known -> known.withList(version, found));
            }
            return null;
        } catch (IllegalArgumentException e) {
            return "cannot parse the list of " + kind.resource() + ": " + Errors.text(e);
        }
    }

    /// Parses a list, or a single object.
    static List<KubeObject> objectsIn(Map<String, @Nullable Object> answer) {
        if (!answer.containsKey("items")) {
            return List.of(KubeObject.of(answer));
        }
        List<KubeObject> found = new ArrayList<>();
        for (Object item : answer.get("items") instanceof List<?> items ? items : List.of()) {
            found.add(KubeObject.of((Map<?, ?>) item));
        }
        return List.copyOf(found);
    }

    private ApiRequest all(ApiRequest.Verb verb, Map<String, String> more) {
        Map<String, String> query = new java.util.LinkedHashMap<>(more);
        query.putAll(labelSelector());
        return new ApiRequest(verb, kind.namespace(), kind.resource(), null, query, null);
    }

    private Map<String, String> labelSelector() {
        return Map.of(
                "labelSelector",
                kind.clusterLabels().entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(",")));
    }

    // ---- change

    /// Changes one object, and retries after a concurrent change. An edit is refused only after the
    /// object has been read again. An object without the cluster's labels is never changed.
    ObjectEdit.Result edit(String name, ObjectEdit.EditFunction editFunction, Deadline by)
            throws InterruptedException {
        KubeObject now = cachedObject(name);
        boolean fresh = false;
        boolean uncertain = false;
        if (now == null && cache.completeVersion() == 0) {
            fresh = true;
            ObjectRead readResult = readOwn(name, by);
            if (readResult.problem() != null) {
                return readResult.problem();
            }
            now = readResult.object();
        }
        while (true) {
            ObjectEdit edit = editFunction.apply(now);
            if (edit instanceof ObjectEdit.Put put) {
                switch (api.sendRequest(request(name, put, now), by)) {
                    case ApiReply.Answered answered when answered.isOk() -> {
                        KubeObject after = KubeObject.of(answered.body());
                        update(known -> known.withObject(after));
                        return new ObjectEdit.Result.Done(after, now == null);
                    }
                    case ApiReply.Answered answered
                            when answered.isConflict() || answered.isMissing() -> {
                        if (answered.isMissing() && now == null) {
                            String problem = "namespace not found: " + kind.namespace();
                            return new ObjectEdit.Result.Denied(api.errorLog().logOnce(problem));
                        }
                        // Recompute the edit from the current object.
                    }
                    case ApiReply.Answered answered when api.isBusy(answered) -> {
                        uncertain = true;
                        Duration pause = answered.retryAfterOr(PAUSE);
                        if (by.remaining().compareTo(pause) <= 0) {
                            return new ObjectEdit.Result.Unknown(answered.problem());
                        }
                        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
                    }
                    case ApiReply.Answered answered when answered.isServerError() -> {
                        return new ObjectEdit.Result.Unknown(answered.problem());
                    }
                    case ApiReply.Answered answered -> {
                        return refused(new ObjectEdit.Result.Denied(answered.problem()), uncertain);
                    }
                    case ApiReply.NoResponse(String problem, _) -> {
                        return new ObjectEdit.Result.Unknown(problem);
                    }
                }
            } else if (fresh) {
                String reason = ((ObjectEdit.Refuse) edit).reason();
                return refused(new ObjectEdit.Result.Refused(reason), uncertain);
            }
            ObjectRead readResult = readOwn(name, by);
            if (readResult.problem() != null) {
                return refused(readResult.problem(), uncertain);
            }
            now = readResult.object();
            fresh = true;
        }
    }

    /// Returns the result of an edit that cannot be applied.
    ///
    /// @param uncertain whether an earlier attempt may have been applied
    private static ObjectEdit.Result refused(ObjectEdit.Result result, boolean uncertain) {
        return switch (result) {
            case ObjectEdit.Result.Refused(String reason) when uncertain ->
                    new ObjectEdit.Result.Unknown(
                            "an earlier attempt may have been applied: " + reason);
            case ObjectEdit.Result.Denied(String problem) when uncertain ->
                    new ObjectEdit.Result.Unknown(
                            "an earlier attempt may have been applied: " + problem);
            default -> result;
        };
    }

    private ApiRequest request(String name, ObjectEdit.Put put, @Nullable KubeObject now) {
        return now == null
                ? ApiRequest.create(
                        kind.namespace(), kind.resource(), put.creation(name, kind.clusterLabels()))
                : ApiRequest.patch(kind.namespace(), kind.resource(), name, put.patch(now));
    }

    /// The current state of an object.
    ///
    /// @param object null if it does not exist
    /// @param problem null if the read succeeded
    record ObjectRead(@Nullable KubeObject object, ObjectEdit.@Nullable Result problem) {}

    /// Reads an object that this cluster is about to change. An object without the cluster's labels
    /// is reported as a problem.
    private ObjectRead readOwn(String name, Deadline by) throws InterruptedException {
        ObjectRead readResult = read(name, by);
        KubeObject found = readResult.object();
        if (found == null) {
            return readResult;
        }
        if (!found.labels().entrySet().containsAll(kind.clusterLabels().entrySet())) {
            return new ObjectRead(
                    null, new ObjectEdit.Result.Denied(api.errorLog().logOnce(foreign(found))));
        }
        update(known -> known.withObject(found));
        return readResult;
    }

    /// Reads an object, whatever its labels. A Role for Patroni may allow `list` but not `get`.
    ObjectRead read(String name, Deadline by) throws InterruptedException {
        ApiRequest get = ApiRequest.get(kind.namespace(), kind.resource(), name);
        return switch (api.sendWithFallback(
                get, get.asCollection(ApiRequest.Verb.LIST, Map.of()), by)) {
            case ApiReply.Answered answered when answered.isOk() ->
                    new ObjectRead(
                            objectsIn(answered.body()).stream().findFirst().orElse(null), null);
            case ApiReply.Answered answered when answered.isMissing() -> new ObjectRead(null, null);
            case ApiReply.Answered answered
                    when !api.isBusy(answered) && !answered.isServerError() ->
                    new ObjectRead(null, new ObjectEdit.Result.Denied(answered.problem()));
            case ApiReply.Answered answered ->
                    new ObjectRead(null, new ObjectEdit.Result.Unknown(answered.problem()));
            case ApiReply.NoResponse(String problem, _) ->
                    new ObjectRead(null, new ObjectEdit.Result.Unknown(problem));
        };
    }

    private String foreign(KubeObject found) {
        return "the "
                + kind.label()
                + " "
                + found.name()
                + " in the namespace "
                + kind.namespace()
                + " lacks the labels of this cluster and will not be modified: it has "
                + found.labels()
                + ", but "
                + kind.clusterLabels()
                + " is required";
    }

    /// Deletes those of the named objects that are in the cache. A Role for Patroni may allow
    /// `deletecollection` but not `delete`. That request selects by the name and by all labels of
    /// the cluster, which include the scope and the Citus group.
    ///
    /// @return null on success, otherwise the failure
    ObjectEdit.@Nullable Result delete(Set<String> names, Deadline by) throws InterruptedException {
        for (String name : cache.objects().keySet().stream().filter(names::contains).toList()) {
            ApiRequest one = ApiRequest.delete(kind.namespace(), kind.resource(), name);
            ApiRequest selected =
                    one.asCollection(ApiRequest.Verb.DELETECOLLECTION, labelSelector());
            switch (api.sendWithFallback(one, selected, by)) {
                case ApiReply.NoResponse(String problem, _) -> {
                    return new ObjectEdit.Result.Unknown(problem);
                }
                case ApiReply.Answered answered
                        when api.isBusy(answered) || answered.isServerError() -> {
                    return new ObjectEdit.Result.Unknown(answered.problem());
                }
                case ApiReply.Answered answered -> {
                    if (!answered.isOk() && !answered.isMissing()) {
                        return new ObjectEdit.Result.Denied(answered.problem());
                    }
                }
            }
        }
        return null;
    }

    // ---- watch

    /// Starts the watch, which runs until this object is closed.
    synchronized void startWatch() {
        if (watchThread == null && !closed) {
            watchThread =
                    PlatformThreads.start(
                            "kubernetes-watch-" + kind.resource() + " " + kind.clusterLabels(),
                            this::runWatchLoop);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (watchThread != null) {
            watchThread.interrupt();
        }
        endWatch();
    }

    private void endWatch() {
        KubernetesApi.OpenWatch open = watching;
        if (open != null) {
            open.call().cancel();
        }
    }

    private void runWatchLoop() {
        Duration pause = PAUSE;
        boolean lost = false;
        boolean listed = false;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                WatchEnd end = listed ? watchOnce(lost) : listAndWatch(lost);
                listed =
                        end instanceof WatchEnd.Resumable
                                || (end instanceof WatchEnd.Failed && cache.completeVersion() > 0);
                if (end instanceof WatchEnd.Failed failed) {
                    if (!lost) {
                        listener.connectionChanged();
                    }
                    lost = true;
                    TimeUnit.NANOSECONDS.sleep(failed.pause(pause).toNanos());
                    Duration longer = pause.multipliedBy(2);
                    pause = longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
                } else {
                    lost = false;
                    pause = PAUSE;
                    TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            live = false;
        }
    }

    /// How a watch ended.
    private sealed interface WatchEnd {

        /// The watch ended normally, and can resume at its last version.
        record Resumable() implements WatchEnd {}

        /// The server no longer has that version, so all objects must be listed again.
        record TooOld() implements WatchEnd {}

        /// The watch failed.
        ///
        /// @param retryAfter the delay that the server asked for; null for none
        record Failed(@Nullable Duration retryAfter) implements WatchEnd {

            Duration pause(Duration backoff) {
                if (retryAfter == null || retryAfter.compareTo(backoff) < 0) {
                    return backoff;
                }
                return retryAfter.compareTo(RETRY_AFTER_MAX) < 0 ? retryAfter : RETRY_AFTER_MAX;
            }
        }
    }

    private WatchEnd listAndWatch(boolean wasLost) throws InterruptedException {
        long before = cache.completeVersion();
        ApiReply answer =
                api.sendRequest(
                        all(ApiRequest.Verb.LIST, Map.of()), Deadline.after(time, PAUSE_MAX));
        return handleListResponse(answer, before) == null
                ? watchOnce(wasLost)
                : new WatchEnd.Failed(answer.retryAfterOr(PAUSE));
    }

    private WatchEnd watchOnce(boolean wasLost) {
        long from = cache.completeVersion();
        Map<String, String> query =
                Map.of(
                        "watch",
                        "true",
                        "allowWatchBookmarks",
                        "true",
                        "resourceVersion",
                        Long.toString(from));
        try (KubernetesApi.OpenWatch open = api.watch(all(ApiRequest.Verb.WATCH, query))) {
            watching = open;
            if (open.response().code() != 200) {
                return open.response().code() == 410
                        ? new WatchEnd.TooOld()
                        : new WatchEnd.Failed(KubernetesApi.retryAfter(open.response()));
            }
            if (cache.completeVersion() < from) {
                return new WatchEnd.TooOld();
            }
            beginWatch(from);
            if (wasLost) {
                listener.connectionChanged();
            }
            return events(open.response().body().source());
        } catch (IOException | IllegalArgumentException _) {
            return new WatchEnd.Failed(null);
        } finally {
            live = false;
            watching = null;
        }
    }

    private WatchEnd events(BufferedSource lines) throws IOException {
        while (true) {
            if (lines.exhausted()) {
                return new WatchEnd.Resumable();
            }
            String line = lines.readUtf8LineStrict(Json.LENGTH_MAX);
            Map<String, @Nullable Object> event = Json.parseObject(line);
            Map<?, ?> tree = KubeObject.part(event, "object");
            switch (String.valueOf(event.get("type"))) {
                case "ADDED", "MODIFIED" -> {
                    KubeObject object = KubeObject.of(tree);
                    applyEvent(object.version(), known -> known.changed(object));
                }
                case "DELETED" -> {
                    KubeObject object = KubeObject.of(tree);
                    applyEvent(object.version(), known -> known.deleted(object));
                }
                case "BOOKMARK" -> {
                    long version = KubeObject.version(KubeObject.part(tree, "metadata"));
                    applyEvent(version, known -> known.upTo(version));
                }
                default -> {
                    return endedBy(tree);
                }
            }
        }
    }

    /// Interprets an error event of an open watch. An event has no headers, so the retry delay is
    /// in its body.
    private static WatchEnd endedBy(Map<?, ?> status) {
        if (Long.valueOf(410).equals(status.get("code"))) {
            return new WatchEnd.TooOld();
        }
        return new WatchEnd.Failed(
                KubeObject.part(status, "details").get("retryAfterSeconds") instanceof Long seconds
                        ? Duration.ofSeconds(seconds)
                        : null);
    }
}
