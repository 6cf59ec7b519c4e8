package io.tamada.operations.plan.internal;

import static io.tamada.operations.plan.Consequence.Severity.INFO;
import static io.tamada.operations.plan.Consequence.Severity.WARNING;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Plans a pause, its end, and the cancellation of a scheduled switchover.
public final class ClusterPlans {

    private ClusterPlans() {}

    public static Plan pause(ClusterView view) {
        List<Consequence> costs = new ArrayList<>();
        costs.add(
                new Consequence(
                        WARNING,
                        "failover_disabled",
                        "Automatic failover is disabled until you resume. A failed primary is not restarted or replaced."));
        if (hasScheduledSwitchover(view)) {
            String suspended = "The %s does not take place during a pause.";
            costs.addAll(pendingRequest(view, WARNING, "suspends_request", suspended));
        }
        return new Plan.Ready(List.of(), costs);
    }

    public static Plan resume() {
        return new Plan.Ready(
                new Consequence(INFO, "failover_enabled", "Automatic failover is enabled again."));
    }

    public static Plan cancelSwitchover(ClusterView view) {
        String removed = "This removes the %s. The leader does not change.";
        return hasScheduledSwitchover(view)
                ? new Plan.Ready(List.of(), pendingRequest(view, INFO, "removes_request", removed))
                : new Plan.Refused(ErrorCode.NOTHING_TO_DO, "No switchover is scheduled.");
    }

    public static boolean hasScheduledSwitchover(ClusterView view) {
        return view.failover() != null && view.failover().value().isScheduled();
    }

    /// Returns nothing if the DCS has no switchover or failover request.
    ///
    /// @param sentence takes a description of the request
    static List<Consequence> pendingRequest(
            ClusterView view, Consequence.Severity severity, String code, String sentence) {
        if (view.failover() == null) {
            return List.of();
        }
        FailoverRequest request = view.failover().value();
        FailoverRequest.Schedule at =
                request instanceof FailoverRequest.Switchover s ? s.scheduledAt() : null;
        String description =
                "%s %s to %s"
                        .formatted(
                                at == null ? "pending" : "scheduled",
                                LeaderChangePlan.action(request),
                                request.site() != null
                                        ? "site " + request.site()
                                        : Objects.toString(request.target(), "the best candidate"));
        return List.of(
                new Consequence(
                        severity,
                        code,
                        sentence.formatted(description),
                        false,
                        at == null ? null : at.instant()));
    }
}
