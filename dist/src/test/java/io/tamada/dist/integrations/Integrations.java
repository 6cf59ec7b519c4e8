package io.tamada.dist.integrations;

import io.tamada.dist.Programs;
import io.tamada.harness.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The distribution's files for other tools.
final class Integrations {

    static final Path DIRECTORY = Path.of("src/main/dist/integrations").toAbsolutePath();

    private Integrations() {}

    static boolean hasCurl() {
        return Programs.find("curl").isPresent();
    }

    /// Runs one of the scripts.
    static Shell.Result script(Map<String, String> environment, String name, String... arguments)
            throws IOException, InterruptedException {
        return new Shell(DIRECTORY, environment)
                .attempt("", DIRECTORY.resolve(name), List.of(arguments));
    }
}
