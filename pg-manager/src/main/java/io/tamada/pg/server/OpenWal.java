package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Shows which WAL segment a server process works on, by its open files and the commands it runs.
///
/// The process title names that segment too, but not with `update_process_title = off`. It is read
/// only if Linux hides the open files, as it does for a program with file capabilities.
public final class OpenWal {
    private static final Pattern SEGMENT = Pattern.compile("(?<![0-9A-F])[0-9A-F]{24}(?![0-9A-F])");

    /// Orders the names of segments by their WAL position, whatever their timeline.
    public static final Comparator<String> BY_POSITION =
            Comparator.comparing(name -> name.substring(8));

    /// One run of `restore_command` for a segment.
    record Request(OsProcess process, String segment) {}

    private OpenWal() {}

    /// Returns the name of the segment that a process has open; null if there is none.
    ///
    /// The startup process closes its segment when it has run out of WAL and no stream is up. A WAL
    /// receiver opens one with the first byte that it gets, and closes it with the last.
    public static @Nullable String segment(OsProcess process) {
        List<String> files = process.openFileNames();
        return files == null
                ? null
                : files.stream().filter(SEGMENT.asMatchPredicate()).findFirst().orElse(null);
    }

    /// Whether a process is known to have no segment open.
    static boolean hasNoOpenSegment(OsProcess process) {
        List<String> files = process.openFileNames();
        return files != null && files.stream().noneMatch(SEGMENT.asMatchPredicate());
    }

    /// Whether a WAL receiver is known to have received WAL.
    static boolean hasReceivedWal(OsProcess receiver) {
        return segment(receiver) != null || titleIfHidden(receiver).contains(" streaming ");
    }

    private static String titleIfHidden(OsProcess process) {
        return process.openFileNames() == null ? process.title() : "";
    }

    /// Returns the segment that the startup process replays or asks the archive for; null if it
    /// does neither.
    public static @Nullable String ofRecovery(OsProcess startup) {
        Request request = request(startup);
        String found = request == null ? segment(startup) : request.segment();
        return found == null ? furthestIn(titleIfHidden(startup)) : found;
    }

    /// Returns null unless the startup process is asking the archive for a segment.
    static @Nullable Request request(OsProcess startup) {
        for (OsProcess command : startup.listedChildren()) {
            // With %r, the command also names the earlier segment of the last restartpoint.
            String segment = furthestIn(command.title());
            if (segment != null) {
                return new Request(command, segment);
            }
        }
        return null;
    }

    private static @Nullable String furthestIn(String text) {
        return SEGMENT.matcher(text)
                .results()
                .map(MatchResult::group)
                .max(BY_POSITION)
                .orElse(null);
    }
}
