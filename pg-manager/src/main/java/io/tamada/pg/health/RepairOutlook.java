package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Problem;
import io.tamada.pg.bootstrap.CloneObstacles;
import io.tamada.pg.bootstrap.Obstacle;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.UnusualFile;
import io.tamada.pg.settings.ReplicaMethod;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports what in this member's directories would keep a rewind or a clone from working, with the
/// member as the target or as the source. The server runs for years without showing it.
final class RepairOutlook {

    private static final AlarmCode REPAIR_WOULD_FAIL =
            AlarmCode.warning("repair_would_fail", "A rewind or a clone would fail");

    /// While the directory has the same names and no problem, only one check in so many searches
    /// it.
    private static final int CHECKS_PER_SEARCH = 10;

    private static final int PROBLEMS_MAX = 3;

    /// The files that the source is likely to have as well.
    private static final String ON_EVERY_MEMBER = ".*\\.(conf|crt|key|pem|crl|keytab)";

    private record Subject(ServerSettings settings, Set<String> names, Set<String> tablespaces) {}

    private volatile @Nullable Subject searched;
    private int skipped;
    private volatile List<Problem> problems = List.of();

    List<Problem> problems() {
        return problems;
    }

    /// The data of a stopped server may be replaced.
    void forget() {
        searched = null;
        problems = List.of();
    }

    /// Called by one thread at a time.
    void check(ServerSettings settings) throws IOException {
        DataDirectory data = new DataDirectory(settings.dataDir);
        Subject now =
                new Subject(
                        settings,
                        Set.copyOf(
                                DataDirectory.names(
                                        data.root(),
                                        name -> !name.matches(DataDirectory.NEVER_COPIED))),
                        Set.copyOf(DataDirectory.names(data.file("pg_tblspc"), _ -> true)));
        if (now.equals(searched) && problems.isEmpty() && ++skipped < CHECKS_PER_SEARCH) {
            return;
        }
        problems = search(settings, data);
        searched = now;
        skipped = 0;
    }

    private static List<Problem> search(ServerSettings settings, DataDirectory data)
            throws IOException {
        List<UnusualFile> unusual = UnusualFile.in(data);
        List<Problem> found = new ArrayList<>();
        Obstacle obstacle = new CloneObstacles(settings, data).foreseen(unusual);
        if (obstacle != null) {
            found.add(
                    REPAIR_WOULD_FAIL.problem(
                            "this member could not be cloned again: " + obstacle.problem(),
                            obstacle.remedy()));
        }
        for (UnusualFile file : unusual) {
            String problem = problem(settings, data, file);
            if (problem != null) {
                found.add(
                        REPAIR_WOULD_FAIL.problem(
                                problem,
                                "move it out of the data directory, or replace it with a plain file or directory of PostgreSQL's user"));
            }
        }
        if (settings.useRewind) {
            found.addAll(ofLinks(data));
        }
        return found.stream().limit(PROBLEMS_MAX).toList();
    }

    private static @Nullable String problem(
            ServerSettings settings, DataDirectory data, UnusualFile file) {
        boolean rewinds = settings.useRewind;
        boolean backsUp =
                settings.replicaMethods.stream()
                        .allMatch(ReplicaMethod.BaseBackupMethod.class::isInstance);
        String format =
                switch (file.trait()) {
                    case UNREADABLE ->
                            rewinds || backsUp
                                    ? "PostgreSQL cannot read %s, so a rewind or a base backup from this member would fail"
                                    : null;
                    case LONG_NAME ->
                            backsUp
                                    ? "%s has too long a name, so a base backup of this member would fail"
                                    : null;
                    // Earlier versions do not open an empty file.
                    case SPECIAL ->
                            rewinds && data.version().atLeast(150_000)
                                    ? "%s is a socket or another special file, so a rewind from this member would fail"
                                    : null;
                    case LINK ->
                            rewinds
                                    ? "%s is a symbolic link, so this member could not be rewound from one that has an entry of that name"
                                    : null;
                    case FOREIGN ->
                            rewinds && file.name().matches(ON_EVERY_MEMBER)
                                    ? "%s belongs to another user, so this member could not be rewound from one that has a file of that name"
                                    : null;
                    case LOCKED -> null;
                };
        return format == null ? null : format.formatted(file.path());
    }

    /// `pg_rewind` lists all that is in the WAL and tablespace directories, on both sides.
    private static List<Problem> ofLinks(DataDirectory data) throws IOException {
        List<Problem> found = new ArrayList<>();
        List<Path> directories = new ArrayList<>(data.links().values());
        for (Path target : directories) {
            if (data.nameOf(target) != null) {
                found.add(
                        REPAIR_WOULD_FAIL.problem(
                                "the WAL directory or tablespace %s is inside the data directory, where pg_rewind cannot add or remove its files"
                                        .formatted(target),
                                "stop the member, move it elsewhere, and change its link"));
            }
        }
        directories.add(data.root());
        if (!Files.isSymbolicLink(data.walDirectory())) {
            directories.add(data.walDirectory());
        }
        for (Path directory : directories) {
            Path lost = directory.resolve("lost+found");
            if (Files.exists(lost) && !Files.isReadable(lost)) {
                found.add(
                        REPAIR_WOULD_FAIL.problem(
                                "pg_rewind cannot read " + lost,
                                "use a subdirectory of that volume"));
            }
        }
        return found;
    }
}
