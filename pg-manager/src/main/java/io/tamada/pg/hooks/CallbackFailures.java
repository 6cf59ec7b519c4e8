package io.tamada.pg.hooks;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.pg.hooks.Callbacks.Event;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tracks the callbacks that have failed. This class does no I/O, and is thread-safe.
///
/// `on_start`, `on_stop` and `on_role_change` each report the server's role, so the success of one
/// clears the failure of any earlier callback except `on_reload`. `on_restart` and `on_reload`
/// clear only their own failures, because neither is expected to move an IP address.
final class CallbackFailures {

    /// The event and the role that are passed to a callback.
    record CallbackArguments(Event event, MemberRole role) {

        private boolean hasSameState(@Nullable CallbackArguments other) {
            return other != null
                    && role == other.role
                    && (event == Event.ON_STOP) == (other.event == Event.ON_STOP);
        }
    }

    /// The groups of callbacks whose failures are tracked separately, in the order in which they
    /// are retried.
    private enum CallbackGroup {
        ROLE,
        RESTART,
        RELOAD;

        static CallbackGroup of(Event event) {
            return switch (event) {
                case ON_START, ON_STOP, ON_ROLE_CHANGE -> ROLE;
                case ON_RESTART -> RESTART;
                case ON_RELOAD -> RELOAD;
            };
        }
    }

    private record Failure(CallbackArguments notice, String what) {}

    private final Map<CallbackGroup, Failure> failures = new EnumMap<>(CallbackGroup.class);

    /// The latest event other than a reload, which shows the current state of the server.
    private @Nullable CallbackArguments latest;

    /// Notes an event, whether or not a callback is set for it.
    synchronized void recordEvent(CallbackArguments notice) {
        if (notice.event() != Event.ON_RELOAD) {
            latest = notice;
        }
    }

    /// @param what how the callback has failed; it is published, so it must quote neither the
    ///   command nor its output
    synchronized void failed(CallbackArguments notice, String what) {
        failures.put(CallbackGroup.of(notice.event()), new Failure(notice, what));
    }

    synchronized void succeeded(CallbackArguments notice) {
        CallbackGroup subject = CallbackGroup.of(notice.event());
        failures.remove(subject);
        if (subject == CallbackGroup.ROLE) {
            failures.remove(CallbackGroup.RESTART);
        }
    }

    /// Returns the failed callback to retry at a reload; never `on_reload`, which runs anyway. It
    /// forgets callbacks that are no longer configured, and those whose arguments are outdated:
    /// they could put the primary's IP address on a standby.
    synchronized @Nullable CallbackArguments toRepeat(Predicate<Event> isSet) {
        failures.values().removeIf(each -> !isSet.test(each.notice().event()) || isOutdated(each));
        return failures.values().stream()
                .map(Failure::notice)
                .filter(notice -> notice.event() != Event.ON_RELOAD)
                .findFirst()
                .orElse(null);
    }

    private boolean isOutdated(Failure failure) {
        return failure.notice().event() != Event.ON_RELOAD
                && !failure.notice().hasSameState(latest);
    }

    /// @param reload the command that reloads this member
    synchronized List<Finding> problems(Predicate<Event> isSet, String reload) {
        return failures.values().stream()
                .filter(each -> isSet.test(each.notice().event()))
                .map(each ->
                        AlarmCode.CALLBACK_FAILED.finding(
                                each.notice().event().setting() + " " + each.what(),
                                remedy(each) + reload))
                .toList();
    }

    private String remedy(Failure failure) {
        return isOutdated(failure)
                ? "the state of the server has changed since then, so complete the work of the callback manually, and clear this alarm with: "
                : "find the cause in the agent's log, remove it, and run the callback again with: ";
    }
}
