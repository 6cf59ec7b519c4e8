package io.tamada.ha.runtime;

import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the actions that fail in consecutive HA cycles.
///
/// The policy repeats an action for as long as it is needed. A cycle in which the action does not
/// fail therefore ends the report.
final class FailedActions {

    /// The agent cannot write or reload the configuration, or change the replication source or the
    /// synchronous standbys. The alarm names the [rule](decision-table.md) and the error. Fix the
    /// cause; the agent retries in every HA cycle.
    private static final AlarmCode ORDER_FAILED =
            AlarmCode.critical("order_failed", "Action on PostgreSQL keeps failing");

    /// The member can read the DCS but not write a key, so other members see outdated state. The
    /// alarm has the error. Check the member's permissions, the free space in the DCS and, on
    /// Kubernetes, that the pod has the member's name and the cluster's labels.
    private static final AlarmCode WRITE_REFUSED =
            AlarmCode.critical("dcs_write_refused", "DCS refuses a write");

    private static final Duration GRACE = Duration.ofSeconds(15);
    private static final String MEMBER_KEY = "member";

    private final Reconciler slots;
    private final Reconciler orders;
    private final Reconciler writes;

    FailedActions(TimeSource time) {
        slots =
                new Reconciler(
                        time,
                        AlarmCode.REPLICATION_SLOTS_DIFFER,
                        GRACE,
                        "fix the cause; to make room, drop unused slots or increase max_replication_slots and restart");
        orders =
                new Reconciler(
                        time,
                        ORDER_FAILED,
                        GRACE,
                        "fix the cause, and the agent will retry automatically");
        writes =
                new Reconciler(
                        time,
                        WRITE_REFUSED,
                        GRACE,
                        "check this member's permissions in the DCS, and the free space there");
    }

    /// @param memberKeyError why the last write of the member key failed; null if it did not
    void cycleEnded(Map<Rule, Outcome> outcomes, @Nullable String memberKeyError) {
        Set<String> failed = new HashSet<>();
        outcomes.forEach((rule, outcome) -> {
            String subject = rule.label();
            if (outcome instanceof Outcome.OfOrder(OrderResult.Failed(String error))) {
                boolean ofSlots = rule == Rule.SYNC_SLOTS || rule == Rule.PROVE_LOGICAL_SLOTS;
                Reconciler kind = ofSlots ? slots : orders;
                kind.observed(
                        subject,
                        ofSlots
                                ? "the replication slots are not as required"
                                : "the action " + subject + " fails");
                kind.failed(subject, TextLimit.abbreviate(error));
                failed.add(subject);
            } else if (outcome instanceof Outcome.OfWrite(WriteResult.Refused(String reason))) {
                // A single refusal means that another writer was faster, and is not logged as an
                // error.
                writes.observed(subject, "the DCS refuses the action " + subject + ": " + reason);
                failed.add(subject);
            }
        });
        if (memberKeyError != null) {
            writes.observed(MEMBER_KEY, "this member's status is not published");
            writes.failed(MEMBER_KEY, memberKeyError);
            failed.add(MEMBER_KEY);
        }
        all().forEach(kind -> kind.retainOnly(failed));
    }

    List<Finding> problems() {
        return all().flatMap(kind -> kind.problems().stream()).toList();
    }

    private Stream<Reconciler> all() {
        return Stream.of(orders, writes, slots);
    }
}
