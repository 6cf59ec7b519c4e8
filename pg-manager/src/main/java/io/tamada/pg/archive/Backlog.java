package io.tamada.pg.archive;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.timeline.OriginFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The list of the files that this member wrote as a primary, and had not archived when it became a
/// standby.
///
/// The status files alone do not show that: a standby removes them with their segments, and
/// `pg_rewind` copies those of its source. The list is in the WAL directory, which backups omit.
/// Its first line is the member's name, so a copy on another member means nothing.
final class Backlog {

    /// More WAL than a server holds, in MB or in segments.
    private static final String EVERYTHING = "2000000";

    private final DataDirectory data;
    private final MemberName member;
    final WalQueue wal;

    Backlog(DataDirectory data, MemberName member) {
        this.data = data;
        this.member = member;
        wal = new WalQueue(data.walDirectory());
    }

    /// Returns the parameter with which a server removes no WAL.
    static Map<String, String> retention(PgVersion version) {
        return Map.of(version.atLeast(130_000) ? "wal_keep_size" : "wal_keep_segments", EVERYTHING);
    }

    Path file() {
        return SideFile.BACKLOG.of(wal.directory());
    }

    /// Gives up the files of a promotion without the lease, when its data is replaced. The cluster
    /// may use that timeline number for other WAL.
    List<String> dropUnauthorized() throws IOException {
        TimelineOrigin origin = OriginFile.read(data);
        if (origin == null || origin.authorized()) {
            return List.of();
        }
        int timeline = origin.promotion().timeline().value();
        List<String> dropped =
                waiting().stream()
                        .filter(name ->
                                WalQueue.timeline(name) == timeline || name.endsWith(".partial"))
                        .toList();
        for (String name : dropped) {
            wal.markDone(name);
        }
        prune();
        return dropped;
    }

    /// Whether the server must keep its WAL for the listed files.
    boolean needsWal() {
        try {
            return names().stream().anyMatch(name -> Files.exists(wal.file(name)));
        } catch (IOException e) {
            return true;
        }
    }

    List<String> names() throws IOException {
        if (!Files.exists(file())) {
            return List.of();
        }
        List<String> lines = Files.readAllLines(file());
        return lines.indexOf(member.value()) == 0
                ? lines.stream().skip(1).filter(WalQueue.NAME.asMatchPredicate()).toList()
                : List.of();
    }

    /// Returns the listed files that still wait.
    List<String> waiting() throws IOException {
        Set<String> listed = new HashSet<>(names());
        return listed.isEmpty()
                ? List.of()
                : wal.waiting().stream().filter(listed::contains).toList();
    }

    /// Returns the listed files that were removed before they were archived.
    List<String> lost() throws IOException {
        return names().stream().filter(name -> !Files.exists(wal.file(name))).toList();
    }

    /// Drops the files that are archived, or that an operator has given up.
    void prune() throws IOException {
        replace(Stream.concat(lost().stream(), waiting().stream()).toList());
    }

    void replace(List<String> names) throws IOException {
        if (!names.isEmpty()) {
            DurableFiles.write(
                    file(),
                    member.value() + "\n" + String.join("\n", names) + "\n",
                    DurableFiles.permissionsIn(data.root()));
        } else if (Files.deleteIfExists(file())) {
            DurableFiles.sync(wal.directory());
        }
    }
}
