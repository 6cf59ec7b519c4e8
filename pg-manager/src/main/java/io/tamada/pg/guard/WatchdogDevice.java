package io.tamada.pg.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// An open watchdog device. Its timer starts when it is opened and restarts at each keepalive.
interface WatchdogDevice {

    /// @throws IOException if the device cannot be used
    static WatchdogDevice open(WatchdogSettings.Driver driver, Path device) throws IOException {
        if (Files.notExists(device)) {
            // Linking the native calls would delay the first promotion.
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

    /// Sets the timeout if that is possible, and returns the one in effect.
    default int adjust(int seconds) throws IOException {
        if (canSetTimeout()) {
            setTimeout(seconds);
        }
        return timeout();
    }

    /// Restarts the timer.
    void keepAlive() throws IOException;

    /// Stops the timer and closes the device.
    ///
    /// @return false if the device cannot be stopped and its timer keeps running
    boolean disarm() throws IOException;

    /// Closes the device and leaves its timer running.
    void abandon();
}
