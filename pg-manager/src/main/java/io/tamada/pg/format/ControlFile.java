package io.tamada.pg.format;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.HostException;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Reads the control file of a data directory with `pg_controldata`.
///
/// The tool runs only if the file has changed since the last read, and not for the changes of a
/// shutdown that was [announced][#expectShutdown].
public final class ControlFile {

    /// The size of the significant part of the file.
    private static final int BYTES = 512;

    private static final Duration TOOL_TIMEOUT = Duration.ofSeconds(30);

    private static final Map<String, String> ENGLISH = Map.of("LANG", "C", "LC_ALL", "C");

    private final DataDirectory data;
    private final Binaries binaries;
    private final CommandRunner runner;
    private volatile @Nullable CachedOutput cachedOutput;
    private volatile @Nullable ControlBytes beforeShutdown;
    private volatile boolean shutdownExpected;
    private volatile @Nullable Decoded decoded;
    private final Executor threads = PlatformThreads.pool("pg_controldata");
    private @Nullable Run running;

    private record Run(ByteBuffer bytes, FutureTask<@Nullable ControlFileContent> result) {}

    /// A cached result with the path of the `pg_controldata` that produced it. The program of
    /// another version prints wrong values, so the result is valid only while the path stays the
    /// same.
    private record CachedOutput(String program, ControlFileContent read) {}

    private record Decoded(ByteBuffer bytes, ControlData control) {}

    /// @param values the output lines by label, without the prefix `Current `
    public record ControlFileContent(
            ByteBuffer bytes, Map<String, String> values, ControlData control) {

        public long segmentSize() {
            return ControlFile.segmentSize(values);
        }

        /// Returns the primary's `max_connections`; 0 if it is not shown.
        public int maxConnections() {
            return Integer.parseInt(values.getOrDefault("max_connections setting", "0"));
        }

        /// The size of a WAL page.
        public int pageSize() {
            return Integer.parseInt(values.getOrDefault("WAL block size", "8192"));
        }
    }

    public ControlFile(DataDirectory data, Binaries binaries, CommandRunner runner) {
        this.data = data;
        this.binaries = binaries;
        this.runner = runner;
    }

    /// Returns the content; null if the file is missing or damaged.
    ///
    /// @throws IOException if that is not known within this time
    public @Nullable ControlData read(Duration atMost) throws IOException, InterruptedException {
        ByteBuffer bytes = bytes(data);
        Decoded known = decoded;
        if (known != null && known.bytes().equals(bytes)) {
            return known.control();
        }
        ControlBytes before = beforeShutdown;
        ControlFileContent earlier = last();
        ControlData plain = bytes == null || before == null ? null : before.atShutdown(bytes);
        if (bytes != null && plain != null && earlier != null) {
            ControlData control = withShutdown(plain, earlier.segmentSize(), atMost);
            decoded = new Decoded(bytes, control);
            return control;
        }
        try {
            ControlFileContent read = readAll(atMost);
            return read == null ? null : read.control();
        } catch (IOException e) {
            // Decode the bytes directly. Without the end of the WAL, no member could verify that
            // the next primary has
            // all commits.
            ControlData shut =
                    shutdownExpected && bytes != null ? ControlBytes.ofShutdown(bytes) : null;
            long segmentSize = shut == null ? 0 : data.segmentSize();
            if (shut == null || segmentSize == 0) {
                throw e;
            }
            return withShutdown(shut, segmentSize, atMost);
        }
    }

    /// Returns the content; null if it cannot be read in time, or if the file is missing or
    /// damaged. This suits a caller that asks again later.
    public @Nullable ControlData ifKnown(Duration atMost) throws InterruptedException {
        try {
            return read(atMost);
        } catch (IOException _) {
            return null;
        }
    }

    /// Returns the content, or else the last that was read; null if there is none. The system
    /// identifier and the segment size of a running server do not change.
    public @Nullable ControlFileContent recent(Duration atMost) throws InterruptedException {
        try {
            return readAll(atMost);
        } catch (IOException _) {
            return last();
        }
    }

    private @Nullable ControlFileContent last() {
        CachedOutput known = cachedOutput;
        return known != null && known.program().equals(program()) ? known.read() : null;
    }

    private String program() {
        return binaries.path("pg_controldata");
    }

    /// Prepares for the shutdown of a primary, so that the control file can then be read without
    /// running `pg_controldata`.
    public void expectShutdown(Duration atMost) throws InterruptedException {
        shutdownExpected = true;
        ControlFileContent read = recent(atMost);
        beforeShutdown = read == null ? null : ControlBytes.ofPrimary(read.bytes(), read.control());
        if (read != null && beforeShutdown != null) {
            // Read the last checkpoint record once, so that this code is loaded before clients wait
            // for it.
            var _ =
                    RecordHeader.read(
                            data.walDirectory(),
                            read.control().timeline(),
                            read.control().checkpoint(),
                            read.segmentSize());
        }
    }

    private static long segmentSize(Map<String, String> values) {
        return Long.parseLong(values.getOrDefault("Bytes per WAL segment", "16777216"));
    }

    /// Like [#read], with all values.
    public @Nullable ControlFileContent readAll(Duration atMost)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        while (true) {
            ByteBuffer bytes = bytes(data);
            ControlFileContent known = last();
            if (bytes == null) {
                return null;
            }
            if (known != null && known.bytes().equals(bytes)) {
                return known;
            }
            Run run = runFor(bytes);
            try {
                ControlFileContent read =
                        run.result().get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (run.bytes().equals(bytes)) {
                    return read;
                }
            } catch (TimeoutException _) {
                throw new HostException("pg_controldata has not answered yet");
            } catch (ExecutionException e) {
                throw new HostException(Errors.text(Objects.requireNonNullElse(e.getCause(), e)));
            }
        }
    }

    /// Returns the current run of `pg_controldata`, or starts one. A run continues after its caller
    /// has timed out, so that the next caller gets the result.
    private synchronized Run runFor(ByteBuffer bytes) {
        Run run = running;
        if (run == null || run.result().isDone()) {
            run = new Run(bytes, new FutureTask<>(() -> runControlData(bytes)));
            running = run;
            threads.execute(run.result());
        }
        return run;
    }

    /// Runs `pg_controldata`. Returns null only if the checksum shows that the file is damaged,
    /// because the program fails in the same way for many other reasons.
    private @Nullable ControlFileContent runControlData(ByteBuffer bytes)
            throws IOException, InterruptedException {
        String program = program();
        CommandResult result = describe(runner, program, data.root());
        Map<String, String> values = parse(result.out());
        ControlData plain = result.succeeded() ? control(values) : null;
        if (plain == null && !ControlBytes.hasChecksum(bytes)) {
            return null;
        }
        if (plain == null) {
            throw new HostException(
                    result.succeeded()
                            ? "the output of pg_controldata is incomplete"
                            : result.problem("pg_controldata"));
        }
        ControlFileContent read =
                new ControlFileContent(
                        bytes, values, withShutdown(plain, segmentSize(values), TOOL_TIMEOUT));
        cachedOutput = new CachedOutput(program, read);
        return read;
    }

    /// Reads the file of any data once, with the program of that data's version.
    ///
    /// @return the output lines by label
    public static Map<String, String> readWith(Path program, DataDirectory data)
            throws IOException, InterruptedException {
        CommandResult result = describe(new CommandRunner(), program.toString(), data.root());
        if (!result.succeeded()) {
            throw new IOException(result.problem("pg_controldata"));
        }
        return parse(result.out());
    }

    /// Returns the significant part of the file; null if the file is missing.
    public static @Nullable ByteBuffer bytes(DataDirectory data) throws IOException {
        try (InputStream in = Files.newInputStream(data.file("global/pg_control"))) {
            return ByteBuffer.wrap(in.readNBytes(BYTES)).asReadOnlyBuffer();
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    /// Whether the checksum of the file is wrong. Do not ask while a server may be writing it.
    public static boolean isDamaged(DataDirectory data) throws IOException {
        ByteBuffer bytes = bytes(data);
        return bytes != null && !ControlBytes.hasChecksum(bytes);
    }

    /// Runs `pg_controldata`, whose output [#parse] reads.
    private static CommandResult describe(CommandRunner runner, String program, Path dataDirectory)
            throws InterruptedException {
        return runner.run(
                Command.of(program, dataDirectory.toString()).with(ENGLISH), TOOL_TIMEOUT);
    }

    public static Map<String, String> parse(String output) {
        Map<String, String> values = new HashMap<>();
        output.lines()
                .forEach(line -> {
                    int colon = line.indexOf(':');
                    if (colon > 0) {
                        String key = line.substring(0, colon).strip();
                        String name =
                                key.startsWith("Current ")
                                        ? key.substring("Current ".length())
                                        : key;
                        values.put(name, line.substring(colon + 1).strip());
                    }
                });
        return values;
    }

    private ControlData withShutdown(ControlData plain, long segmentSize, Duration atMost)
            throws InterruptedException {
        if (plain.state() != ControlData.State.SHUT_DOWN) {
            return plain;
        }
        WalRecords wal = new WalRecords(data, binaries, runner);
        return new ControlData(
                plain.systemId(),
                plain.state(),
                plain.checkpoint(),
                plain.timeline(),
                plain.minRecoveryEnd(),
                plain.minRecoveryTimeline(),
                plain.rewindable(),
                wal.shutdown(plain.timeline(), plain.checkpoint(), segmentSize, atMost));
    }

    public static @Nullable ControlData control(Map<String, String> values) {
        try {
            String recoveryEnd = values.getOrDefault("Minimum recovery ending location", "0/0");
            String recoveryTimeline =
                    values.getOrDefault("Min recovery ending loc's timeline", "0");
            return new ControlData(
                    new SystemId(values.getOrDefault("Database system identifier", "")),
                    ControlData.State.of(values.getOrDefault("Database cluster state", "")),
                    Lsn.parse(values.getOrDefault("Latest checkpoint location", "")),
                    Timeline.of(
                            Integer.parseInt(
                                    values.getOrDefault("Latest checkpoint's TimeLineID", ""))),
                    Lsn.parse(recoveryEnd).isZero() ? null : Lsn.parse(recoveryEnd),
                    recoveryTimeline.equals("0")
                            ? null
                            : Timeline.of(Integer.parseInt(recoveryTimeline)),
                    "on".equals(values.get("wal_log_hints setting"))
                            || !"0".equals(values.getOrDefault("Data page checksum version", "0")),
                    null);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
