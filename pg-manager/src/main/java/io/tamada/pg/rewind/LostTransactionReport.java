package io.tamada.pg.rewind;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.RemoteLogin;
import io.tamada.pg.server.SourceCheck;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.SourceHistory;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the transactions lost in a failover: those that this server committed after the
/// divergence point. Runs before a rewind or a new clone discards them.
///
/// If `postgresql.keep_diverged_wal` is set, saves the list and the WAL in a new subdirectory of
/// that path.
public final class LostTransactionReport {

    private static final System.Logger LOG =
            System.getLogger(LostTransactionReport.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(10);
    private static final Duration READING_MAX = Duration.ofMinutes(10);
    private static final String LIST = "transactions.txt";
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
    private static final Pattern COMMIT =
            Pattern.compile(
                    "tx:\\s*(\\d+), lsn: ([0-9A-F]+/[0-9A-F]+), .*desc: COMMIT(?:_PREPARED)?(?: \\d+:)? ([^;]+)");

    /// Matches the last position that `pg_waldump` read. It always ends with an error, because it
    /// does not know where the WAL ends.
    private static final Pattern REACHED =
            Pattern.compile("record (?:at|after) ([0-9A-F]+/[0-9A-F]+)");

    private static final Pattern NO_FILE =
            Pattern.compile("could not find file \"[0-9A-F]{8}([0-9A-F]{8})([0-9A-F]{8})\"");

    /// @param count the number of committed transactions found
    /// @param first the first commit record; null if there is none
    /// @param firstAt its timestamp, as printed by `pg_waldump`
    /// @param gap why there may be more; null if all WAL was read
    /// @param kept the directory with the list and the WAL; null if they were not saved
    public record Report(
            Fork fork,
            long count,
            @Nullable Lsn first,
            @Nullable Lsn last,
            String firstAt,
            String lastAt,
            @Nullable String gap,
            @Nullable Path kept) {

        String sentence() {
            String where = kept == null ? "" : "; their WAL is saved in " + kept;
            if (count == 0) {
                return (gap == null
                                ? "no transaction was committed"
                                : "it is unknown whether a transaction was committed")
                        + " on timeline "
                        + fork.timeline()
                        + " after the divergence point "
                        + fork.at()
                        + because()
                        + where;
            }
            return (gap == null ? "" : "at least ")
                    + count
                    + " committed transactions were lost in the failover: timeline "
                    + fork.timeline()
                    + " from "
                    + first
                    + " to "
                    + last
                    + ", "
                    + firstAt
                    + " to "
                    + lastAt
                    + because()
                    + where;
        }

        private String because() {
            return gap == null ? "" : "; could not read the WAL to its end: " + gap;
        }
    }

    private LostTransactionReport() {}

    /// Finds the lost transactions of a stopped server, logs them, and saves the WAL if configured.
    ///
    /// @param diverged whether the WAL is known to have diverged
    /// @return null if there is no WAL after a divergence point, or if that cannot be determined
    /// @throws IOException if the WAL should be saved but cannot be; it must not be discarded then
    public static @Nullable Report save(
            PostgresInstance instance, ServerAddress source, boolean diverged)
            throws IOException, InterruptedException {
        ControlFile.Read control = instance.control.readAll(CONTROL_WAIT);
        if (control == null) {
            if (instance.settings.keepDivergedWal != null) {
                throw new IOException("could not read the control file");
            }
            return null;
        }
        Fork fork;
        try {
            fork = fork(instance, control.control(), source, diverged);
        } catch (SQLException e) {
            String problem = "could not determine which transactions were lost: " + Sql.problem(e);
            if (instance.settings.keepDivergedWal != null) {
                throw new IOException(problem, e);
            }
            LOG.log(System.Logger.Level.WARNING, problem);
            return null;
        }
        if (fork == null) {
            return null;
        }
        Report report = report(instance, fork, control);
        LOG.log(
                report.count() == 0 && report.gap() == null
                        ? System.Logger.Level.INFO
                        : System.Logger.Level.WARNING,
                report.sentence());
        return report;
    }

    private static @Nullable Fork fork(
            PostgresInstance instance, ControlData control, ServerAddress source, boolean diverged)
            throws SQLException {
        Timeline ours = control.timeline();
        TimelineHistory known =
                Objects.requireNonNullElse(
                        instance.data.effectiveHistory(ours), TimelineHistory.EMPTY);
        // The end is known only after a clean shutdown. After a crash or on a standby, only the WAL
        // shows it.
        Lsn end =
                control.state() == ControlData.State.SHUT_DOWN
                        ? control.checkpoint()
                        : Lsn.of(Long.MAX_VALUE);
        Sql.Target target = SourceCheck.replication(instance, source);
        try (RemoteSession connection = RemoteLogin.open(instance, target)) {
            SourceHistory theirs = SourceHistory.read(connection);
            if (!theirs.systemId().equals(control.systemId().value())) {
                return null;
            }
            Fork fork = Fork.between(ours, known, end, theirs.timeline(), theirs.history());
            // Two promotions may have started timelines with the same number at the same position.
            return fork == null && diverged && ours.equals(theirs.timeline()) && !known.isEmpty()
                    ? new Fork(ours, known.last().at())
                    : fork;
        }
    }

    private static Report report(PostgresInstance instance, Fork fork, ControlFile.Read control)
            throws IOException, InterruptedException {
        Path below = instance.settings.keepDivergedWal;
        Path directory = below == null ? null : directory(below, instance, fork);
        Tally tally = new Tally();
        try (Writer list =
                directory == null
                        ? new StringWriter()
                        : new BufferedWriter(Files.newBufferedWriter(directory.resolve(LIST)))) {
            if (directory != null) {
                tally.list = list;
                list.write("transaction\tcommit record\ttime\n");
            }
            readFrom(instance, fork, control, tally);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (directory != null) {
            keep(instance, fork, end(tally, control.control()), control.segmentSize(), directory);
            // The caller is about to destroy the only other copy.
            DurableFiles.syncTree(directory);
        }
        return new Report(
                fork,
                tally.count,
                tally.first,
                tally.last,
                tally.firstAt,
                tally.lastAt,
                tally.gap,
                directory);
    }

    /// Returns the end of the WAL to save.
    private static Lsn end(Tally tally, ControlData control) {
        if (tally.gap != null) {
            return Lsn.of(Long.MAX_VALUE);
        }
        Lsn last = tally.last;
        return last != null && last.isAfter(control.checkpoint()) ? last : control.checkpoint();
    }

    private static Path directory(Path below, PostgresInstance instance, Fork fork)
            throws IOException {
        DurableFiles.createDirectories(below);
        String name =
                instance.settings.name
                        + "-timeline-"
                        + fork.timeline()
                        + "-"
                        + fork.at().toString().replace('/', '-');
        Path directory = below.resolve(name);
        for (int i = 2; Files.exists(directory); i++) {
            directory = below.resolve(name + "-" + i);
        }
        return Files.createDirectory(directory);
    }

    /// Counts commits as `pg_waldump` prints them. Only the list file grows with the WAL.
    private static final class Tally {
        private @Nullable Writer list;
        private long count;
        private @Nullable Lsn first;
        private @Nullable Lsn last;
        private String firstAt = "";
        private String lastAt = "";
        private @Nullable String gap;

        void note(String line) {
            Matcher m = COMMIT.matcher(line);
            if (!m.find()) {
                return;
            }
            Lsn at = Lsn.parse(m.group(2));
            lastAt = m.group(3).strip();
            last = at;
            if (first == null) {
                first = at;
                firstAt = lastAt;
            }
            count++;
            if (list != null) {
                try {
                    list.write(m.group(1) + "\t" + at + "\t" + lastAt + "\n");
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    /// This server may have been on several timelines after the divergence point.
    private static void readFrom(
            PostgresInstance instance, Fork fork, ControlFile.Read control, Tally tally)
            throws InterruptedException {
        Lsn from = fork.at();
        Timeline present = control.control().timeline();
        long segment = control.segmentSize();
        TimelineHistory history = instance.data.effectiveHistory(present);
        if (history != null) {
            for (TimelineHistory.Switch ended : history.switches()) {
                if (!ended.parent().isBefore(fork.timeline()) && !ended.at().isBefore(from)) {
                    if (!from.equals(ended.at())) {
                        List<String> end = List.of("--end=" + ended.at());
                        read(instance, ended.parent(), from, end, ended.at(), segment, tally);
                    }
                    from = ended.at();
                }
            }
        }
        read(instance, present, from, List.of(), control.control().checkpoint(), segment, tally);
    }

    /// @param known a position that the WAL is known to reach
    private static void read(
            PostgresInstance instance,
            Timeline timeline,
            Lsn from,
            List<String> end,
            Lsn known,
            long segment,
            Tally tally)
            throws InterruptedException {
        String program = instance.data.version().atLeast(100_000) ? "pg_waldump" : "pg_xlogdump";
        Command command =
                Command.of(
                                instance.binaries.path(program),
                                "--timeline=" + timeline.value(),
                                "--path=" + instance.data.walDirectory(),
                                "--start=" + from,
                                "--rmgr=Transaction")
                        .plus(end)
                        .with(Map.of("LANG", "C", "LC_ALL", "C", "TZ", "UTC"))
                        .onOutputLine(tally::note);
        CommandResult result = instance.runner.run(command, READING_MAX);
        if (!result.succeeded() && reached(result, segment).isBefore(known)) {
            tally.gap = result.problem(program);
        }
    }

    private static Lsn reached(CommandResult result, long segment) {
        Matcher record = REACHED.matcher(result.err());
        if (record.find()) {
            return Lsn.parse(record.group(1));
        }
        Matcher file = NO_FILE.matcher(result.err());
        return file.find()
                ? Lsn.of(
                        (Long.parseLong(file.group(1), 16) << 32)
                                + Long.parseLong(file.group(2), 16) * segment)
                : Lsn.ZERO;
    }

    private static void keep(
            PostgresInstance instance, Fork fork, Lsn end, long segment, Path directory)
            throws IOException {
        long first = fork.at().value() / segment;
        long last = end.value() / segment;
        long perPart = 0x1_0000_0000L / segment;
        List<Path> files;
        try (Stream<Path> all = Files.list(instance.data.walDirectory())) {
            files =
                    all.filter(
                                    file -> {
                                        String name = file.getFileName().toString();
                                        if (name.endsWith(".history")) {
                                            return true;
                                        }
                                        if (!SEGMENT.matcher(name).matches()) {
                                            return false;
                                        }
                                        long number =
                                                Long.parseLong(name.substring(8, 16), 16) * perPart
                                                        + Long.parseLong(name.substring(16), 16);
                                        return Integer.parseInt(name.substring(0, 8), 16)
                                                        >= fork.timeline().value()
                                                && number >= first
                                                && number <= last;
                                    })
                            .toList();
        }
        for (Path file : files) {
            Files.copy(file, directory.resolve(file.getFileName()));
        }
    }
}
