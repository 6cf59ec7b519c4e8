package io.tamada.dcs.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/// The programs that `dev/servers/install` has unpacked. A test that needs a missing one is
/// skipped.
final class InstalledServers {

    private InstalledServers() {}

    static Path etcd(String recipe) {
        return program(recipe, "usr/bin/etcd");
    }

    static Path program(String recipe, String path) {
        Path program = Path.of(System.getenv().getOrDefault("TAMADA_SERVERS", ""), recipe, path);
        assumeTrue(Files.isExecutable(program), "run dev/servers/install " + recipe);
        return program;
    }
}
