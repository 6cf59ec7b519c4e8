package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.archive.TimelineSwitchFiles;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the archive, on a primary, for damage caused by other servers. A former primary that was
/// lost leaves a gap in the WAL, and a server that was promoted manually leaves a later timeline.
///
/// A missing file is a gap only if `restore_command` returns both an earlier and a later segment.
/// Otherwise the archive may be down, may have begun later, or may have expired the file.
final class ArchiveGapCheck implements Check<CheckedServer> {

    private static final Duration SOON = Duration.ofSeconds(10);

    /// The maximum interval between searches. Each runs `restore_command`, so they become rarer
    /// while nothing changes and no gap is found.
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(15);

    /// The number of recent timeline switches to check. Each costs the download of a segment after
    /// every promotion and every start of the agent.
    private static final int SWITCHES_MAX = 8;

    private record Subject(
            TimelineHistory history, Timeline current, int confirmed, String command) {}

    private final Subject subject;
    private final Set<String> archived = new HashSet<>();
    private Set<String> gaps = Set.of();
    private Duration backoff = SOON;

    private ArchiveGapCheck(Subject subject) {
        this.subject = subject;
    }

    /// Returns the check if it applies to this server.
    static Optional<ArchiveGapCheck> of(
            LocalPostgres seen,
            ServerSettings settings,
            ClusterSettings cluster,
            @Nullable TimelineHistory history) {
        Timeline current = seen.timeline();
        String command = RecoverySettings.restoreCommand(settings, cluster);
        if (!(seen instanceof LocalPostgres.Primary)
                || current == null
                || history == null
                || command.isBlank()) {
            return Optional.empty();
        }
        Subject subject = new Subject(history, current, cluster.archivedTimeline(current), command);
        return Optional.of(new ArchiveGapCheck(subject));
    }

    @Override
    public String id() {
        return AlarmCode.ARCHIVE_INCOMPLETE.id();
    }

    @Override
    public Object subject() {
        return subject;
    }

    @Override
    public Duration pace() {
        return gaps.isEmpty() ? backoff : SOON;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws IOException, InterruptedException {
        backoff = Collections.min(List.of(backoff.multipliedBy(2), BACKOFF_MAX));
        Set<String> before = gaps;
        gaps = findGaps(server);
        // Report only gaps that were found twice: by then a former primary that is still running
        // has archived its backlog.
        List<Finding> found = new ArrayList<>();
        gaps.stream().filter(before::contains).forEach(gap -> found.add(gapFinding(gap)));
        String next = HistoryFiles.name(subject.current().value() + 1);
        if (server.canRestore(subject.command(), next)) {
            found.add(foreignTimelineFinding(next));
        }
        return found;
    }

    private Set<String> findGaps(CheckedServer server) throws IOException, InterruptedException {
        long size = server.data().segmentSize();
        if (size == 0) {
            throw new IOException("no WAL segment in " + server.data().walDirectory());
        }
        Set<String> found = new TreeSet<>();
        var switches = TimelineSwitchFiles.of(subject.history(), subject.current(), size);
        for (TimelineSwitchFiles files :
                switches.reversed().stream()
                        .filter(files -> files.timeline() > subject.confirmed())
                        .limit(SWITCHES_MAX)
                        .toList()) {
            String missing = firstMissing(server, files.needed());
            if (missing != null
                    && (gaps.contains(missing)
                            || (hasAny(server, List.of(files.later()))
                                    && hasAny(server, files.earlier())))) {
                found.add(missing);
            }
        }
        return found;
    }

    private @Nullable String firstMissing(CheckedServer server, List<String> names)
            throws IOException, InterruptedException {
        for (String name : names) {
            if (!archived.contains(name) && !server.canRestore(subject.command(), name)) {
                return name;
            }
            archived.add(name);
        }
        return null;
    }

    private boolean hasAny(CheckedServer server, List<String> names)
            throws IOException, InterruptedException {
        for (String name : names) {
            if (server.canRestore(subject.command(), name)) {
                return true;
            }
        }
        return false;
    }

    private Finding foreignTimelineFinding(String history) {
        return AlarmCode.FOREIGN_TIMELINE.finding(
                "the archive has %s of a server that was promoted outside the cluster, so a restore to the latest timeline fails or follows that server"
                        .formatted(history),
                "stop that server, then run tamadactl switchover, which moves the cluster to a higher timeline; until then, restore to timeline "
                        + subject.current().value());
    }

    private Finding gapFinding(String missing) {
        return AlarmCode.ARCHIVE_INCOMPLETE.finding(
                "the archive lacks %s from before a change of roles, so a restore of an earlier backup silently ends before it"
                        .formatted(missing),
                "start the former primary, which then archives its WAL; if it is lost, take a new base backup, then run: tamadactl edit-config -s archived_timeline="
                        + subject.current().value());
    }
}
