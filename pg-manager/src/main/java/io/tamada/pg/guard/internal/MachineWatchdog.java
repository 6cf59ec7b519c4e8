package io.tamada.pg.guard.internal;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.guard.internal.WatchdogSettings.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Fences the host with a watchdog device, which resets the host if the leader does not renew its
/// lease.
///
/// The timer is restarted every second while the lease lasts, but never so that it would fire after
/// the lease expires.
public final class MachineWatchdog implements Watchdog {

    private static final System.Logger LOG = System.getLogger(MachineWatchdog.class.getName());

    /// How long an existing device is considered unusable after a failure.
    private static final Duration RETRY_AFTER_FAILURE = Duration.ofSeconds(60);

    private static final long SECOND = 1_000_000_000L;

    private final TimeSource time;
    private final TimerRecord record;
    private WatchdogSettings settings;
    private WatchdogSettings inUse;

    /// Whether the user has set `safety_margin`. [WatchdogSettings] cannot distinguish the default
    /// from the same number in the configuration.
    private boolean marginIsExplicit;

    private volatile @Nullable WatchdogDevice device;
    private Duration ttl = Duration.ZERO;
    private boolean activated;
    private int timeoutSeconds;
    private long firesAtNanos;
    private long keepaliveAtNanos;
    private long expiryNanos;
    private boolean failed;
    private long failedAtNanos;
    private String problem = "";

    /// Creates a watchdog that only this object can disarm. If the process dies while it is armed,
    /// the host is reset.
    public MachineWatchdog(WatchdogSettings settings, TimeSource time) {
        this(settings, TimerRecord.unshared(), time);
    }

    /// Creates a watchdog that the [io.tamada.pg.guard.LeaseGuard] and the next agent of this data
    /// directory can disarm once the server is stopped. Create it before that guard is started.
    public MachineWatchdog(WatchdogSettings settings, Path dataDirectory, TimeSource time) {
        this(settings, TimerRecord.of(dataDirectory, time.nanos()), time);
    }

    private MachineWatchdog(WatchdogSettings settings, TimerRecord record, TimeSource time) {
        this.settings = settings;
        this.inUse = settings;
        this.record = record;
        this.time = time;
        expiryNanos = time.nanos();
    }

    /// Replaces the settings. An armed watchdog applies them at the next keepalive.
    public synchronized void reload(WatchdogSettings changed) {
        settings = changed;
        marginIsExplicit = false;
        failed = false;
        problem = "";
    }

    /// Replaces the settings with those of the `watchdog` section. An explicit `safety_margin` is
    /// enforced even if it equals the default.
    public synchronized void configure(ConfigDocument section) {
        reload(WatchdogSettings.of(section));
        marginIsExplicit = section.at("safety_margin") != null;
    }

    /// The margin is zero unless the user has set one and a device is usable.
    @Override
    public synchronized Duration safetyMargin(Duration lease) {
        return keepsMargin(settings) && settings.mode() != Mode.OFF && isUsable()
                ? LeaseMargins.watchdog(lease, settings.safetyMarginSeconds())
                : Duration.ZERO;
    }

    private boolean keepsMargin(WatchdogSettings given) {
        return marginIsExplicit
                || given.safetyMarginSeconds() != AgentKeys.WATCHDOG_SAFETY_MARGIN.defaultValue();
    }

    private WatchdogTimetable timetable(WatchdogSettings given, Duration lease) {
        return keepsMargin(given)
                ? WatchdogTimetable.withExplicitMargin(
                        LeaseMargins.watchdog(lease, given.safetyMarginSeconds()), lease)
                : WatchdogTimetable.withDefaultMargin(lease);
    }

    /// Returns why this member, which can be the leader now, could not with these settings and this
    /// `ttl`; null if no reason is known. Only a leader tests the device, because opening it starts
    /// its timer.
    public synchronized @Nullable String obstacle(WatchdogSettings changed, Duration changedTtl) {
        if (changed.mode() != Mode.REQUIRED || !isHealthy()) {
            return null;
        }
        int longest = timetable(changed, changedTtl).longest();
        try {
            if (device != null && isSameDevice(changed)) {
                if (timeoutSeconds > longest) {
                    timeoutSeconds = setShortestTimeout(device, longest, longest);
                    int possible = timeoutSeconds;
                    restartTimer(device);
                    check(possible, longest, changed);
                }
            } else if (!Files.isWritable(changed.device())) {
                throw new IOException("it does not exist, or this user cannot write to it");
            } else if (activated && device == null) {
                WatchdogDevice tried = WatchdogDevice.open(changed.driver(), changed.device());
                try {
                    check(setShortestTimeout(tried, longest, longest), longest, changed);
                } finally {
                    tried.disarm();
                }
            }
            return null;
        } catch (IOException e) {
            return "this member could no longer be the leader, because it requires watchdog %s: %s"
                    .formatted(changed.device(), Errors.text(e));
        }
    }

    @Override
    public synchronized boolean activate(Duration newTtl, Duration loopWait) {
        ttl = newTtl;
        activated = true;
        arm();
        return device != null || settings.mode() != Mode.REQUIRED;
    }

    private void arm() {
        if (device != null || settings.mode() == Mode.OFF || hasFailedRecently()) {
            return;
        }
        try {
            WatchdogTimetable timetable = timetable(settings, ttl);
            WatchdogDevice opened = WatchdogDevice.open(settings.driver(), settings.device());
            inUse = settings;
            device = opened;
            record.opened(settings.device());
            // If there is no lease yet, the device is armed for a promotion that will acquire one.
            timeoutSeconds =
                    setShortestTimeout(
                            opened,
                            leaseRemainingNanos() > 0
                                    ? Math.max(
                                            WatchdogTimetable.TIMEOUT_MIN,
                                            timetable.timeout(leaseRemainingNanos(), 0))
                                    : timetable.longest(),
                            timetable.longest());
            check(timeoutSeconds, timetable.longest(), settings);
            feed(opened);
            keepaliveAtNanos =
                    time.nanos() + WatchdogTimetable.untilKeepalive(leaseRemainingNanos());
            PlatformThreads.start("watchdog-keepalive", () -> keepFeeding(opened));
            failed = false;
            problem = "";
            LOG.log(
                    System.Logger.Level.INFO,
                    "Armed watchdog "
                            + settings.device()
                            + " with a timeout of "
                            + timeoutSeconds
                            + " s");
            if (!opened.outlivesAgent()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Watchdog {0} stops when the agent dies, because its driver lacks magic close: only the lease guard fences a killed agent",
                        settings.device());
            }
        } catch (IOException e) {
            giveUp(Errors.text(e));
        }
    }

    /// Returns the timeout that the device has after an attempt to set one of this range.
    private static int setShortestTimeout(WatchdogDevice opened, int least, int most)
            throws IOException {
        boolean _ = opened.adjust(least, most);
        return opened.timeout();
    }

    private static void check(int timeout, int longest, WatchdogSettings settings)
            throws IOException {
        if (timeout < WatchdogTimetable.TIMEOUT_MIN) {
            throw new IOException("its timeout is " + timeout + " s, which is too short");
        }
        if (timeout > longest) {
            String text =
                    "its timeout is %d s instead of %d s, which is longer than the leader lease allows"
                            .formatted(timeout, longest);
            if (settings.mode() == Mode.REQUIRED) {
                throw new IOException(text);
            }
            LOG.log(System.Logger.Level.WARNING, "Watchdog {0}: {1}", settings.device(), text);
        }
    }

    /// Disarms the device and marks it as unusable.
    private void giveUp(String reason) {
        disarm();
        failed = true;
        failedAtNanos = time.nanos();
        if (reason.equals(problem)) {
            return;
        }
        problem = reason;
        boolean required = settings.mode() == Mode.REQUIRED;
        LOG.log(
                required ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
                "Cannot use watchdog "
                        + settings.device()
                        + ": "
                        + reason
                        + (required
                                ? ". This member cannot become the leader without it (watchdog.mode: required)"
                                : ""));
    }

    private boolean hasFailedRecently() {
        return failed && time.nanos() - failedAtNanos < RETRY_AFTER_FAILURE.toNanos();
    }

    @Override
    public synchronized void keepAlive(long expiry) {
        expiryNanos = expiry;
        if (!activated && record.inheritedUntilNanos() != null) {
            // In failsafe mode, the engine continues an earlier agent's leadership without calling
            // activate().
            activated = true;
            ttl =
                    Duration.ofSeconds(
                            Math.max(
                                    HaTimings.TTL_MIN,
                                    Math.ceilDiv(leaseRemainingNanos(), SECOND)));
        }
        if (settings.mode() == Mode.OFF || !isSameDevice(settings)) {
            disarm();
        }
        if (device != null) {
            restartTimer(device);
            notifyAll();
        } else if (activated && leaseRemainingNanos() >= SECOND) {
            arm();
            record.disarmInherited();
        }
    }

    private boolean isSameDevice(WatchdogSettings other) {
        return other.driver() == inUse.driver() && other.device().equals(inUse.device());
    }

    @Override
    public synchronized void onCycle() {
        if (device != null) {
            restartTimer(device);
        }
    }

    private synchronized void keepFeeding(WatchdogDevice armed) {
        try {
            while (armed.equals(device)) {
                if (keepaliveAtNanos - time.nanos() <= 0) {
                    restartTimer(armed);
                }
                TimeUnit.NANOSECONDS.timedWait(this, keepaliveAtNanos - time.nanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Restarts the timer, unless it would then fire after the lease expires.
    private void restartTimer(WatchdogDevice armed) {
        WatchdogTimetable timetable = timetable(settings, ttl);
        long now = time.nanos();
        long left = expiryNanos - now;
        keepaliveAtNanos = now + WatchdogTimetable.untilKeepalive(left);
        int due = timetable.timeout(left, firesAtNanos - now);
        if (due < 1) {
            return;
        }
        try {
            boolean restarted =
                    timeoutSeconds != due
                            && armed.adjust(due, Math.min(left / SECOND, timetable.longest()));
            if (restarted) {
                timeoutSeconds = armed.timeout();
            }
            // A device that has no timeout this short may use some of the safety margin, so that it
            // does not fire before the lease guard can stop the server. A device whose timeout
            // exceeds the whole lease is still better than none.
            long spare =
                    firesAtNanos - now < left - LeaseMargins.KILL.toNanos()
                            ? safetyMargin(ttl).toNanos()
                            : 0;
            if (restarted
                    || timeoutSeconds * SECOND <= left + spare
                    || timeoutSeconds > timetable.longest()) {
                feed(armed);
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not send a keepalive to watchdog {0}: {1}",
                    inUse.device(),
                    Errors.text(e));
        }
    }

    private void feed(WatchdogDevice armed) throws IOException {
        long now = time.nanos();
        armed.keepAlive();
        firesAtNanos = now + timeoutSeconds * SECOND;
        record.firesAt(inUse.device(), firesAtNanos);
    }

    /// Returns the nanoseconds until the lease expires.
    private long leaseRemainingNanos() {
        return expiryNanos - time.nanos();
    }

    @Override
    public synchronized @Nullable Long inheritedUntilNanos() {
        return record.inheritedUntilNanos();
    }

    /// Disarms the device in the last second of the lease. That is safe, because no primary starts
    /// then, and a renewal arms the device again.
    @Override
    public synchronized void serverStopped() {
        if (leaseRemainingNanos() < SECOND) {
            disarm();
            record.disarmInherited();
        }
    }

    @Override
    public synchronized void disable() {
        activated = false;
        disarm();
        record.disarmInherited();
    }

    private void disarm() {
        WatchdogDevice armed = device;
        device = null;
        if (armed == null) {
            return;
        }
        notifyAll();
        try {
            armed.disarm();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not disarm watchdog {0}: {1}",
                    inUse.device(),
                    Errors.text(e));
        }
        record.disarmed();
    }

    @Override
    public synchronized boolean isHealthy() {
        return settings.mode() != Mode.REQUIRED || isUsable();
    }

    private boolean isUsable() {
        return device != null || (Files.isWritable(settings.device()) && !hasFailedRecently());
    }

    @Override
    public boolean isFencing() {
        WatchdogDevice open = device;
        return open != null && open.outlivesAgent();
    }

    @Override
    public synchronized void close() {
        WatchdogDevice armed = device;
        device = null;
        activated = false;
        notifyAll();
        if (armed != null) {
            armed.abandon();
        }
        record.close();
    }
}
