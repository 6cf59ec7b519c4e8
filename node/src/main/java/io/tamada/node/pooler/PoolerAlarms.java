package io.tamada.node.pooler;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The differences between the wanted and the observed state of a member's instances, by kind.
record PoolerAlarms(
        Reconciler control,
        Reconciler target,
        Reconciler pause,
        Reconciler login,
        Reconciler sharing) {

    static final AlarmCode UNREACHABLE =
            AlarmCode.warning("pooler_unreachable", "PgBouncer cannot be controlled")
                    .after(AlarmCode.SHORT_GRACE);
    static final AlarmCode MISDIRECTED =
            AlarmCode.warning("pooler_misdirected", "PgBouncer does not connect to the primary")
                    .after(AlarmCode.SHORT_GRACE);
    static final AlarmCode PAUSED =
            AlarmCode.warning("pooler_paused", "PgBouncer is paused").after(AlarmCode.SHORT_GRACE);
    static final AlarmCode LOGIN_NEEDS_DATABASE =
            AlarmCode.warning(
                    "pooler_login_needs_database", "The login to PgBouncer needs the database");
    static final AlarmCode ADDRESS_SHARED =
            AlarmCode.warning("pooler_address_shared", "PgBouncer processes share an address");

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
                new Reconciler(time, PAUSED, GRACE, "send RESUME on PgBouncer's admin console"),
                new Reconciler(
                        time,
                        LOGIN_NEEDS_DATABASE,
                        Duration.ZERO,
                        "add the user to PgBouncer's auth_file, and reload PgBouncer"),
                new Reconciler(
                        time,
                        ADDRESS_SHARED,
                        Duration.ZERO,
                        "list each process in pgbouncer.instances by its own socket directory, instead of this address"));
    }

    List<Finding> problems() {
        return Stream.of(control, target, pause, login, sharing)
                .flatMap(kind -> kind.problems().stream())
                .toList();
    }
}
