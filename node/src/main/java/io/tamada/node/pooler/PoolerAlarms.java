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

    /// The agent cannot use the admin console of a [PgBouncer](../clients.md#pgbouncer). In a
    /// switchover, it can therefore neither pause that PgBouncer nor point it to the new primary.
    /// The alarm gives the error. Start PgBouncer, or correct `pgbouncer.instances` and
    /// `pgbouncer.authentication`. The user must be in PgBouncer's `admin_users` and `auth_file`.
    static final AlarmCode UNREACHABLE =
            AlarmCode.warning("pooler_unreachable", "PgBouncer cannot be controlled")
                    .after(AlarmCode.SHORT_GRACE);

    /// PgBouncer does not point to the primary, so its clients get read-only errors or cannot
    /// connect. Check that its section `[databases]` includes the file in `pgbouncer.include_file`,
    /// and that the agent can write to that file.
    ///
    /// If the agent's `RELOAD` had no effect, PgBouncer's log gives the cause. That is an error in
    /// its configuration, or an include file that PgBouncer's user cannot read. The agent tries
    /// again at least every 10 s, also after a failed
    /// [`RECONNECT`](pgbouncer.md#monitoring-and-repair).
    static final AlarmCode MISDIRECTED =
            AlarmCode.warning("pooler_misdirected", "PgBouncer does not connect to the primary")
                    .after(AlarmCode.SHORT_GRACE);

    /// PgBouncer is paused and its clients are waiting, although no switchover or restart is in
    /// progress. The agent does not end a pause that someone else has begun. Run `RESUME`, or
    /// `RESUME DATABASE`, on PgBouncer's admin console.
    static final AlarmCode PAUSED =
            AlarmCode.warning("pooler_paused", "PgBouncer is paused").after(AlarmCode.SHORT_GRACE);

    /// PgBouncer looks up the agent's user in the database, with `auth_query`. When the primary is
    /// lost, the agent cannot log in, so **PgBouncer does not follow the failover**. The agent
    /// cannot log in while PgBouncer is paused either, so PgBouncer stays paused after a switchover
    /// that was abandoned.
    ///
    /// Add the agent's user to `auth_file`, and reload PgBouncer. If you cannot log in to its
    /// console yourself, send it `SIGHUP` to reload, and `SIGUSR2` to resume.
    ///
    /// With PgBouncer 1.23 or later, the agent detects this problem by reading `auth_file`, and
    /// also `auth_hba_file` if `auth_type = hba`. It can do so only if PgBouncer names them by
    /// absolute paths that the agent can read. Otherwise it raises no alarm, and logs that it
    /// cannot check.
    static final AlarmCode LOGIN_NEEDS_DATABASE =
            AlarmCode.warning(
                    "pooler_login_needs_database", "The login to PgBouncer needs the database");

    /// Several PgBouncer processes listen on one port (`so_reuseport`), and the agent cannot choose
    /// which of them it reaches. It therefore pauses none of them, and their clients see errors in
    /// a switchover. A process learns of a new primary only when one of the agent's logins happens
    /// to reach it.
    ///
    /// In `pgbouncer.instances`, replace the address with [the socket directory of each
    /// process](pgbouncer.md#other-set-ups), and restart the agent. The agent cannot count the
    /// processes on another host, so for such a PgBouncer it raises the alarm whenever
    /// `so_reuseport` is on.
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
