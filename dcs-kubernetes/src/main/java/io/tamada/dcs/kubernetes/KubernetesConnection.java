package io.tamada.dcs.kubernetes;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.kubernetes.KubeObjects.Kind;
import io.tamada.dcs.kubernetes.KubernetesProvider.Cluster;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Serves the clusters that have the configured labels with one HTTP client. Each watch still needs
/// two connections.
record KubernetesConnection(KubernetesApi api, KubernetesSettings settings, Context context)
        implements DcsConnection {

    /// The page size of a list. It is small, so that a page of pods stays within the limits of one
    /// response.
    private static final String OBJECTS_PER_PAGE = "20";

    @Override
    public DistributedConfigStore open(ClusterId id) {
        Cluster cluster = new Cluster(id.scope(), id.group());
        return new KubernetesStore(
                settings, api, cluster, null, context.timings().ttl(), context.time(), () -> {});
    }

    @Override
    public Listing clusters(Deadline by) throws InterruptedException {
        api.findServers(by);
        List<ClusterId> found = new ArrayList<>();
        Listing failure =
                collect(
                        Kind.ofCluster(settings, Map.of()),
                        KeyPaths.key(DcsKey.Single.INITIALIZE),
                        found,
                        by);
        if (failure == null) {
            failure = collect(Kind.ofPods(settings, Map.of()), AnnotationLayout.MEMBER, found, by);
        }
        return failure != null ? failure : new Listing.Seen(found);
    }

    /// Adds the clusters of the objects that have an annotation.
    ///
    /// @return null on success
    private @Nullable Listing collect(
            Kind kind, String annotation, List<ClusterId> found, Deadline by)
            throws InterruptedException {
        Map<String, String> query =
                new HashMap<>(Map.of("labelSelector", selector(), "limit", OBJECTS_PER_PAGE));
        while (true) {
            ApiReply answer =
                    api.sendRequest(
                            new ApiRequest(
                                    ApiRequest.Verb.LIST,
                                    kind.namespace(),
                                    kind.resource(),
                                    null,
                                    Map.copyOf(query),
                                    null),
                            by);
            if (!(answer instanceof ApiReply.Answered page) || !page.isOk()) {
                return failure(answer);
            }
            try {
                KubeObjects.objectsIn(page.body()).stream()
                        .filter(object -> object.annotations().containsKey(annotation))
                        .forEach(object -> found.add(clusterOf(object)));
            } catch (IllegalArgumentException e) {
                return new Listing.Unknown(
                        "cannot parse the list of " + kind.resource() + ": " + Errors.text(e));
            }
            if (!(KubeObject.part(page.body(), "metadata").get("continue") instanceof String next)
                    || next.isEmpty()) {
                return null;
            }
            query.put("continue", next);
        }
    }

    /// Selects the objects with the configured labels and any cluster name.
    private String selector() {
        return settings.labels().entrySet().stream()
                        .filter(label ->
                                !List.of(settings.scopeLabel(), Cluster.GROUP_LABEL)
                                        .contains(label.getKey()))
                        .map(label -> label.getKey() + "=" + label.getValue() + ",")
                        .collect(Collectors.joining())
                + settings.scopeLabel();
    }

    private ClusterId clusterOf(KubeObject object) {
        String group = object.labels().getOrDefault(Cluster.GROUP_LABEL, "");
        return new ClusterId(
                object.labels().getOrDefault(settings.scopeLabel(), ""),
                group.matches("[0-9]{1,9}") ? Integer.valueOf(group) : null);
    }

    private static Listing failure(ApiReply answer) {
        return switch (answer) {
            case ApiReply.NoResponse(String problem, _) -> new Listing.Unknown(problem);
            case ApiReply.Answered answered ->
                    answered.status() == 401 || answered.status() == 403
                            ? new Listing.Denied(answered.problem())
                            : new Listing.Unknown(answered.problem());
        };
    }

    @Override
    public void close() {
        api.close();
    }
}
