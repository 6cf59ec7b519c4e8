package io.tamada.pg.storage;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.server.Binaries;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads individual WAL records with `pg_waldump`.
public final class WalRecords {

    private static final Pattern RECORD =
            Pattern.compile(
                    "rmgr: (\\S+)\\s.*?lsn: ([0-9A-F]+/[0-9A-F]+), prev ([0-9A-F]+/[0-9A-F]+), desc: (.*)");

    /// The message of `pg_waldump` at the end of the WAL, with the position at which it found no
    /// record.
    private static final Pattern NO_RECORD_AT =
            Pattern.compile(
                    "error in WAL record at [0-9A-F]+/[0-9A-F]+: invalid record length at ([0-9A-F]+/[0-9A-F]+)");

    private static final long SEGMENT_BYTES_MIN = 1 << 20;
    private static final long PAGE_HEADER_BYTES_MAX = 40;

    private static final Map<String, String> ENGLISH = Map.of("LANG", "C", "LC_ALL", "C");

    private final DataDirectory data;
    private final Binaries binaries;
    private final CommandRunner runner;

    public record WalRecord(String manager, Lsn at, Lsn previous, String description) {}

    public WalRecords(DataDirectory data, Binaries binaries, CommandRunner runner) {
        this.data = data;
        this.binaries = binaries;
        this.runner = runner;
    }

    /// After a clean shutdown, returns the position of the shutdown record, and that of the
    /// previous record if it is only a WAL switch. Falls back to the checkpoint position if the WAL
    /// is unreadable. Returns null if the checkpoint is not a shutdown checkpoint.
    ControlData.@Nullable Shutdown shutdown(Timeline timeline, Lsn checkpoint, Duration atMost)
            throws InterruptedException {
        WalRecord record = parse(dump(timeline, checkpoint, 1, atMost).out());
        if (record == null) {
            return new ControlData.Shutdown(checkpoint, checkpoint);
        }
        if (!record.manager().equals("XLOG")
                || !record.description().toLowerCase(java.util.Locale.ROOT).contains("shutdown")) {
            return null;
        }
        if (checkpoint.value() % SEGMENT_BYTES_MIN > PAGE_HEADER_BYTES_MAX) {
            // Only the first record of a segment can follow a WAL switch.
            return new ControlData.Shutdown(checkpoint, checkpoint);
        }
        WalRecord before = parse(dump(timeline, record.previous(), 1, atMost).out());
        boolean isSwitch =
                before != null
                        && before.manager().equals("XLOG")
                        && before.description().startsWith("SWITCH");
        return new ControlData.Shutdown(checkpoint, isSwitch ? record.previous() : checkpoint);
    }

    /// Returns the end of the record at `start` if it is the last record; null if that cannot be
    /// determined.
    public @Nullable Lsn endOfLast(Timeline timeline, Lsn start, Duration atMost)
            throws InterruptedException {
        Matcher m = NO_RECORD_AT.matcher(dump(timeline, start, 2, atMost).err());
        return m.find() ? Lsn.parse(m.group(1)) : null;
    }

    private CommandResult dump(Timeline timeline, Lsn start, int records, Duration atMost)
            throws InterruptedException {
        String program = data.version().atLeast(100_000) ? "pg_waldump" : "pg_xlogdump";
        return runner.run(
                Command.of(
                                binaries.path(program),
                                "-t",
                                timeline.toString(),
                                "-p",
                                data.walDirectory().toString(),
                                "-n",
                                Integer.toString(records),
                                "-s",
                                start.toString())
                        .with(ENGLISH),
                atMost);
    }

    public static @Nullable WalRecord parse(String line) {
        Matcher m = RECORD.matcher(line);
        return m.find()
                ? new WalRecord(
                        m.group(1), Lsn.parse(m.group(2)), Lsn.parse(m.group(3)), m.group(4))
                : null;
    }
}
