package io.tamada.pg.guard;

import io.tamada.ha.model.Errors;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.guard.WatchdogSettings.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Fences the host with a watchdog device, which resets the host if the leader does not renew its
/// lease.
///
/// The timer is restarted while the agent is the leader and its HA loop is running, but never so
/// that it would fire after the lease expires. If the DCS responds late or not at all, the timeout
/// is shortened.
public final class MachineWatchdog implements Watchdog {

    private static final System.Logger LOG = System.getLogger(MachineWatchdog.class.getName());

    /// The maximum that the kernel interface accepts.
    private static final int TIMEOUT_MAX = 65_534;

    /// How long an existing device is considered unusable after a failure.
    private static final Duration UNUSABLE = Duration.ofSeconds(60);

    private final TimeSource time;

    private WatchdogSettings settings;
    private WatchdogSettings inUse;
    private @Nullable WatchdogDevice device;
    private Duration ttl = Duration.ZERO;
    private Duration loopWait = Duration.ZERO;
    private int counting;
    private boolean tooLong;
    private boolean expiryIsKnown;
    private long expiryNanos;
    private boolean failed;
    private long failedAtNanos;
    private String problem = "";

    public MachineWatchdog(WatchdogSettings settings, TimeSource time) {
        this.settings = settings;
        this.inUse = settings;
        this.time = time;
    }

    /// Replaces the settings. An armed watchdog applies them at the next keepalive.
    public synchronized void reload(WatchdogSettings changed) {
        settings = changed;
        failed = false;
        problem = "";
    }

    @Override
    public synchronized boolean activate(Duration newTtl, Duration newLoopWait) {
        ttl = newTtl;
        loopWait = newLoopWait;
        if (device == null && settings.mode() != Mode.OFF && !isThoughtUnusable()) {
            arm();
        }
        return device != null || settings.mode() != Mode.REQUIRED;
    }

    private void arm() {
        try {
            int wanted = wanted();
            WatchdogDevice opened = WatchdogDevice.open(settings.driver(), settings.device());
            inUse = settings;
            device = opened;
            counting = 0;
            prepare(opened, wanted);
            // Armed either for a promotion that will acquire the lease, or for a lease already
            // held.
            boolean leads = expiryIsKnown && expiryNanos - time.nanos() > 0;
            feed(opened, leads ? (int) Math.min(wanted, secondsLeft()) : wanted);
            failed = false;
            problem = "";
            LOG.log(
                    System.Logger.Level.INFO,
                    "Armed watchdog "
                            + settings.device()
                            + " with a timeout of "
                            + counting
                            + " s");
        } catch (IOException e) {
            giveUp(Errors.text(e));
        }
    }

    /// Returns the required timeout in seconds.
    private int wanted() throws IOException {
        Duration timeout = settings.timeout(ttl);
        if (timeout.toSeconds() < 1 || timeout.compareTo(loopWait) < 0) {
            throw new IOException(
                    "with ttl "
                            + ttl.toSeconds()
                            + " and watchdog.safety_margin "
                            + settings.safetyMarginSeconds()
                            + " its timeout would be "
                            + timeout.toSeconds()
                            + " s, which is less than loop_wait "
                            + loopWait.toSeconds());
        }
        return (int) Math.min(TIMEOUT_MAX, timeout.toSeconds());
    }

    private void prepare(WatchdogDevice opened, int wanted) throws IOException {
        if (opened.canSetTimeout()) {
            opened.setTimeout(wanted);
        }
        counting = opened.timeout();
        if (counting < Math.max(1, loopWait.toSeconds())) {
            throw new IOException(
                    "its timeout is " + counting + " s, which is less than loop_wait");
        }
        tooLong = counting > wanted;
        if (tooLong) {
            String text =
                    "its timeout is "
                            + counting
                            + " s instead of "
                            + wanted
                            + " s, which is longer than the leader lease allows";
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

    private boolean isThoughtUnusable() {
        return failed && time.nanos() - failedAtNanos < UNUSABLE.toNanos();
    }

    @Override
    public synchronized void keepAlive(long expiry) {
        expiryNanos = expiry;
        expiryIsKnown = true;
        if (device == null) {
            return;
        }
        if (!settings.equals(inUse)) {
            takeSettings();
        }
        restartTimer();
    }

    @Override
    public synchronized void engineTurns() {
        if (expiryIsKnown) {
            restartTimer();
        }
    }

    private void restartTimer() {
        WatchdogDevice armed = device;
        if (armed != null) {
            int wanted;
            try {
                wanted = wanted();
            } catch (IOException e) {
                giveUp(Errors.text(e));
                return;
            }
            try {
                feed(armed, (int) Math.min(wanted, secondsLeft()));
            } catch (IOException e) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "Could not send a keepalive to watchdog {0}: {1}",
                        inUse.device(),
                        Errors.text(e));
            }
        }
    }

    private void takeSettings() {
        boolean same =
                settings.driver() == inUse.driver() && settings.device().equals(inUse.device());
        if (settings.mode() == Mode.OFF || !same) {
            disarm();
        }
        inUse = settings;
        if (device == null && settings.mode() != Mode.OFF) {
            arm();
        }
    }

    /// Returns the whole seconds until the lease expires.
    private long secondsLeft() {
        return (expiryNanos - time.nanos()) / 1_000_000_000L;
    }

    /// Restarts the timer, unless it would then fire after the lease expires.
    private void feed(WatchdogDevice armed, int due) throws IOException {
        if (due < 1) {
            return;
        }
        if (armed.canSetTimeout()) {
            if (counting != due) {
                armed.setTimeout(due);
                counting = armed.timeout();
            }
        } else if (counting > due && !tooLong) {
            return;
        }
        armed.keepAlive();
    }

    @Override
    public synchronized void disable() {
        disarm();
    }

    private void disarm() {
        WatchdogDevice armed = device;
        device = null;
        if (armed == null) {
            return;
        }
        try {
            if (!armed.disarm()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Watchdog {0} cannot be disarmed: the host will be reset unless "
                                + "another process takes over the device",
                        inUse.device());
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not disarm watchdog {0}: {1}",
                    inUse.device(),
                    Errors.text(e));
        }
    }

    @Override
    public synchronized boolean isHealthy() {
        return settings.mode() != Mode.REQUIRED
                || device != null
                || (Files.isWritable(settings.device()) && !isThoughtUnusable());
    }

    @Override
    public synchronized boolean isFencing() {
        return device != null;
    }

    @Override
    public synchronized void close() {
        WatchdogDevice armed = device;
        device = null;
        if (armed != null) {
            armed.abandon();
        }
    }
}
