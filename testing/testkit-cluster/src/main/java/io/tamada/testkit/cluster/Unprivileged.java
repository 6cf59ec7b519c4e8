package io.tamada.testkit.cluster;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;

/// Runs the members as `nobody` if the tests run as root, because PostgreSQL refuses to run as
/// root.
final class Unprivileged {

    static final String USER = "nobody";

    private static final int PR_SET_DUMPABLE = 4;
    private static final Set<PosixFilePermission> READABLE =
            PosixFilePermissions.fromString("rwxr-xr-x");

    private Unprivileged() {}

    /// Permanently changes the user and the group of this process.
    static void become(int id) {
        FunctionDescriptor ofId = FunctionDescriptor.of(JAVA_INT, JAVA_INT);
        // In a user namespace this can be denied, and the groups then grant nothing.
        int _ = call("setgroups", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG), 0L, 0L);
        if (call("setgid", ofId, id) != 0 || call("setuid", ofId, id) != 0) {
            throw new IllegalStateException(
                    "PostgreSQL cannot run as root, and this process may not change to the user "
                            + USER
                            + "; run the tests as another user, or with CAP_SETUID and CAP_SETGID");
        }
        if (System.getProperty("os.name", "").equals("Linux")) {
            // Otherwise the files in /proc/self still belong to root.
            FunctionDescriptor prctl = FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG);
            int _ = call("prctl", prctl, PR_SET_DUMPABLE, 1L);
        }
    }

    @SuppressWarnings("restricted") // Java has no other way to change its user.
    private static int call(String name, FunctionDescriptor type, Object... arguments) {
        Linker linker = Linker.nativeLinker();
        try {
            return (int)
                    linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type)
                            .invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("could not call " + name, e);
        }
    }

    /// Whether every user may enter this directory.
    static boolean canEnter(Path directory) throws IOException {
        for (Path each = directory.toRealPath(); each != null; each = each.getParent()) {
            if (!Files.getPosixFilePermissions(each).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return true;
    }

    /// Lets every user read and run this file, regardless of the umask.
    static Path share(Path file) throws IOException {
        return Files.setPosixFilePermissions(file, READABLE);
    }

    /// Copies a file or a tree, so that every user can read it.
    static Path sharedCopy(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
            // A JDK can have links to files that are not installed.
            for (Path file : files.filter(Files::exists).toList()) {
                share(Files.copy(file, target.resolve(source.relativize(file))));
            }
        }
        return target;
    }
}
