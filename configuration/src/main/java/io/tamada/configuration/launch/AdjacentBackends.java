package io.tamada.configuration.launch;

import io.tamada.ha.dcs.DcsProvider;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the DCS backends in the directory of a program that was started with `java -jar`, which
/// ignores the class path option.
public final class AdjacentBackends {

    private static final String SERVICE = "META-INF/services/" + DcsProvider.class.getName();

    private AdjacentBackends() {}

    /// Returns the class loader for backends. It also becomes the context class loader, because the
    /// backends' libraries load their own classes through that.
    public static ClassLoader install() {
        ClassLoader own = AdjacentBackends.class.getClassLoader();
        String classPath = onlyJar();
        if (classPath == null) {
            return own;
        }
        try {
            List<URL> found = new ArrayList<>();
            Path program = Path.of(classPath).toRealPath();
            Set<String> owners = trustedOwners(program);
            for (Path jar : jarsNextTo(program)) {
                if (isTrusted(jar, owners)) {
                    found.add(jar.toUri().toURL());
                } else {
                    // Logging has not been set up yet.
                    System.err.printf(
                            "Warning: %s is not loaded, because another user can change it; give it the owner of %s, and remove write access for others%n",
                            jar, program);
                }
            }
            ClassLoader loader = new URLClassLoader(found.toArray(URL[]::new), own);
            Thread.currentThread().setContextClassLoader(loader);
            return loader;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the jars beside " + classPath, e);
        }
    }

    /// Returns the program's jar if the class path has nothing else; otherwise null.
    private static @Nullable String onlyJar() {
        String classPath = System.getProperty("java.class.path", "");
        return classPath.contains(File.pathSeparator) || !classPath.endsWith(".jar")
                ? null
                : classPath;
    }

    /// Returns the version in the name of an artifact's standalone jar beside the program, even if
    /// that jar is not loaded.
    static Optional<String> versionOf(String artifact) {
        String program = onlyJar();
        if (program == null) {
            return Optional.empty();
        }
        Pattern name = Pattern.compile(Pattern.quote(artifact) + "-(.+)-standalone\\.jar");
        try (Stream<Path> files =
                Files.list(Objects.requireNonNull(Path.of(program).toRealPath().getParent()))) {
            return files.map(file -> name.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .map(match -> match.group(1))
                    .findFirst();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns the users whose jars are trusted, because they can already run code in this process.
    static Set<String> trustedOwners(Path program) throws IOException {
        return Set.copyOf(
                List.of(
                        "root",
                        System.getProperty("user.name", ""),
                        Files.getOwner(program).getName(),
                        Files.getOwner(Objects.requireNonNull(program.getParent())).getName()));
    }

    /// Whether only trusted users can change a jar. In a directory such as `/tmp`, anybody can put
    /// a jar or a link next to the program.
    static boolean isTrusted(Path jar, Set<String> owners) {
        try {
            PosixFileAttributes file = Files.readAttributes(jar, PosixFileAttributes.class);
            return owners.contains(file.owner().getName())
                    && owners.contains(Files.getOwner(jar, LinkOption.NOFOLLOW_LINKS).getName())
                    && !file.permissions().contains(PosixFilePermission.OTHERS_WRITE);
        } catch (IOException _) {
            return false;
        } catch (UnsupportedOperationException _) { // tamadactl also runs on Windows.
            return true;
        }
    }

    /// Returns the jars in the program's directory that register a backend, except Tamada's
    /// backends of other releases. If the program's libraries are separate jars there, all jars are
    /// returned, because the backends' libraries are among them.
    static List<Path> jarsNextTo(Path program) throws IOException {
        Attributes own;
        try (JarFile jar = new JarFile(program.toFile())) {
            own = attributes(jar);
        }
        List<Path> jars;
        try (Stream<Path> files = Files.list(Objects.requireNonNull(program.getParent()))) {
            jars =
                    files.filter(file -> file.toString().endsWith(".jar") && !file.equals(program))
                            .sorted()
                            .toList();
        }
        return own.containsKey(Attributes.Name.CLASS_PATH)
                ? jars
                : jars.stream().filter(jar -> isBackend(jar, own)).toList();
    }

    private static boolean isBackend(Path file, Attributes program) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Attributes found = attributes(jar);
            boolean ours =
                    String.valueOf(found.get(Attributes.Name.IMPLEMENTATION_TITLE))
                            .startsWith("tamada-dcs-");
            return jar.getEntry(SERVICE) != null
                    && (!ours
                            || Objects.equals(
                                    found.get(Attributes.Name.IMPLEMENTATION_VERSION),
                                    program.get(Attributes.Name.IMPLEMENTATION_VERSION)));
        } catch (IOException _) { // If it was needed, the missing backend is reported.
            return false;
        }
    }

    private static Attributes attributes(JarFile jar) throws IOException {
        Manifest manifest = jar.getManifest();
        return manifest == null ? new Attributes() : manifest.getMainAttributes();
    }
}
