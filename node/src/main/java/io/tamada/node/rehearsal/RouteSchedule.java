package io.tamada.node.rehearsal;

import io.tamada.operations.protocol.MemberObservations.Rehearsed;
import io.tamada.operations.protocol.Rehearsal;
import io.tamada.operations.protocol.Rehearsal.Route;
import java.time.Duration;
import java.util.List;

/// Decides when one route to one member is tried, and which result is published.
final class RouteSchedule {
    /// The interval of status requests. It is short, because the status also shows whether the
    /// other member has changed.
    static final Duration STATUS_INTERVAL = Duration.ofSeconds(15);

    private static final Duration INTERVAL = Duration.ofMinutes(5);

    /// How long a failure other than a refusal must last before it is published. A restarting
    /// member or a busy host can fail a single attempt.
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration STATUS_RETRY = Duration.ofSeconds(2);
    private static final Duration RETRY_MAX = Duration.ofSeconds(10);

    /// The delays after refused logins. They are long, because repeated refusals can make fail2ban
    /// block this host. A [RefusedPassword] is not sent again at all.
    private static final List<Duration> AFTER_REFUSED_LOGIN =
            List.of(Duration.ofMinutes(2), Duration.ofMinutes(15), Duration.ofHours(1));

    /// What the result depends on.
    ///
    /// @param configuredAt when the other member last loaded its configuration; empty if unknown
    /// @param settings a change of these may have ended a refusal
    /// @param state a change of this may have broken the route
    record Circumstances(String configuredAt, List<?> settings, List<?> state) {
        boolean hasSettingsOf(Circumstances other) {
            return configuredAt.equals(other.configuredAt) && settings.equals(other.settings);
        }
    }

    private final Route route;
    private Circumstances tried = new Circumstances("", List.of(), List.of());
    private long dueNanos;
    private int failures;
    private long failingSinceNanos;
    private Rehearsal published = Rehearsal.PENDING;

    RouteSchedule(Route route) {
        this.route = route;
    }

    synchronized Rehearsal published() {
        return published;
    }

    /// Returns the published result, and the configuration of the other member that it applies to.
    synchronized Rehearsed result() {
        return new Rehearsed(
                published, tried.configuredAt().isEmpty() ? null : tried.configuredAt());
    }

    synchronized boolean isDue(Circumstances current, long now) {
        return now - dueNanos >= 0
                || !current.hasSettingsOf(tried)
                || (!current.equals(tried) && !isRefusedLogin(published));
    }

    /// Whether the last attempt has succeeded, and nothing has changed since.
    synchronized boolean hasSucceededIn(Circumstances current) {
        return failures == 0 && current.equals(tried);
    }

    /// Returns the time until the next attempt if nothing changes; negative if it is overdue.
    synchronized long nanosUntilDue(long now) {
        return dueNanos - now;
    }

    private boolean isRefusedLogin(Rehearsal outcome) {
        return route.isLogin() && outcome.result() == Rehearsal.Result.REFUSED;
    }

    synchronized void record(Circumstances current, Rehearsal outcome, long now) {
        if (!current.hasSettingsOf(tried) || isRefusedLogin(outcome) != isRefusedLogin(published)) {
            failures = 0;
        }
        if (route == Route.STATUS && !current.state().equals(tried.state()) && failures > 0) {
            // The member's state has changed, so its earlier failures no longer apply.
            failures = 0;
            published = Rehearsal.PENDING;
        }
        tried = current;
        if (failures == 0) {
            failingSinceNanos = now;
        }
        boolean lasts = now - failingSinceNanos >= GRACE.toNanos();
        if (outcome.equals(Rehearsal.OK) || outcome.result() == Rehearsal.Result.REFUSED || lasts) {
            published = outcome;
        } else if (isRefusedLogin(published) || (route.isLogin() && !published.hasFailed())) {
            published = Rehearsal.PENDING;
        }
        failures = outcome.equals(Rehearsal.OK) ? 0 : failures + 1;
        dueNanos = now + delay(outcome).toNanos();
    }

    private Duration delay(Rehearsal outcome) {
        if (failures == 0) {
            return route == Route.STATUS ? STATUS_INTERVAL : INTERVAL;
        }
        if (route == Route.STATUS && outcome.result() == Rehearsal.Result.UNREACHABLE) {
            return STATUS_RETRY;
        }
        return isRefusedLogin(outcome)
                ? AFTER_REFUSED_LOGIN.get(Math.min(failures, AFTER_REFUSED_LOGIN.size()) - 1)
                : Duration.ofSeconds(Math.min(failures, RETRY_MAX.toSeconds()));
    }
}
