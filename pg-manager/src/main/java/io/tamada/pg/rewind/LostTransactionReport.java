package io.tamada.pg.rewind;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.bootstrap.SourceCheck;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a failover has cost: the transactions that this server committed beyond the fork, told
/// before a rewind or a new copy makes them disappear.
///
/// With `postgresql.keep_diverged_wal` the list of them and the WAL that holds them are kept in a
/// folder of their own below that path.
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

    /// How far the log could be read, as the program tells it when it ends: it always complains,
    /// since nothing tells it where the log does.
    private static final Pattern REACHED =
            Pattern.compile("record (?:at|after) ([0-9A-F]+/[0-9A-F]+)");

    private static final Pattern NO_FILE =
            Pattern.compile("could not find file \"[0-9A-F]{8}([0-9A-F]{8})([0-9A-F]{8})\"");

    /// @param count of committed transactions that were found
    /// @param first commit record; null when there is none
    /// @param firstAt its time, as `pg_waldump` writes it
    /// @param gap why there may be more; null when all of the log was read
    /// @param kept where the list and the WAL are; null when they were not to be kept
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
            String where = kept == null ? "" : "; their WAL is kept in " + kept;
            if (count == 0) {
                return (gap == null
                                ? "no committed transaction"
                                : "it is not known whether a committed transaction")
                        + " of timeline "
                        + fork.timeline()
                        + " lies beyond the fork at "
                        + fork.at()
                        + because()
                        + where;
            }
            return (gap == null ? "" : "at least ")
                    + count
                    + " committed transactions did not survive the failover: timeline "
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
            return gap == null ? "" : "; the log can't be read to its end: " + gap;
        }
    }

    private LostTransactionReport() {}

    /// Looks for them in a data directory without a running server, tells the log, and keeps what
    /// is to be kept.
    ///
    /// @param diverged it is certain that the logs have parted
    /// @return null when nothing lies beyond a fork, or it can't be told
    /// @throws IOException when the WAL should be kept and can't be: it must not be undone then
    public static @Nullable Report save(
            PostgresInstance site, ServerAddress source, boolean diverged)
            throws IOException, InterruptedException {
        ControlFile.Read control = site.control.readAll(CONTROL_WAIT);
        if (control == null) {
            if (site.settings.keepDivergedWal != null) {
                throw new IOException("the control file can't be read");
            }
            return null;
        }
        Fork fork;
        try {
            fork = fork(site, control.control(), source, diverged);
        } catch (SQLException e) {
            String problem = "what is lost can't be told: " + Sql.problem(e);
            if (site.settings.keepDivergedWal != null) {
                throw new IOException(problem, e);
            }
            LOG.log(System.Logger.Level.WARNING, problem);
            return null;
        }
        if (fork == null) {
            return null;
        }
        Report report = report(site, fork, control);
        LOG.log(
                report.count() == 0 && report.gap() == null
                        ? System.Logger.Level.INFO
                        : System.Logger.Level.WARNING,
                report.sentence());
        return report;
    }

    private static @Nullable Fork fork(
            PostgresInstance site, ControlData control, ServerAddress source, boolean diverged)
            throws SQLException {
        Timeline ours = control.timeline();
        TimelineHistory known =
                Objects.requireNonNullElse(site.data.history(ours), TimelineHistory.EMPTY);
        // Only a clean end is known; what a crash or a standby has beyond is in the log alone.
        Lsn end =
                control.state() == ControlData.State.SHUT_DOWN
                        ? control.checkpoint()
                        : Lsn.of(Long.MAX_VALUE);
        Sql.Target target = SourceCheck.replication(site, source);
        try (Connection connection = Sql.open(target)) {
            SourceHistory theirs = SourceHistory.read(connection);
            if (!theirs.systemId().equals(control.systemId().value())) {
                return null;
            }
            Fork fork = Fork.between(ours, known, end, theirs.timeline(), theirs.history());
            // Two promotions may have begun timelines of one number at one position.
            return fork == null && diverged && ours.equals(theirs.timeline()) && !known.isEmpty()
                    ? new Fork(ours, known.last().at())
                    : fork;
        }
    }

    private static Report report(PostgresInstance site, Fork fork, ControlFile.Read control)
            throws IOException, InterruptedException {
        Path below = site.settings.keepDivergedWal;
        Path folder = below == null ? null : folder(below, site, fork);
        Tally tally = new Tally();
        try (Writer list =
                folder == null
                        ? new StringWriter()
                        : new BufferedWriter(Files.newBufferedWriter(folder.resolve(LIST)))) {
            if (folder != null) {
                tally.list = list;
                list.write("transaction\tcommit record\ttime\n");
            }
            readFrom(site, fork, control, tally);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (folder != null) {
            keep(site, fork, end(tally, control.control()), control.segmentSize(), folder);
        }
        return new Report(
                fork,
                tally.count,
                tally.first,
                tally.last,
                tally.firstAt,
                tally.lastAt,
                tally.gap,
                folder);
    }

    /// How far the log reaches that is to be kept.
    private static Lsn end(Tally tally, ControlData control) {
        if (tally.gap != null) {
            return Lsn.of(Long.MAX_VALUE);
        }
        Lsn last = tally.last;
        return last != null && last.isAfter(control.checkpoint()) ? last : control.checkpoint();
    }

    private static Path folder(Path below, PostgresInstance site, Fork fork) throws IOException {
        Files.createDirectories(
                below,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        String name =
                site.settings.name
                        + "-timeline-"
                        + fork.timeline()
                        + "-"
                        + fork.at().toString().replace('/', '-');
        Path folder = below.resolve(name);
        for (int i = 2; Files.exists(folder); i++) {
            folder = below.resolve(name + "-" + i);
        }
        return Files.createDirectory(folder);
    }

    /// Counts while the program reads; only the list grows with the log.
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

    /// From the fork on this server may have been on more than one timeline.
    private static void readFrom(
            PostgresInstance site, Fork fork, ControlFile.Read control, Tally tally)
            throws InterruptedException {
        Lsn from = fork.at();
        Timeline present = control.control().timeline();
        long segment = control.segmentSize();
        TimelineHistory history = site.data.history(present);
        if (history != null) {
            for (TimelineHistory.Switch ended : history.switches()) {
                if (!ended.parent().isBefore(fork.timeline()) && !ended.at().isBefore(from)) {
                    if (!from.equals(ended.at())) {
                        List<String> end = List.of("--end=" + ended.at());
                        read(site, ended.parent(), from, end, ended.at(), segment, tally);
                    }
                    from = ended.at();
                }
            }
        }
        read(site, present, from, List.of(), control.control().checkpoint(), segment, tally);
    }

    /// @param known the log reaches as far as this for certain
    private static void read(
            PostgresInstance site,
            Timeline timeline,
            Lsn from,
            List<String> end,
            Lsn known,
            long segment,
            Tally tally)
            throws InterruptedException {
        String program = site.data.version().atLeast(100_000) ? "pg_waldump" : "pg_xlogdump";
        Command command =
                Command.of(
                                site.binaries.path(program),
                                "--timeline=" + timeline.value(),
                                "--path=" + site.data.walDirectory(),
                                "--start=" + from,
                                "--rmgr=Transaction")
                        .plus(end)
                        .with(Map.of("LANG", "C", "LC_ALL", "C", "TZ", "UTC"))
                        .tellingOutput(tally::note);
        CommandResult result = site.runner.run(command, READING_MAX);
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

    private static void keep(PostgresInstance site, Fork fork, Lsn end, long segment, Path folder)
            throws IOException {
        long first = fork.at().value() / segment;
        long last = end.value() / segment;
        long perPart = 0x1_0000_0000L / segment;
        List<Path> files;
        try (Stream<Path> all = Files.list(site.data.walDirectory())) {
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
            Files.copy(file, folder.resolve(file.getFileName()));
        }
    }
}
