package io.tamada.pg.archive;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that a standby can use the archive, by fetching the last segment that the leader has
/// archived. The check runs once after the standby starts and after a change of `restore_command`.
/// A host whose backup tool is not set up streams normally, but archives nothing once it is
/// promoted. Thread-safe.
public final class ArchiveAccessCheck implements AutoCloseable {

    private static final AlarmCode CODE =
            AlarmCode.warning("archive_unreachable", "A standby cannot use the archive");

    /// One failure is not reported, because the archive may be busy.
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private static final Duration RETRY = JobKind.ARCHIVE_ACCESS.interval();

    private record Subject(String command, Instant started) {}

    private final Job job;
    private @Nullable Subject subject;
    private boolean isVerified;

    /// The segment of the last attempt that failed.
    private @Nullable String failedSegment;

    private @Nullable Finding finding;

    public ArchiveAccessCheck(TimeSource time) {
        job = new Background(time).job(JobKind.ARCHIVE_ACCESS);
    }

    /// Starts an attempt if one is due. Returns immediately.
    ///
    /// @param segment the last one that the leader has archived; null if it is unknown
    public synchronized void update(
            ServerSettings settings,
            ClusterSettings cluster,
            LocalPostgres seen,
            @Nullable String segment) {
        String command = RecoverySettings.restoreCommand(settings, cluster);
        LocalPostgres.Server server = seen.running();
        // With archive_cleanup_command, a segment may be missing from a working archive.
        boolean applies = !command.isBlank() && !RecoverySettings.cleansArchive(settings);
        LocalPostgres.Standby standby = seen instanceof LocalPostgres.Standby s ? s : null;
        Subject now =
                server != null && standby != null && applies
                        ? new Subject(command, server.postmasterStart())
                        : null;
        if (!Objects.equals(now, subject)) {
            subject = now;
            isVerified = false;
            failedSegment = null;
            finding = null;
            job.dueIn(Duration.ZERO);
        }
        // Wait until the standby streams. Before that the server runs the command itself, and a
        // request for another segment would discard what pgBackRest has prefetched.
        if (now == null
                || isVerified
                || standby == null
                || !standby.isStreaming()
                || !job.isDue()) {
            return;
        }
        // The newest segment may not be retrievable yet, as with Barman, so the segment that failed
        // before is tried again too. The name is validated because it comes from another host and
        // becomes part of a shell command.
        List<String> segments =
                Stream.concat(Stream.ofNullable(failedSegment), Stream.ofNullable(segment))
                        .filter(name -> name.matches("[0-9A-F]{24}"))
                        .distinct()
                        .toList();
        if (!segments.isEmpty()) {
            job.dueIn(RETRY);
            job.repeat(() -> attempt(now, segments, settings));
        }
    }

    /// @return the delay before the attempt is repeated; null if it is not repeated
    private @Nullable Duration attempt(
            Subject tried, List<String> segments, ServerSettings settings)
            throws IOException, InterruptedException {
        DataDirectory data = new DataDirectory(settings.dataDir);
        // Without room for the copy, a failure would say nothing about the archive.
        if (new File(System.getProperty("java.io.tmpdir")).getUsableSpace() < data.segmentSize()) {
            return null;
        }
        Duration again = null;
        for (String segment : segments) {
            CommandResult result =
                    ArchiveCommands.tryRestore(
                            data, tried.command(), segment, settings.startTimeout);
            again = record(tried, segment, result);
            if (result.succeeded()) {
                break;
            }
        }
        return again;
    }

    private synchronized @Nullable Duration record(
            Subject tried, String segment, CommandResult result) {
        if (!tried.equals(subject) || result.exitCode() == CommandResult.TIMED_OUT) {
            return null;
        }
        isVerified = result.succeeded();
        boolean first = failedSegment == null;
        failedSegment = isVerified ? null : segment;
        if (!isVerified && first) {
            return CONFIRMATION;
        }
        // The output of the command may contain a secret.
        finding =
                isVerified
                        ? null
                        : CODE.finding(
                                "restore_command failed with exit code %d for %s, which the leader has archived; archiving may fail too if this member is promoted"
                                        .formatted(result.exitCode(), segment),
                                "set up the backup tool or mount the archive on this host, or correct restore_command");
        return null;
    }

    public synchronized List<Finding> findings() {
        return finding == null ? List.of() : List.of(finding);
    }

    @Override
    public void close() {
        job.interrupt();
    }
}
