package io.tamada.pg.guard.internal;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.pg.os.RuntimeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Records in a file which watchdog device is armed and when it fires, because its timer outlives
/// the agent. The lease guard or the next agent stops the server before then, and disarms the
/// device.
///
/// This class is not thread-safe.
final class TimerRecord {

    private static final System.Logger LOG = System.getLogger(TimerRecord.class.getName());

    private final @Nullable Path path;
    private @Nullable GuardFile file;
    private @Nullable Path inherited;
    private boolean failing;

    private TimerRecord(@Nullable Path path) {
        this.path = path;
    }

    /// Returns a record without a file, which no other process can read.
    static TimerRecord unshared() {
        return new TimerRecord(null);
    }

    /// Opens the record of a data directory, and takes over a timer that an earlier agent has left
    /// running.
    static TimerRecord of(Path dataDirectory, long nowNanos) {
        Path path = RuntimeFiles.watchdog(dataDirectory);
        TimerRecord record = new TimerRecord(path);
        try {
            if (RuntimeFiles.isOwn(path)) {
                GuardFile left = GuardFile.open(path);
                record.file = left;
                record.inherited = left.last().armed() ? Path.of(left.device()) : null;
                if (left.last().shutdownAtNanos() + LeaseMargins.GUARD.toNanos() - nowNanos < 0) {
                    // The deadline has passed without a reset of the host, so it must no longer
                    // stop a server.
                    record.disarmed();
                }
            }
        } catch (IOException e) {
            record.failed(e);
        }
        return record;
    }

    /// Returns the time until which the server may run under the timer of an earlier agent; null if
    /// there is no such timer.
    @Nullable Long inheritedUntilNanos() {
        GuardFile known = file;
        return inherited != null && known != null && known.last().armed()
                ? known.last().shutdownAtNanos()
                : null;
    }

    /// Stops the timer that an earlier agent has left.
    void disarmInherited() {
        Path device = inherited;
        if (device == null) {
            return;
        }
        inherited = null;
        disarmed();
        try {
            DeviceFile.open(device).magicClose();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not disarm watchdog {0}: {1}",
                    device,
                    Errors.text(e));
        }
    }

    /// Called when this agent has opened a device.
    void opened(Path device) {
        if (device.toAbsolutePath().equals(inherited)) {
            inherited = null;
        }
        disarmInherited();
    }

    void firesAt(Path device, long nanos) {
        if (path == null) {
            return;
        }
        try {
            GuardFile known = file;
            known =
                    known == null
                            ? GuardFile.open(path)
                            : Files.exists(path) ? known : known.recreated();
            file = known;
            known.device(device.toAbsolutePath().toString());
            known.fenceBefore(nanos);
            failing = false;
        } catch (IOException e) {
            failed(e);
        }
    }

    void disarmed() {
        try {
            if (file != null) {
                file.write(false, 0, 0);
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /// Deletes the file, because its outdated deadline would stop a healthy primary.
    private void failed(IOException e) {
        if (file != null) {
            file.close(true);
            file = null;
        }
        if (!failing) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not record the timer of the watchdog, so a crash of the agent resets the host: {0}",
                    Errors.text(e));
        }
        failing = true;
    }

    void close() {
        if (file != null) {
            file.close(!file.last().armed());
            file = null;
        }
    }
}
