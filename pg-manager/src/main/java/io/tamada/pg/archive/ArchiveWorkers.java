package io.tamada.pg.archive;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.FileId;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ServerProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Kills the workers of pgBackRest's `archive-async`, which outlive their command and the server.
///
/// Such a worker reads a segment twice, for its checksum and for the copy. If `pg_rewind` empties
/// the file in between, the archive gets a truncated copy under the right checksum, and later
/// treats the complete segment as a duplicate. A killed worker leaves only a temporary file.
final class ArchiveWorkers {

    private static final Duration EXIT_WAIT = Duration.ofSeconds(10);

    private ArchiveWorkers() {}

    /// Kills the workers of a stopped server whose WAL is about to be replaced.
    ///
    /// @return empty if none is left, otherwise the reason and its remedy
    static Optional<Finding> end(DataDirectory data, Actions actions) throws InterruptedException {
        FileId wal = FileId.of(data.walDirectory());
        List<OsProcess> workers =
                OsProcess.withArgument("pgbackrest", List.of("archive-push:async")).stream()
                        .filter(worker -> wal != null && reads(worker, wal))
                        .toList();
        List<OsProcess> all = ServerProcesses.withDescendants(workers);
        var _ =
                actions.perform(
                        Action.KILL_ARCHIVE_WORKER,
                        "it reads " + data.walDirectory() + ", which is about to be replaced",
                        Effects.killTrees(workers));
        for (OsProcess process : all) {
            if (!process.awaitExit(EXIT_WAIT)) {
                return Optional.of(
                        AlarmCode.WAL_NOT_ARCHIVED.finding(
                                "pgBackRest still reads the WAL that would be replaced",
                                "wait for process %d, or end it".formatted(process.pid())));
            }
        }
        return Optional.empty();
    }

    /// Whether a worker reads this WAL directory. Its argument is either the directory itself or an
    /// [StagingDirectory] in it, which may have been deleted.
    private static boolean reads(OsProcess worker, FileId wal) {
        return worker.arguments().stream()
                .filter(argument -> argument.startsWith("/"))
                .map(Path::of)
                .flatMap(
                        path -> Stream.concat(Stream.of(path), Stream.ofNullable(path.getParent())))
                .anyMatch(path -> wal.equals(FileId.of(path)));
    }
}
