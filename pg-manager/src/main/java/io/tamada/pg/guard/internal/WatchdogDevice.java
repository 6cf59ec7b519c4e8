package io.tamada.pg.guard.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// An open watchdog device. Its timer starts when it is opened and restarts at each keepalive.
interface WatchdogDevice {

    /// @throws IOException if the device cannot be used
    static WatchdogDevice open(WatchdogSettings.Driver driver, Path device) throws IOException {
        if (Files.notExists(device)) {
            // Fail early, because linking the native calls would delay the first promotion.
            throw new IOException("No such file or directory");
        }
        DeviceFile file = DeviceFile.open(device);
        return switch (driver) {
            case LINUX -> new KernelWatchdog(file);
            case TESTING -> new TestingWatchdog(file);
        };
    }

    /// Whether the timeout can be changed.
    boolean canSetTimeout();

    /// Sets the timeout in seconds, or the nearest value that the device supports.
    void setTimeout(int seconds) throws IOException;

    /// Returns the timeout in seconds.
    int timeout() throws IOException;

    /// Sets the shortest timeout of a range that the device accepts, which restarts its timer.
    /// Drivers have limits that no call reports: that of `iTCO_wdt` is 3 to 5 s.
    ///
    /// @return false if it accepts none
    default boolean adjust(int least, long most) {
        for (int seconds = least; canSetTimeout() && seconds <= Math.max(least, most); seconds++) {
            try {
                setTimeout(seconds);
                return true;
            } catch (IOException _) {
                // Try the next value. If the device itself has failed, a later call reports that.
            }
        }
        return false;
    }

    /// Restarts the timer.
    void keepAlive() throws IOException;

    /// Whether the timer runs on when the process that holds the device dies.
    boolean outlivesAgent();

    /// Stops the timer and closes the device.
    void disarm() throws IOException;

    /// Closes the device as the death of this process would.
    void abandon();
}
