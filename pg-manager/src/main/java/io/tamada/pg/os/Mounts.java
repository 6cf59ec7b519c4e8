package io.tamada.pg.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the mount on which a path is.
public final class Mounts {
    private static final int LINKS_MAX = 8;
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /// @param id the kernel's mount ID, which is valid only while the file system is mounted
    public record Mount(String id, String point) {
        public static final Mount UNKNOWN = new Mount("", "");
    }

    private Mounts() {}

    /// Returns the path, or else the nearest of its parents that exists.
    public static Path nearestExisting(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null || Files.exists(path) ? path : nearestExisting(parent);
    }

    /// Returns where the symbolic links in a path lead, even if nothing is there.
    public static Path target(Path path) {
        return target(path.toAbsolutePath(), LINKS_MAX);
    }

    private static Path target(Path path, int links) {
        Path parent = path.getParent();
        Path direct =
                parent == null
                        ? path
                        : target(parent, links).resolve(path.getFileName()).normalize();
        try {
            return links > 0 && Files.isSymbolicLink(direct)
                    ? target(direct.resolveSibling(Files.readSymbolicLink(direct)), links - 1)
                    : direct;
        } catch (IOException _) {
            return direct;
        }
    }

    /// Returns the mount that contains the path, or would contain it if it were created.
    public static Mount of(Path path) {
        try {
            String real = nearestExisting(path).toRealPath() + "/";
            Mount found = Mount.UNKNOWN;
            // Of the mounts on one point, the last hides the others.
            for (Mount mount : all()) {
                String point = mount.point();
                if ((point.equals("/") || real.startsWith(point + "/"))
                        && point.length() >= found.point().length()) {
                    found = mount;
                }
            }
            return found;
        } catch (IOException _) {
            return Mount.UNKNOWN;
        }
    }

    /// Returns the mount points within a directory; none if that is unknown.
    public static List<Path> below(Path directory) {
        try {
            String real = directory.toRealPath() + "/";
            return all().stream()
                    .map(Mount::point)
                    .filter(point -> point.startsWith(real))
                    .map(point -> directory.resolve(point.substring(real.length())))
                    .filter(Files::exists)
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    /// See proc_pid_mountinfo(5).
    private static List<Mount> all() throws IOException {
        return new String(
                        Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 6))
                .map(fields -> new Mount(fields[0], unescaped(fields[4])))
                .toList();
    }

    private static String unescaped(String point) {
        return ESCAPE.matcher(point)
                .replaceAll(code ->
                        Matcher.quoteReplacement(
                                Character.toString(Integer.parseInt(code.group(1), 8))));
    }

    /// Whether two paths are on one file system, or would be if they were created.
    public static boolean shareVolume(Path one, Path other) throws IOException {
        return Files.getAttribute(nearestExisting(one), "unix:dev")
                .equals(Files.getAttribute(nearestExisting(other), "unix:dev"));
    }

    /// Returns by how many bytes the given size exceeds the free space of a directory. Returns 0 if
    /// the file system may compress data.
    public static long missingBytes(Path directory, long bytes) throws IOException {
        FileStore volume = Files.getFileStore(directory);
        return volume.type().matches("ext[234]|xfs|tmpfs")
                ? Math.max(0, bytes - volume.getUsableSpace())
                : 0;
    }
}
