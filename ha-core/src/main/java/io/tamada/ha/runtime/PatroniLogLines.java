package io.tamada.ha.runtime;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import java.lang.System.Logger.Level;
import java.util.Objects;

/// The log lines that Patroni users alert on, with Patroni's exact text and level. They precede the
/// agent's own line, which carries the rule ID.
final class PatroniLogLines {

    /// Patroni's line for a failed DCS request. It is logged as a warning, because a restart of the
    /// DCS causes it too. [Alarms] logs it as an error once the outage becomes an alarm.
    static final String DCS_FAILS = "Error communicating with DCS";

    private final System.Logger log;
    private final System.Logger critical;

    /// @param critical receives the lines that Patroni logs as CRITICAL, a level that
    ///   `System.Logger` does not have
    PatroniLogLines(System.Logger log, System.Logger critical) {
        this.log = log;
        this.critical = critical;
    }

    void write(Observation seen, Rule rule) {
        ClusterView view = seen.viewOrEmpty();
        if (seen.view() == null) {
            log.log(Level.WARNING, DCS_FAILS);
        }
        String me = seen.me().name().value();
        switch (rule) {
            case DUPLICATE_NAME ->
                    critical.log(
                            Level.ERROR,
                            "Can't start; there is already a node named '" + me + "' running");
            case FOREIGN_DATA ->
                    critical.log(
                            Level.ERROR,
                            "system ID mismatch, node %s belongs to a different cluster: %s != %s"
                                    .formatted(me, view.systemId(), seen.postgres().systemId()));
            case PRIMARY_FIRST ->
                    log.log(
                            Level.ERROR,
                            "No initialize key in DCS and PostgreSQL is running as replica, aborting start");
            case LEASE_GONE -> log.log(Level.ERROR, "failed to update leader lock");
            case CLONE_FAILED ->
                    log.log(
                            Level.ERROR,
                            view.isLeaderless()
                                    ? "failed to bootstrap (without leader)"
                                    : "failed to bootstrap from leader '"
                                            + view.leaderName()
                                            + "'");
            case REWIND_FAILED, CLONE_AFTER_REWIND_FAILED ->
                    log.log(
                            Level.ERROR,
                            "Failed to rewind from healthy primary: "
                                    + Objects.toString(view.leaderName(), "unknown"));
            case PRE_PROMOTE_FAILED ->
                    log.log(
                            Level.WARNING,
                            "Releasing the leader key voluntarily because the pre-promote script failed");
            case NO_RACE_WITHOUT_WATCHDOG ->
                    log.log(Level.WARNING, "Watchdog device is not usable");
            case FENCE_OLD_TIMELINE ->
                    log.log(
                            Level.WARNING,
                            "My timeline "
                                    + Objects.toString(seen.postgres().timeline(), "unknown")
                                    + " is behind last known cluster timeline "
                                    + view.timeline());
            case START_CRASHED_PRIMARY, RELEASE_CRASHED, START_FAILED, DOWN_IN_PAUSE ->
                    log.log(Level.WARNING, "Postgresql is not running.");
            case FENCE_STALE_PRIMARY ->
                    log.log(
                            Level.INFO,
                            "demoting self because I do not have the lock and I was a leader");
            default -> {
                // The agent's own line is sufficient.
            }
        }
    }
}
