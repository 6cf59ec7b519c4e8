package io.tamada.node.pooler;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Problem;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The differences between the wanted and the observed state of a member's instances, by kind.
record PoolerAlarms(Reconciler control, Reconciler target, Reconciler pause) {

    static final AlarmCode UNREACHABLE = AlarmCode.warning("pooler_unreachable");
    static final AlarmCode MISDIRECTED = AlarmCode.warning("pooler_misdirected");
    static final AlarmCode PAUSED = AlarmCode.warning("pooler_paused");

    private static final Duration GRACE = Duration.ofSeconds(2);

    PoolerAlarms(TimeSource time) {
        this(
                new Reconciler(
                        time,
                        UNREACHABLE,
                        GRACE,
                        "start PgBouncer, or correct pgbouncer.instances and pgbouncer.authentication"),
                new Reconciler(
                        time,
                        MISDIRECTED,
                        GRACE,
                        "see PgBouncer's log, and check that it includes and can read pgbouncer.include_file"),
                new Reconciler(time, PAUSED, GRACE, "send RESUME on PgBouncer's admin console"));
    }

    List<Problem> problems() {
        return Stream.of(control, target, pause).flatMap(kind -> kind.problems().stream()).toList();
    }
}
