package io.tamada.pg.guard.internal;

import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The Linux watchdog interface (`linux/watchdog.h`).
final class KernelWatchdog implements WatchdogDevice {

    private static final long GET_SUPPORT = 0x80285700L;
    private static final long SET_TIMEOUT = 0xC0045706L;
    private static final long GET_TIMEOUT = 0x80045707L;

    /// Options, firmware version and a 32-byte name.
    private static final int SUPPORT_BYTES = 40;

    private static final int CAN_SET_TIMEOUT = 0x0080;
    private static final int MAGIC_CLOSE = 0x0100;

    private final DeviceFile file;
    private final int options;

    /// @throws IOException if the device is not a watchdog; the file is then closed
    KernelWatchdog(DeviceFile file) throws IOException {
        this.file = file;
        ByteBuffer support = ByteBuffer.allocate(SUPPORT_BYTES).order(ByteOrder.nativeOrder());
        try {
            file.control(GET_SUPPORT, support);
        } catch (IOException e) {
            file.close();
            throw new IOException("not a watchdog device: " + Errors.text(e), e);
        }
        options = support.getInt(0);
    }

    @Override
    public boolean canSetTimeout() {
        return (options & CAN_SET_TIMEOUT) != 0;
    }

    @Override
    public void setTimeout(int seconds) throws IOException {
        file.control(SET_TIMEOUT, number().putInt(0, seconds));
    }

    @Override
    public int timeout() throws IOException {
        ByteBuffer seconds = number();
        file.control(GET_TIMEOUT, seconds);
        return seconds.getInt(0);
    }

    private static ByteBuffer number() {
        return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
    }

    @Override
    public void keepAlive() throws IOException {
        file.write("1");
    }

    /// Without the magic close feature, Linux stops the timer whenever the device is closed.
    @Override
    public boolean outlivesAgent() {
        return (options & MAGIC_CLOSE) != 0;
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
