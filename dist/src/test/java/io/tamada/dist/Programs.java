package io.tamada.dist;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.harness.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Locates the programs that tests start.
public final class Programs {

    private Programs() {}

    /// The unpacked distribution.
    public static Software tamada() {
        return Software.tamada(Path.of("target", "tamada").toAbsolutePath());
    }

    /// The real Patroni; the test is skipped where it is not there.
    public static Software patroni() {
        return Software.patroni(unpacked("patroni", "bin/patroni").resolveSibling(""));
    }

    /// The agent of the unpacked distribution.
    public static Path agent() {
        return tamada().agent();
    }

    /// The operator's command of the unpacked distribution.
    public static Path control() {
        return tamada().ctl();
    }

    /// The folder of PostgreSQL's programs.
    ///
    /// @throws AssertionError when they can't be found
    public static Path postgres() throws IOException {
        List<Path> places = new ArrayList<>(searchPath());
        Path debian = Path.of("/usr/lib/postgresql");
        if (Files.isDirectory(debian)) {
            try (Stream<Path> versions = Files.list(debian)) {
                versions.map(version -> version.resolve("bin")).forEach(places::add);
            }
        }
        Path initdb =
                find("initdb", places)
                        .orElseThrow(
                                () -> new AssertionError("PostgreSQL's initdb is not on the PATH"));
        // On the PATH there may be links to only some of them.
        return initdb.toRealPath().resolveSibling("").normalize();
    }

    /// A program on the PATH, or where Debian keeps what only root is thought to need.
    public static Optional<Path> find(String name) {
        List<Path> places = new ArrayList<>(searchPath());
        places.add(Path.of("/usr/sbin"));
        return find(name, places);
    }

    /// One of a server that the tests' set-up unpacks; the test is skipped where it is not there.
    public static Path unpacked(String server, String program) {
        Path path = Path.of(System.getenv().getOrDefault("TAMADA_SERVERS", "/"), server, program);
        assumeTrue(Files.isExecutable(path), server + " can't be had on this machine");
        return path;
    }

    /// Returns the command that runs another in a network namespace with nothing but loopback; the
    /// test is skipped where that cannot be set up.
    public static List<String> privateNetwork() {
        Optional<Path> ip = find("ip");
        assumeTrue(ip.isPresent(), "iproute2 is not installed");
        return List.of(
                "unshare",
                "--user",
                "--map-current-user",
                "--keep-caps",
                "--net",
                "sh",
                "-c",
                "\"$0\" link set lo up && exec \"$@\"",
                ip.orElseThrow().toString());
    }

    /// Returns the command that runs a class of the tests in a JVM of its own.
    public static List<String> java(Class<?> main) {
        return List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName());
    }

    /// An earlier release, which `dev/release/build-earlier` builds; the test is skipped where it
    /// is not there.
    public static Software release(String commit) {
        Path tree = Path.of(System.getenv().getOrDefault("TAMADA_RELEASES", "/"), commit);
        assumeTrue(
                Files.exists(tree.resolve(".built")),
                "dev/release/build-earlier has not built " + commit);
        return Software.tamada(tree.resolve("dist/target/tamada"));
    }

    private static Optional<Path> find(String name, List<Path> places) {
        return places.stream()
                .map(place -> place.resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static List<Path> searchPath() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(Path::of)
                .toList();
    }
}
