package io.tamada.pg.guard.internal;

import java.io.IOException;

/// Writes watchdog commands to a file or pipe: `Ctimeout=N` and a newline, `1` for a keepalive, and
/// `V` before closing.
final class TestingWatchdog implements WatchdogDevice {

    /// The default timeout of a kernel watchdog.
    private static final int DEFAULT_TIMEOUT = 60;

    private final DeviceFile file;
    private int timeout = DEFAULT_TIMEOUT;

    TestingWatchdog(DeviceFile file) {
        this.file = file;
    }

    @Override
    public boolean canSetTimeout() {
        return true;
    }

    @Override
    public void setTimeout(int seconds) throws IOException {
        file.write("Ctimeout=" + seconds + "\n");
        timeout = seconds;
    }

    @Override
    public int timeout() {
        return timeout;
    }

    @Override
    public void keepAlive() throws IOException {
        file.write("1");
    }

    @Override
    public boolean outlivesAgent() {
        return true;
    }

    @Override
    public void disarm() throws IOException {
        file.magicClose();
    }

    @Override
    public void abandon() {
        file.close();
    }
}
