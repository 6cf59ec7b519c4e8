package io.tamada.testkit.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleReader;
import java.lang.module.ResolvedModule;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// An SQL script that `psql` runs in the application's database.
///
/// @param name a file, or a resource on the class path
record InitScript(String name, boolean isResource) {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String LOG = "init";

    /// Returns the script as a file.
    ///
    /// @throws IllegalStateException if it does not exist
    Path file(ClusterDirectory directory) throws IOException {
        if (!isResource) {
            Path file = Path.of(name).toAbsolutePath();
            if (!Files.isRegularFile(file)) {
                throw new IllegalStateException("the init script " + file + " does not exist");
            }
            return file;
        }
        try (InputStream script = resource().openStream()) {
            Path copy =
                    Files.createTempDirectory(directory.root(), LOG)
                            .resolve(Path.of(name).getFileName());
            Files.copy(script, copy);
            return copy;
        }
    }

    private URL resource() throws IOException {
        String path = name.replaceFirst("^/", "");
        ClassLoader loader =
                Objects.requireNonNullElse(
                        Thread.currentThread().getContextClassLoader(),
                        InitScript.class.getClassLoader());
        URL visible = loader.getResource(path);
        if (visible != null) {
            return visible;
        }
        // A named module treats a directory such as db as a package, and hides its files.
        for (ResolvedModule module : ModuleLayer.boot().configuration().modules()) {
            try (ModuleReader reader = module.reference().open()) {
                Optional<URI> hidden = reader.find(path);
                if (hidden.isPresent()) {
                    return hidden.get().toURL();
                }
            }
        }
        throw new IllegalStateException("the init script " + name + " is not on the class path");
    }

    /// Runs a script as the application's user.
    ///
    /// @throws IllegalStateException at the first error, with the output of `psql`
    static void run(Path file, ClusterDirectory directory, Path programs, Member primary)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                directory.command(
                        LOG,
                        programs.resolve("psql").toString(),
                        "-Xqw",
                        "--output=/dev/null",
                        "--set=ON_ERROR_STOP=1",
                        "--host=" + Member.HOST,
                        "--port=" + primary.port(),
                        "--username=" + PostgresCluster.APPLICATION,
                        "--dbname=" + PostgresCluster.APPLICATION,
                        "--file=" + file);
        builder.environment().put("PGPASSWORD", PostgresCluster.PASSWORD);
        builder.environment().put("PGCLIENTENCODING", "UTF8");
        Process psql = builder.start();
        try {
            psql.getOutputStream().close();
            if (!psql.waitFor(TIMEOUT)) {
                throw new IllegalStateException(
                        "the init script %s did not end within %d minutes"
                                .formatted(file.getFileName(), TIMEOUT.toMinutes()));
            }
            if (psql.exitValue() != 0) {
                throw new IllegalStateException("an init script failed: " + directory.log(LOG));
            }
        } finally {
            psql.destroyForcibly();
        }
    }
}
