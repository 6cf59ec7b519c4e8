package io.tamada.pg.rewind;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalEnd;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Finds the end of a stopped primary's WAL. Its control file does not show that after a crash, and
/// a recovery writes past it.
record StoppedWal(ControlFile control, DataDirectory data) {

    /// See [io.tamada.ha.port.PostgresControl#endOfWal]. The disk may hang, so another thread
    /// reads.
    @Nullable Lsn end(Deadline by) throws InterruptedException {
        FutureTask<@Nullable Lsn> reading = new FutureTask<>(() -> read(by));
        PlatformThreads.start("wal-end", reading);
        try {
            return reading.get(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return null;
        } finally {
            reading.cancel(true);
        }
    }

    private @Nullable Lsn read(Deadline by) throws IOException, InterruptedException {
        ControlFile.ControlFileContent read = control.readAll(by.remaining());
        return read == null
                ? null
                : new WalEnd(
                                data.walDirectory(),
                                read.control().latestTimeline(),
                                read.segmentSize(),
                                read.pageSize())
                        .writtenAfter(read.control().latestPosition());
    }
}
