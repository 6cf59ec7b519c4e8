package io.tamada.dcs.kubernetes;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the pod's role labels correct. An idle member publishes its status only once, so the
/// labels are also checked between writes.
final class Routing {

    /// The agent cannot set the pod's role label or point the Endpoints object at the leader. Grant
    /// the permission that the alarm names, or check admission policies and `kubernetes.pod_ip`.
    private static final AlarmCode CODE =
            AlarmCode.critical(
                    "kubernetes_routing_differs", "Kubernetes does not route to the member");

    private static final Duration GRACE = Duration.ofSeconds(15);

    /// The maximum time for which a correction may delay a lease result or a read.
    private static final Duration CORRECTION_MAX = Duration.ofSeconds(1);

    private static final String LABELS = "pod labels";

    private final KubernetesSettings settings;
    private final KubeObjects pods;
    private final Reconciler differences;

    /// The status on the pod; null if there is none, or while it is being replaced.
    private volatile @Nullable MemberStatus published;

    Routing(KubernetesSettings settings, KubeObjects pods, TimeSource time) {
        this.settings = settings;
        this.pods = pods;
        differences = reconciler(time);
    }

    /// Creates a tracker for objects that route clients.
    static Reconciler reconciler(TimeSource time) {
        return new Reconciler(
                time,
                CODE,
                GRACE,
                "clients may not reach this member; check the Role of the service account, the quotas and the admission policies");
    }

    void published(@Nullable MemberStatus status) {
        published = status;
    }

    /// Corrects the pod's labels. The labels of a primary are changed only when the lease has just
    /// been granted, because a primary without the lease may still serve clients in failsafe mode.
    void label(boolean leads, Deadline by) throws InterruptedException {
        MemberStatus status = published;
        if (status == null
                || (!leads && status.knownRole().filter(RoleLabels::isLeading).isPresent())) {
            return;
        }
        String name = status.name().value();
        Map<String, @Nullable String> labels = settings.roles().of(status, leads);
        ObjectEdit.EditFunction editFunction =
                pod ->
                        pod == null || !status.equals(published)
                                ? new ObjectEdit.Refuse("a newer member status was published")
                                : new ObjectEdit.Put(Map.of(), labels, null, true);
        differences.reconcile(
                LABELS,
                () ->
                        lacks(pods.cache().objects().get(name), labels)
                                ? "the pod " + name + " does not have the labels " + labels
                                : null,
                () -> pods.edit(name, editFunction, by.within(CORRECTION_MAX)).error());
    }

    private static boolean lacks(@Nullable KubeObject pod, Map<String, @Nullable String> labels) {
        return pod != null
                && labels.entrySet().stream()
                        .anyMatch(label ->
                                !Objects.equals(
                                        pod.labels().get(label.getKey()), label.getValue()));
    }

    List<Finding> problems() {
        return differences.problems();
    }
}
