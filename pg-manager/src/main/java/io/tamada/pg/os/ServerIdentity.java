package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies the processes of one server without its path, its PID file or its executable.
/// `servers.c` applies the same definition in the lease guard.
///
/// @param postmaster the process that was started or adopted
/// @param directory its working directory, which all its children inherit
/// @param created when the `PG_VERSION` file there was created, in milliseconds; 0 if unknown. A
///   copy has another time, but a volume that is mounted again has the same.
public record ServerIdentity(OsProcess postmaster, FileId directory, long created) {

    /// The names of the server executable, apart from a configured one.
    public static final Set<String> PROGRAMS = Set.of("postgres", "postmaster");

    /// The children of a postmaster replace their command line with a title.
    private static final Pattern TITLE = Pattern.compile("\\S+: ");

    /// The logging collector exits after the postmaster.
    private static final Pattern LOGGER = Pattern.compile(": logger( process)?$");

    /// Returns null if the directory cannot be reached.
    public static @Nullable ServerIdentity of(OsProcess postmaster, Path directory) {
        FileId id = FileId.of(directory);
        return id == null ? null : new ServerIdentity(postmaster, id, created(directory));
    }

    private static long created(Path directory) {
        try {
            return Files.readAttributes(directory.resolve("PG_VERSION"), BasicFileAttributes.class)
                    .creationTime()
                    .toMillis();
        } catch (IOException e) {
            return 0;
        }
    }

    /// Searches the process table for a postmaster that was started on this path, although the path
    /// no longer leads to its directory. A server in a container may use the same path for other
    /// data, so the path is followed as that server sees it.
    public static @Nullable ServerIdentity findDetached(Path path, List<OsProcess> candidates) {
        FileId root = FileId.of(Path.of("/"));
        for (OsProcess process : candidates) {
            if (wasStartedOn(process, path) && isPostmaster(process)) {
                ServerIdentity found = of(process, process.directory());
                if (found != null
                        && root != null
                        && root.equals(FileId.of(process.resolveInRoot(Path.of("/"))))
                        && !found.directory.equals(FileId.of(process.resolveInRoot(path)))) {
                    return found;
                }
            }
        }
        return null;
    }

    /// Whether the command line names this path as the data directory.
    public static boolean wasStartedOn(OsProcess process, Path path) {
        return Collections.indexOfSubList(process.arguments(), List.of("-D", path.toString())) >= 0;
    }

    /// Whether the process is a postmaster with backends or auxiliary processes. It writes its PID
    /// file before it starts them, and removes the file after they have exited.
    public static boolean isPostmaster(OsProcess process) {
        return !isChild(process)
                && process.children().stream()
                        .map(OsProcess::title)
                        .anyMatch(t -> TITLE.matcher(t).lookingAt() && !LOGGER.matcher(t).find());
    }

    /// Whether a process of the server executable was forked by a postmaster.
    public static boolean isChild(OsProcess process) {
        return process.isFork() || TITLE.matcher(process.title()).lookingAt();
    }

    /// Whether a process of the server executable has outlived the postmaster that forked it.
    public static boolean isOrphan(OsProcess process, Collection<String> programs) {
        OsProcess parent = process.parent();
        return isChild(process) && (parent == null || !parent.isOneOf(programs));
    }

    /// Whether the path leads to the data directory of this server.
    public boolean isAt(Path path) {
        ServerIdentity there = of(postmaster, path);
        if (there == null) {
            return false;
        }
        if (created == 0 || there.created == 0) {
            return there.directory.equals(directory);
        }
        // The device number may change when a volume is mounted again.
        return there.created == created
                && there.directory.inode() == directory.inode()
                && (there.directory.equals(directory) || !postmaster.isAlive());
    }

    /// Returns the updated identity of a postmaster that has changed its working directory. A
    /// server enters its data directory during startup, and by then the path may lead to another
    /// directory than at the launch.
    ///
    /// @return null unless the postmaster has moved to the directory that the path leads to
    public @Nullable ServerIdentity followedTo(Path path) {
        ServerIdentity now = of(postmaster, postmaster.directory());
        return now != null && !now.directory.equals(directory) && now.isAt(path) ? now : null;
    }

    /// Returns the live processes of this server. After the postmaster has exited these are only
    /// its orphans, because the directory of another server may get the same device and inode
    /// numbers.
    public Set<OsProcess> processes(Collection<String> programs) {
        Set<OsProcess> all = new HashSet<>();
        if (postmaster.isAlive()) {
            all.add(postmaster);
            all.addAll(postmaster.children());
        }
        for (OsProcess process : OsProcess.named(programs)) {
            if (!all.contains(process)
                    && isOrphan(process, programs)
                    && mayBelongToServer(process)) {
                all.add(process);
            }
        }
        return all;
    }

    /// Whether an orphan may belong to this server. On a failed file system its directory cannot be
    /// identified, and it is then included: killing the orphan of another server does no harm.
    private boolean mayBelongToServer(OsProcess orphan) {
        FileId own = FileId.of(orphan.directory());
        return own != null
                ? own.equals(directory)
                : OsProcess.workingDirectory(orphan.pid()) != null;
    }
}
