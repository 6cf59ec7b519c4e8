package io.tamada.pg.storage;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.server.Binaries;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the control file of a data directory with `pg_controldata`.
///
/// The tool runs only if the file has changed since the last read, and not for the changes of a
/// shutdown that was [announced][#expectShutdown].
public final class ControlFile {

    /// The significant part of the file.
    private static final int BYTES = 512;

    private static final Map<String, String> ENGLISH = Map.of("LANG", "C", "LC_ALL", "C");

    private final DataDirectory data;
    private final Binaries binaries;
    private final CommandRunner runner;
    private @Nullable Read last;
    private @Nullable ControlBytes beforeShutdown;
    private @Nullable Decoded decoded;

    private record Decoded(ByteBuffer bytes, ControlData control) {}

    /// @param values the output lines by label, without the prefix `Current `
    public record Read(ByteBuffer bytes, Map<String, String> values, ControlData control) {

        public long segmentSize() {
            return ControlFile.segmentSize(values);
        }
    }

    public ControlFile(DataDirectory data, Binaries binaries, CommandRunner runner) {
        this.data = data;
        this.binaries = binaries;
        this.runner = runner;
    }

    /// Returns null if the file is missing or invalid.
    public synchronized @Nullable ControlData read(Duration atMost) throws InterruptedException {
        ByteBuffer bytes = bytes();
        if (decoded != null && decoded.bytes().equals(bytes)) {
            return decoded.control();
        }
        ControlData plain =
                bytes == null || beforeShutdown == null ? null : beforeShutdown.atShutdown(bytes);
        if (bytes != null && plain != null && last != null) {
            decoded = new Decoded(bytes, withShutdown(plain, last.segmentSize(), atMost));
            return decoded.control();
        }
        Read read = readAll(atMost);
        return read == null ? null : read.control();
    }

    /// Does now what reading the result of a primary's shutdown would otherwise need.
    public synchronized void expectShutdown(Duration atMost) throws InterruptedException {
        Read read = readAll(atMost);
        beforeShutdown = read == null ? null : ControlBytes.ofPrimary(read.bytes(), read.control());
        if (read != null && beforeShutdown != null) {
            // A rehearsal with the last checkpoint record.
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

    public synchronized @Nullable Read readAll(Duration atMost) throws InterruptedException {
        ByteBuffer bytes = bytes();
        if (bytes == null) {
            return null;
        }
        Read known = last;
        if (known != null && known.bytes().equals(bytes)) {
            return known;
        }
        Command command =
                Command.of(binaries.path("pg_controldata"), data.root().toString()).with(ENGLISH);
        CommandResult result = runner.run(command, atMost);
        if (!result.succeeded()) {
            return null;
        }
        Map<String, String> values = parse(result.out());
        ControlData plain = control(values);
        if (plain == null) {
            return null;
        }
        Read read = new Read(bytes, values, withShutdown(plain, segmentSize(values), atMost));
        last = read;
        return read;
    }

    private @Nullable ByteBuffer bytes() {
        try (InputStream in = Files.newInputStream(data.file("global/pg_control"))) {
            return ByteBuffer.wrap(in.readNBytes(BYTES)).asReadOnlyBuffer();
        } catch (IOException e) {
            return null;
        }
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
                    recoveryEnd.equals("0/0") ? null : Lsn.parse(recoveryEnd),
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
