package io.tamada.pg.format;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads WAL records with `pg_waldump`, which no other class runs.
public final class WalRecords {

    private static final Pattern RECORD =
            Pattern.compile(
                    "rmgr: (\\S+)\\s.*?lsn: ([0-9A-F]+/[0-9A-F]+), prev ([0-9A-F]+/[0-9A-F]+), desc: (.*)");

    /// The message of `pg_waldump` at the end of the WAL, with the position at which it found no
    /// record.
    private static final Pattern NO_RECORD_AT =
            Pattern.compile(
                    "error in WAL record at [0-9A-F]+/[0-9A-F]+: invalid record length at ([0-9A-F]+/[0-9A-F]+)");

    private static final Pattern COMMIT =
            Pattern.compile(
                    "tx:\\s*(\\d+), lsn: ([0-9A-F]+/[0-9A-F]+), prev \\S+ desc: (?:COMMIT|COMMIT_PREPARED|PREPARE)\\b"
                            + "(?:.*?(\\d{4}-\\d\\d-\\d\\d [\\d:.]+ UTC))?");

    /// Matches the last position that `pg_waldump` read before an error.
    private static final Pattern REACHED =
            Pattern.compile("record (?:at|after) ([0-9A-F]+/[0-9A-F]+)");

    private static final long PAGE_HEADER_BYTES_MAX = 40;

    private static final Map<String, String> ENGLISH = Map.of("LANG", "C", "LC_ALL", "C");

    private final DataDirectory data;
    private final Binaries binaries;
    private final CommandRunner runner;

    public record WalRecord(String manager, Lsn at, Lsn previous, String description) {}

    /// A committed or prepared transaction.
    ///
    /// @param time in UTC; empty if the record shows none
    public record Commit(String transaction, Lsn at, String time) {}

    /// Why `pg_waldump` has stopped early. It reports the end of the WAL like any other error.
    ///
    /// @param from the last position that was read; null if it is unknown
    public record ReadFailure(@Nullable Lsn from, String problem) {}

    public WalRecords(DataDirectory data, Binaries binaries, CommandRunner runner) {
        this.data = data;
        this.binaries = binaries;
        this.runner = runner;
    }

    /// After a clean shutdown, returns the position of the shutdown record, and that of the
    /// previous record if it is only a WAL switch. Falls back to the checkpoint position if the WAL
    /// is unreadable. Returns null if the checkpoint is not a shutdown checkpoint.
    ControlData.@Nullable Shutdown shutdown(
            Timeline timeline, Lsn checkpoint, long segmentSize, Duration atMost)
            throws InterruptedException {
        RecordHeader record = header(timeline, checkpoint, segmentSize, atMost);
        if (record != null && !record.isShutdownCheckpoint()) {
            return null;
        }
        // Only the first record of a segment can follow a WAL switch.
        if (record == null || checkpoint.value() % segmentSize > PAGE_HEADER_BYTES_MAX) {
            return new ControlData.Shutdown(checkpoint, checkpoint);
        }
        RecordHeader before = header(timeline, record.previous(), segmentSize, atMost);
        boolean isSwitch = before != null && before.isSwitch();
        return new ControlData.Shutdown(checkpoint, isSwitch ? record.previous() : checkpoint);
    }

    /// Clients wait for this in a switchover, so `pg_waldump` runs only for a record that cannot be
    /// read directly.
    @Nullable RecordHeader header(Timeline timeline, Lsn at, long segmentSize, Duration atMost)
            throws InterruptedException {
        RecordHeader direct = RecordHeader.read(data.walDirectory(), timeline, at, segmentSize);
        WalRecord dumped = direct != null ? null : parse(dump(timeline, at, 1, atMost).out());
        if (dumped == null) {
            return direct;
        }
        boolean xlog = dumped.manager().equals("XLOG");
        return new RecordHeader(
                dumped.previous(),
                xlog
                        && dumped.description()
                                .toLowerCase(java.util.Locale.ROOT)
                                .contains("shutdown"),
                xlog && dumped.description().startsWith("SWITCH"));
    }

    /// Returns the end of the record at `start` if it is the last record; null if that cannot be
    /// determined.
    public @Nullable Lsn endOfLast(Timeline timeline, Lsn start, Duration atMost)
            throws InterruptedException {
        Matcher m = NO_RECORD_AT.matcher(dump(timeline, start, 2, atMost).err());
        return m.find() ? Lsn.parse(m.group(1)) : null;
    }

    /// Whether a complete record starts at or after the position, or that cannot be ruled out.
    public boolean mayContinue(Timeline timeline, Lsn from, long segmentSize, Duration atMost)
            throws InterruptedException {
        if (!Files.exists(
                data.walDirectory().resolve(WalSegment.name(timeline, from, segmentSize)))) {
            return false;
        }
        CommandResult result = dump(timeline, from, 1, atMost);
        return result.isInconclusive() || parse(result.out()) != null;
    }

    /// Returns the description of the first record at or after a position; empty if it is
    /// unreadable.
    public String describe(Timeline timeline, Lsn from, Duration atMost)
            throws InterruptedException {
        WalRecord record = parse(dump(timeline, from, 1, atMost).out());
        return record == null ? "" : record.description();
    }

    private CommandResult dump(Timeline timeline, Lsn start, int records, Duration atMost)
            throws InterruptedException {
        long size = data.segmentSize();
        if (Long.bitCount(size) != 1) {
            return new CommandResult(1, "", "there is no complete WAL segment");
        }
        WalSegment first = WalSegment.containing(timeline, start, size);
        return runner.run(
                command(
                        first,
                        first.lastIn(data.walDirectory(), null),
                        start,
                        "-n",
                        Integer.toString(records)),
                atMost);
    }

    /// Passes on the commits between two positions in these segments, without holding them in
    /// memory.
    ///
    /// @return null if all records were read
    public @Nullable ReadFailure commits(
            WalSegment first,
            WalSegment last,
            Lsn start,
            Lsn end,
            Consumer<Commit> sink,
            Duration atMost)
            throws InterruptedException {
        Command command =
                command(first, last, start, "--rmgr=Transaction", "--end=" + end)
                        .with("TZ", "UTC")
                        .onOutputLine(line -> {
                            Matcher m = COMMIT.matcher(line);
                            if (m.find()) {
                                String time = Objects.requireNonNullElse(m.group(3), "");
                                sink.accept(new Commit(m.group(1), Lsn.parse(m.group(2)), time));
                            }
                        });
        CommandResult result = runner.run(command, atMost);
        if (result.succeeded()) {
            return null;
        }
        Matcher reached = REACHED.matcher(result.err());
        return new ReadFailure(
                reached.find() ? Lsn.parse(reached.group(1)) : null, result.problem("pg_waldump"));
    }

    /// Unless it is given the names of the segments, `pg_waldump` takes the segment size from any
    /// file in the directory, and fails if that is a preallocated one.
    private Command command(WalSegment first, WalSegment last, Lsn start, String... options) {
        String program = data.version().atLeast(100_000) ? "pg_waldump" : "pg_xlogdump";
        return Command.of(
                        binaries.path(program),
                        "-p",
                        data.walDirectory().toString(),
                        "-s",
                        start.toString())
                .plus(List.of(options))
                .plus(List.of(first.name(), last.name()))
                .with(ENGLISH);
    }

    public static @Nullable WalRecord parse(String line) {
        Matcher m = RECORD.matcher(line);
        return m.find()
                ? new WalRecord(
                        m.group(1), Lsn.parse(m.group(2)), Lsn.parse(m.group(3)), m.group(4))
                : null;
    }
}
