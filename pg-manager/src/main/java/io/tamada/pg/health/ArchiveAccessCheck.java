package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that a standby can use the archive, by fetching the last segment that the leader has
/// archived. The check runs until that has worked once after the standby starts and after a change
/// of `restore_command`. A host whose backup tool is not set up streams normally, but archives
/// nothing once it is promoted.
final class ArchiveAccessCheck implements Check<CheckedServer> {

    /// The standby could not fetch a WAL segment that the leader has archived: `restore_command`
    /// has failed twice, or did not finish within `pg_ctl_timeout`. It can still be promoted, but
    /// `archive_command` would probably fail on that host too.
    ///
    /// Set up the backup tool or mount the archive on that host, or correct `restore_command`. To
    /// see the error, run the command there as PostgreSQL's user. The agent tries again every
    /// minute.
    ///
    /// A streaming standby makes this test once after its start, and again when `restore_command`
    /// changes. It needs a segment that the leader has archived within the last day, and waits
    /// until there is one. The test is skipped if `archive_cleanup_command` is set, or if the
    /// temporary directory has no room for a segment.
    private static final AlarmCode CODE =
            AlarmCode.warning("archive_unreachable", "A standby cannot use the archive");

    /// The interval while the check waits for the stream and for an archived segment.
    private static final Duration WAIT = Duration.ofSeconds(10);

    /// One failure is not reported, because the archive may be busy.
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofMinutes(1);

    private final String command;
    private final Supplier<Optional<String>> lastArchived;
    private boolean isVerified;

    /// The segment of the last attempt that failed.
    private @Nullable String failedSegment;

    private List<Finding> findings = List.of();

    private ArchiveAccessCheck(String command, Supplier<Optional<String>> lastArchived) {
        this.command = command;
        this.lastArchived = lastArchived;
    }

    /// Returns the check if it applies to this server.
    static Optional<ArchiveAccessCheck> of(
            LocalPostgres seen,
            ServerSettings settings,
            ClusterSettings cluster,
            Supplier<Optional<String>> lastArchived) {
        String command = RecoverySettings.restoreCommand(settings, cluster);
        // With archive_cleanup_command, a segment may be missing from a working archive.
        return seen instanceof LocalPostgres.Standby
                        && !command.isBlank()
                        && !RecoverySettings.cleansArchive(settings)
                ? Optional.of(new ArchiveAccessCheck(command, lastArchived))
                : Optional.empty();
    }

    @Override
    public String id() {
        return CODE.id();
    }

    @Override
    public Object subject() {
        return List.of(id(), command);
    }

    @Override
    public Duration pace() {
        if (isVerified || !findings.isEmpty()) {
            return RETRY;
        }
        return failedSegment == null ? WAIT : CONFIRMATION;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws IOException, InterruptedException {
        // Wait until the standby streams. Before that the server runs the command itself, and a
        // request for another segment would discard what pgBackRest has prefetched.
        if (isVerified || !server.isStreaming()) {
            return findings;
        }
        // The newest segment may not be retrievable yet, as with Barman, so the segment that failed
        // before is tried again too. The name is validated because it comes from another host and
        // becomes part of a shell command.
        List<String> segments =
                Stream.concat(Stream.ofNullable(failedSegment), lastArchived.get().stream())
                        .filter(name -> name.matches("[0-9A-F]{24}"))
                        .distinct()
                        .toList();
        // Without room for the copy, a failure would say nothing about the archive.
        long room = new File(System.getProperty("java.io.tmpdir")).getUsableSpace();
        for (String segment : segments) {
            if (!isVerified && room >= server.data().segmentSize()) {
                CommandResult result = server.tryRestore(command, segment);
                isVerified = result.succeeded();
                boolean confirmed = !isVerified && failedSegment != null;
                findings = confirmed ? List.of(finding(segment, result)) : List.of();
                failedSegment = segment;
            }
        }
        return findings;
    }

    /// The message omits the output of the command, which may contain a secret.
    private static Finding finding(String segment, CommandResult result) {
        String failure =
                result.exitCode() == CommandResult.TIMED_OUT
                        ? "timed out"
                        : "failed with exit code " + result.exitCode();
        return CODE.finding(
                "restore_command %s for %s, which the leader has archived; archiving may fail too if this member is promoted"
                        .formatted(failure, segment),
                "set up the backup tool or mount the archive on this host, or correct restore_command");
    }
}
