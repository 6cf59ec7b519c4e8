package io.tamada.pg.archive;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the archive, on a primary, for damage caused by other servers. A former primary that was
/// lost leaves a gap in the WAL, and a server that was promoted manually leaves a later timeline.
///
/// A missing file is a gap only if `restore_command` returns both an earlier and a later segment.
/// Otherwise the archive may be down, may have begun later, or may have expired the file.
final class ArchiveGapCheck {

    private static final Duration SOON = Duration.ofSeconds(10);
    private static final Duration INTERVAL = JobKind.ARCHIVE_CHECK.interval();

    /// The maximum interval between searches. A timeline switch whose files have expired can never
    /// be verified, so it is checked less and less often.
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(15);

    /// The number of recent timeline switches to check. Each costs the download of a segment after
    /// every promotion and every start of the agent.
    private static final int SWITCHES_MAX = 8;

    private final PgInstance instance;
    private final ArchiveCommands commands;
    private final Job job;
    private volatile @Nullable Search search;

    /// A search restarts when any of this changes.
    private record Subject(
            TimelineHistory history, Timeline current, int confirmed, String command) {}

    ArchiveGapCheck(Background background, PgInstance instance, ArchiveCommands commands) {
        this.instance = instance;
        this.commands = commands;
        job = background.job(JobKind.ARCHIVE_CHECK);
    }

    /// Starts a round if one is due. Returns immediately.
    synchronized void update(
            LocalPostgres seen, @Nullable TimelineHistory history, ClusterSettings cluster) {
        if (seen instanceof LocalPostgres.Unresponsive) {
            return;
        }
        Timeline current = seen.timeline();
        String command = RecoverySettings.restoreCommand(instance.settings(), cluster);
        if (!(seen instanceof LocalPostgres.Primary)
                || current == null
                || history == null
                || command.isBlank()) {
            search = null;
            return;
        }
        Subject subject = new Subject(history, current, cluster.archivedTimeline(current), command);
        Search present = search;
        if (present == null || !present.subject.equals(subject)) {
            search = new Search(subject);
            job.dueIn(SOON);
        } else {
            job.poll(INTERVAL, present::run);
        }
    }

    List<Finding> problems() {
        Search present = search;
        return present == null ? List.of() : present.problems;
    }

    private final class Search {
        private final Subject subject;

        private final Set<String> archived = new HashSet<>();
        private Set<String> gaps = Set.of();
        private List<Finding> confirmedGaps = List.of();
        private Duration backoff = SOON;
        private Deadline gapSearchDue = Deadline.after(instance.time(), SOON);

        private volatile List<Finding> problems = List.of();

        Search(Subject subject) {
            this.subject = subject;
        }

        void run() throws IOException, InterruptedException {
            try {
                if (gapSearchDue.hasPassed()) {
                    gapSearchDue = Deadline.after(instance.time(), backoff);
                    backoff = Collections.min(List.of(backoff.multipliedBy(2), BACKOFF_MAX));
                    Set<String> before = gaps;
                    gaps = findGaps();
                    // Report only gaps that were found twice: by then a former primary that is
                    // still running has archived its backlog.
                    confirmedGaps =
                            gaps.stream().filter(before::contains).map(this::gapFinding).toList();
                }
                List<Finding> found = new ArrayList<>(confirmedGaps);
                String next = HistoryFiles.name(subject.current().value() + 1);
                if (commands.canRestore(subject.command(), next)) {
                    found.add(foreignTimelineFinding(next));
                }
                problems = List.copyOf(found);
            } finally {
                gapSearchDue =
                        gaps.isEmpty() ? gapSearchDue : Deadline.after(instance.time(), SOON);
                job.dueWithin(gapSearchDue.remaining());
            }
        }

        private Set<String> findGaps() throws IOException, InterruptedException {
            long size = instance.data().segmentSize();
            if (size == 0) {
                throw new IOException("no WAL segment in " + instance.data().walDirectory());
            }
            Set<String> found = new TreeSet<>();
            for (TimelineSwitchFiles files :
                    TimelineSwitchFiles.of(subject.history(), subject.current(), size)
                            .reversed()
                            .stream()
                            .filter(files -> files.timeline() > subject.confirmed())
                            .limit(SWITCHES_MAX)
                            .toList()) {
                String missing = firstMissing(files.needed());
                if (missing != null
                        && (gaps.contains(missing)
                                || (hasAny(List.of(files.later())) && hasAny(files.earlier())))) {
                    found.add(missing);
                }
            }
            return found;
        }

        private @Nullable String firstMissing(List<String> names)
                throws IOException, InterruptedException {
            for (String name : names) {
                if (!archived.contains(name) && !commands.canRestore(subject.command(), name)) {
                    return name;
                }
                archived.add(name);
            }
            return null;
        }

        private boolean hasAny(List<String> names) throws IOException, InterruptedException {
            for (String name : names) {
                if (commands.canRestore(subject.command(), name)) {
                    return true;
                }
            }
            return false;
        }

        private Finding foreignTimelineFinding(String history) {
            return AlarmCode.FOREIGN_TIMELINE.finding(
                    "the archive has "
                            + history
                            + " of a server that was promoted outside the cluster, so a restore to the latest timeline fails or follows that server",
                    "stop that server, then run tamadactl switchover, which moves the cluster to a higher timeline; until then, restore to timeline "
                            + subject.current().value());
        }

        private Finding gapFinding(String missing) {
            return AlarmCode.ARCHIVE_INCOMPLETE.finding(
                    "the archive lacks "
                            + missing
                            + " from before a change of roles, so a restore of an earlier backup silently ends before it",
                    "start the former primary, which then archives its WAL; if it is lost, take a new base backup, then run: tamadactl edit-config -s archived_timeline="
                            + subject.current().value());
        }
    }
}
