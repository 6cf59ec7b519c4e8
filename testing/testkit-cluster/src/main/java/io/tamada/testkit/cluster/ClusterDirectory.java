package io.tamada.testkit.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The temporary directory of a test cluster, and the JVMs that run in it.
///
/// For root, the members run as [Unprivileged#USER], who owns only their subdirectories. That user
/// cannot read root's Maven repository, and so gets a copy of the libraries.
final class ClusterDirectory {

    /// One class of each library that an agent needs. The rest of the test's class path, such as
    /// its logging framework, stays out.
    private static final List<String> LIBRARIES =
            List.of(
                    "io.tamada.testkit.cluster.AgentMain",
                    "io.tamada.testkit.internal.InMemoryStore",
                    "io.tamada.node.TamadaNode",
                    "io.tamada.ha.HaAgent",
                    "io.tamada.io.tls.PemFiles",
                    "io.tamada.dcs.KeyValueDcs",
                    "io.tamada.dcs.health.ClusterHealth",
                    "io.tamada.configuration.LocalConfiguration",
                    "io.tamada.pg.PostgresManager",
                    "io.tamada.rest.RestServer",
                    "io.tamada.citus.Citus",
                    "com.google.gson.Gson",
                    "org.yaml.snakeyaml.Yaml",
                    "org.postgresql.Driver");

    /// The variables with options for the test's own JVM.
    private static final Set<String> JAVA_OPTIONS =
            Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private static final String MEMBER_PREFIX = "pg";

    private final Path root;
    private final boolean isRoot;
    private final Path javaHome;
    private final String classPath;

    private ClusterDirectory(Path root, boolean isRoot) throws IOException {
        this.root = root;
        this.isRoot = isRoot;
        Path java = Path.of(System.getProperty("java.home"));
        List<Path> libraries = libraries();
        if (isRoot) {
            Unprivileged.share(root);
            for (int i = 0; i < libraries.size(); i++) {
                libraries.set(
                        i, Unprivileged.sharedCopy(libraries.get(i), root.resolve("lib" + i)));
            }
            if (!Unprivileged.canEnter(java)) {
                java = Unprivileged.sharedCopy(java, root.resolve("java"));
            }
        }
        javaHome = java;
        classPath =
                libraries.stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
    }

    /// Creates the directory.
    ///
    /// @param programs the directory of the PostgreSQL executables
    static ClusterDirectory create(Path programs) throws IOException {
        Path root = Files.createTempDirectory("tamada").toRealPath();
        try {
            boolean isRoot = Files.getAttribute(root, "unix:uid").equals(0);
            if (isRoot && !Unprivileged.canEnter(programs)) {
                throw new IllegalStateException(
                        "PostgreSQL cannot run as root, and the user %s cannot read %s; install it where every user can"
                                .formatted(Unprivileged.USER, programs));
            }
            if (isRoot && !Unprivileged.canEnter(root.resolve(".."))) {
                Files.delete(root);
                root = Files.createTempDirectory(Path.of("/tmp"), "tamada").toRealPath();
            }
            return new ClusterDirectory(root, isRoot);
        } catch (IOException | RuntimeException e) {
            remove(root);
            throw e;
        }
    }

    static List<Path> libraries() {
        Set<Path> all = new LinkedHashSet<>();
        for (String name : LIBRARIES) {
            try {
                Class<?> type = Class.forName(name, false, ClusterDirectory.class.getClassLoader());
                all.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()));
            } catch (ClassNotFoundException | URISyntaxException e) {
                throw new IllegalStateException("could not find the library with " + name, e);
            }
        }
        return new ArrayList<>(all);
    }

    static String memberName(int number) {
        return MEMBER_PREFIX + number;
    }

    /// Creates the directory of a member.
    Path addMember(String name) throws IOException {
        Path home = Files.createDirectory(root.resolve(name));
        if (isRoot) {
            try {
                Files.setOwner(
                        home,
                        home.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByName(Unprivileged.USER));
            } catch (UserPrincipalNotFoundException e) {
                throw new IllegalStateException(
                        "PostgreSQL cannot run as root, and there is no user %s; create it, or run the tests as another user"
                                .formatted(Unprivileged.USER),
                        e);
            }
        }
        return home;
    }

    static Path data(Path home) {
        return home.resolve("data");
    }

    Process startDcs(int port) throws IOException {
        return start("dcs", List.of(DcsMain.class.getName(), "" + port, root.toString()));
    }

    Process startAgent(String name, int dcsPort) throws IOException {
        Path home = root.resolve(name);
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "-Duser.home=" + home,
                                "-Djava.io.tmpdir=" + home,
                                AgentMain.class.getName(),
                                data(home).toString(),
                                "" + dcsPort));
        if (isRoot) {
            arguments.addFirst("-Duser.name=" + Unprivileged.USER);
            arguments.add(Files.getAttribute(home, "unix:uid").toString());
        }
        return start(name, arguments);
    }

    private Process start(String name, List<String> arguments) throws IOException {
        ProcessBuilder builder =
                command(
                        name,
                        javaHome.resolve("bin/java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-Djava.util.logging.SimpleFormatter.format=%1$tF %1$tT.%1$tL %4$s: %5$s%6$s%n",
                        "--enable-native-access=ALL-UNNAMED");
        builder.command().addAll(arguments);
        builder.environment().put("CLASSPATH", classPath);
        builder.environment().put("HOME", root.resolve(name).toString());
        return builder.start();
    }

    /// Prepares a command that appends its output to the log with this name. The variables of libpq
    /// are removed, because they describe the user's own database.
    ProcessBuilder command(String log, String... command) {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile(log).toFile()));
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("PG") || JAVA_OPTIONS.contains(name));
        return builder;
    }

    private Path logFile(String name) {
        return root.resolve(name + ".log");
    }

    /// Returns the content of the log with this name; empty if there is none.
    String log(String name) {
        return read(logFile(name));
    }

    static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }

    Path root() {
        return root;
    }

    /// Kills the members in a cluster's directory, and deletes it.
    static void remove(Path root) {
        if (Files.notExists(root)) {
            return;
        }
        try {
            try (var homes = Files.newDirectoryStream(root, MEMBER_PREFIX + "?")) {
                homes.forEach(home -> new MemberProcesses(data(home)).kill());
            }
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
