package io.tamada.pg.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the mount on which a path is.
public final class Mounts {
    private static final int LINKS_MAX = 8;
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /// @param id is valid only while it is mounted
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

    /// Returns the mount that has the path, or would get it if it were created.
    public static Mount of(Path path) {
        try {
            String real = nearestExisting(path).toRealPath() + "/";
            Mount found = Mount.UNKNOWN;
            // See proc_pid_mountinfo(5). Of the mounts on one point, the last hides the others.
            for (String line :
                    new String(
                                    Files.readAllBytes(Path.of("/proc/self/mountinfo")),
                                    StandardCharsets.UTF_8)
                            .lines()
                            .toList()) {
                String[] fields = line.split(" ", 6);
                String point =
                        ESCAPE.matcher(fields[4])
                                .replaceAll(code ->
                                        Matcher.quoteReplacement(
                                                Character.toString(
                                                        Integer.parseInt(code.group(1), 8))));
                if ((point.equals("/") || real.startsWith(point + "/"))
                        && point.length() >= found.point().length()) {
                    found = new Mount(fields[0], point);
                }
            }
            return found;
        } catch (IOException _) {
            return Mount.UNKNOWN;
        }
    }
}
