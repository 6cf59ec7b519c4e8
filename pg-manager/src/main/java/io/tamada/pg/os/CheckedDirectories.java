package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the directories that were checked before being written to or emptied, and detects when
/// their paths lead elsewhere. The check does not apply to a volume that is mounted on such a path
/// later.
public final class CheckedDirectories {

    /// @param above the mount of the target's parent directory
    /// @param target the path with its symbolic links resolved
    /// @param pinned whether any replacement of the directory is a change. If false, a script may
    ///   delete and recreate it
    private record DirectoryState(
            @Nullable FileId id,
            Mounts.Mount mount,
            Mounts.Mount above,
            Path target,
            boolean pinned) {}

    private final Map<Path, DirectoryState> seen = new HashMap<>();
    private @Nullable String change;

    /// Remembers these directories. Call this before their content is examined.
    public synchronized void add(Collection<Path> directories) {
        directories.forEach(
                directory -> seen.computeIfAbsent(directory, _ -> inspect(directory, false)));
    }

    /// Like [#add], for an existing directory that must not be replaced at all until [#unpin].
    public synchronized void pin(Path directory) throws IOException {
        DirectoryState now = inspect(directory, true);
        verify();
        seen.put(directory, now);
    }

    public synchronized void unpin(Path directory) throws IOException {
        verify();
        seen.computeIfPresent(
                directory,
                (_, last) ->
                        new DirectoryState(
                                last.id(), last.mount(), last.above(), last.target(), false));
    }

    /// Records that a path no longer leads to the directory that was checked.
    public synchronized void markChanged(Path directory) {
        change =
                directory
                        + " is no longer the directory that was checked, as after a late mount; it is left as it is";
    }

    /// Accepts the directories to which the paths lead now.
    public synchronized void acceptCurrent() {
        seen.replaceAll((directory, _) -> inspect(directory, false));
    }

    private static DirectoryState inspect(Path directory, boolean pinned) {
        Path target = Mounts.target(directory);
        return new DirectoryState(
                FileId.of(Mounts.nearestExisting(directory)),
                Mounts.of(directory),
                Mounts.of(parent(target)),
                target,
                pinned);
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.getParent(), path);
    }

    /// Whether a path has ever been seen to lead elsewhere.
    public synchronized boolean hasChanged() {
        for (Map.Entry<Path, DirectoryState> entry : seen.entrySet()) {
            Path directory = entry.getKey();
            DirectoryState before = entry.getValue();
            if (change != null
                    || Objects.equals(before.id(), FileId.of(Mounts.nearestExisting(directory)))) {
                continue;
            }
            DirectoryState now = inspect(directory, false);
            boolean known = !now.mount().equals(Mounts.Mount.UNKNOWN);
            // A script may point a link to another volume. A late mount can also bring a link.
            boolean linked =
                    !now.target().equals(before.target())
                            && Mounts.of(parent(before.target())).equals(before.above());
            boolean mounted = known && !linked && !now.mount().equals(before.mount());
            if (before.pinned() || mounted) {
                markChanged(directory);
            } else if (known) {
                entry.setValue(now);
            }
        }
        return change != null;
    }

    /// @throws IOException if anything [has changed][#hasChanged]
    public synchronized void verify() throws IOException {
        if (hasChanged()) {
            throw new IOException(change);
        }
    }
}
