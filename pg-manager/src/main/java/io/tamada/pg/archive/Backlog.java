package io.tamada.pg.archive;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.timeline.OriginFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The list of the files that this member wrote as a primary, and had not archived when it became a
/// standby.
///
/// The files in `archive_status` are not enough: a standby removes them with their segments, and
/// `pg_rewind` copies those of its source. The list is in the WAL directory, which backups omit.
/// Its first line is the member's name, so that a copy on another member is ignored.
final class Backlog {

    /// A value for `wal_keep_size` or `wal_keep_segments` that exceeds the WAL of any server.
    private static final String KEEP_ALL_WAL = "2000000";

    private final DataDirectory data;
    private final MemberName member;
    final WalQueue wal;

    Backlog(DataDirectory data, MemberName member) {
        this.data = data;
        this.member = member;
        wal = new WalQueue(data.walDirectory());
    }

    /// Returns the parameter setting that prevents a server from removing any WAL.
    static Map<String, String> keepAllWalSetting(PgVersion version) {
        return Map.of(
                version.atLeast(130_000) ? "wal_keep_size" : "wal_keep_segments", KEEP_ALL_WAL);
    }

    Path file() {
        return SideFile.BACKLOG.of(wal.directory());
    }

    /// Removes from the backlog the files of a timeline that was created by a promotion without the
    /// leader lock. Called when the data is replaced. The cluster may use that timeline number for
    /// other WAL.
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
            return !names(name -> Files.exists(wal.file(name)), 1).isEmpty();
        } catch (IOException e) {
            return true;
        }
    }

    /// Returns the first listed names that match. The list grows with the backlog, so only the
    /// length of a line is limited, not the size of the file.
    private List<String> names(Predicate<String> isWanted, int most) throws IOException {
        if (!Files.exists(file())) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file()))) {
            if (!member.value().equals(InputReader.line(in))) {
                return List.of();
            }
            for (String line = InputReader.line(in);
                    line != null && names.size() < most;
                    line = InputReader.line(in)) {
                if (WalQueue.NAME.matcher(line).matches() && isWanted.test(line)) {
                    names.add(line);
                }
            }
        } catch (InputReader.Refused e) {
            throw new IOException("a line of " + file() + " is " + Errors.text(e), e);
        }
        return List.copyOf(names);
    }

    /// Returns the listed files that are still marked `.ready`.
    List<String> waiting() throws IOException {
        Set<String> listed = new HashSet<>(names(_ -> true, Integer.MAX_VALUE));
        return listed.isEmpty()
                ? List.of()
                : wal.waiting().stream().filter(listed::contains).toList();
    }

    /// Returns the listed files that were removed before they were archived.
    List<String> lost() throws IOException {
        return names(name -> !Files.exists(wal.file(name)), Integer.MAX_VALUE);
    }

    /// Removes from the list the files that have been archived, or whose `.ready` file an operator
    /// has deleted.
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
