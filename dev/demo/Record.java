package demo;

import io.tamada.harness.ClassCache;
import io.tamada.harness.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Records a class cache, to make later starts faster.
public final class Record {

    private Record() {}

    /// @param arguments an empty directory, the distribution, the PostgreSQL binary directory, the
    ///   output file
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path output = Path.of(arguments[3]);
        ClassCache.record(
                Path.of(arguments[0]),
                Software.tamada(Path.of(arguments[1])),
                Path.of(arguments[2]),
                output);
        System.exit(Files.exists(output) ? 0 : 1);
    }
}
