package io.tamada.pg.data;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A planned operation on a data directory, and the outside directories that belong to it. Without
/// an explicit request, data is deleted or moved only if an intent covers it.
///
/// @param version the major version, which names this cluster's subdirectory of a tablespace
/// @param walDirectories directories whose whole content belongs to this data directory
/// @param tablespaces tablespace locations, in which only the subdirectory of this version belongs
///   to this data directory
/// @param links where `pg_wal` and `pg_tblspc/OID` pointed in the replaced data
/// @param timeline in [Kind#RECOVERY], the timeline of the restored data; otherwise 0
public record Intent(
        Kind kind,
        String version,
        Set<Path> walDirectories,
        Set<Path> tablespaces,
        Map<String, Path> links,
        int timeline) {

    public enum Kind {
        /// No operation is in progress. Only the links are kept, for the next attempt.
        NONE,
        /// A replica creation method is populating the directory.
        CLONE,
        /// `initdb` or a bootstrap method is populating the directory.
        BOOTSTRAP,
        /// The bootstrap method has finished; recovery and `post_bootstrap` have not.
        RECOVERY,
        /// `pg_rewind` is changing the directory.
        REWIND;

        /// Whether the directory's content is the incomplete result of this operation.
        boolean fills() {
            return this == CLONE || this == BOOTSTRAP;
        }
    }

    public Intent {
        walDirectories = Set.copyOf(walDirectories);
        tablespaces = Set.copyOf(tablespaces);
        links = Map.copyOf(links);
    }

    /// Returns an intent that covers nothing outside the data directory.
    static Intent of(Kind kind, String version, Map<String, Path> links) {
        return new Intent(kind, version, Set.of(), Set.of(), links, 0);
    }

    Intent as(Kind next) {
        return new Intent(next, version, walDirectories, tablespaces, links, timeline);
    }

    Intent recovering(int from) {
        return new Intent(Kind.RECOVERY, version, walDirectories, tablespaces, links, from);
    }

    /// Returns a copy that also covers these directories.
    Intent covering(Collection<Path> moreWal, Collection<Path> moreTablespaces) {
        Set<Path> wal = new HashSet<>(walDirectories);
        wal.addAll(moreWal);
        Set<Path> locations = new HashSet<>(tablespaces);
        locations.addAll(moreTablespaces);
        return new Intent(kind, version, wal, locations, links, timeline);
    }

    /// Returns the target of `pg_wal`; null if it was not a symbolic link.
    public @Nullable Path walLink() {
        return links.getOrDefault("pg_wal", links.get("pg_xlog"));
    }

    List<Path> walLinks() {
        Path target = walLink();
        return target == null ? List.of() : List.of(target);
    }

    /// Returns the targets of the links in `pg_tblspc`.
    List<Path> tablespaceLinks() {
        return links.entrySet().stream()
                .filter(link -> link.getKey().startsWith("pg_tblspc/"))
                .map(Map.Entry::getValue)
                .toList();
    }

    /// Whether this entry of a tablespace location is covered. Other major versions have their own
    /// subdirectories in the same location.
    public boolean coversInTablespace(Path entry) {
        return tablespaces.contains(entry.getParent())
                && entry.getFileName().toString().startsWith("PG_" + version + "_");
    }
}
