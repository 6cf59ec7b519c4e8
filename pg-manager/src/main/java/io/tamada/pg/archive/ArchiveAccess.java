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
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Has a standby fetch the last segment that the leader has archived, once after its start and
/// after a change of `restore_command`. A host whose backup tool is not set up streams like any
/// other, but archives nothing once it is promoted. Thread-safe.
public final class ArchiveAccess implements AutoCloseable {

    private static final AlarmCode CODE =
            AlarmCode.warning("archive_unreachable", "A standby cannot use the archive");

    /// One failure is not reported, because the archive may be busy.
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofMinutes(1);

    private record Subject(String command, Instant started) {}

    private final Job job;
    private @Nullable Subject subject;
    private boolean works;
    private int failures;
    private @Nullable Finding finding;

    public ArchiveAccess(TimeSource time) {
        job = new Background(time).job("archive-access");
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
        Subject now =
                server != null && seen instanceof LocalPostgres.Standby && !command.isBlank()
                        ? new Subject(command, server.postmasterStart())
                        : null;
        if (!Objects.equals(now, subject)) {
            subject = now;
            works = false;
            failures = 0;
            finding = null;
            job.dueIn(Duration.ZERO);
        }
        // The name comes from another host, and becomes part of a shell command.
        if (now != null
                && !works
                && segment != null
                && segment.matches("[0-9A-F]{24}")
                && job.isDue()) {
            job.dueIn(RETRY);
            job.repeat(() ->
                    record(
                            now,
                            segment,
                            ArchiveCommands.tryRestore(
                                    new DataDirectory(settings.dataDir),
                                    command,
                                    segment,
                                    settings.startTimeout)));
        }
    }

    /// @return when to try the same segment again; null for never
    private synchronized @Nullable Duration record(
            Subject tried, String segment, CommandResult result) {
        if (!tried.equals(subject) || result.exitCode() == CommandResult.TIMED_OUT) {
            return null;
        }
        works = result.succeeded();
        if (!works && ++failures == 1) {
            return CONFIRMATION;
        }
        // The output of the command may contain a secret.
        finding =
                works
                        ? null
                        : CODE.finding(
                                "restore_command ends with exit code %d for %s, which the leader has archived, so this member may not be able to archive after a promotion"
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
