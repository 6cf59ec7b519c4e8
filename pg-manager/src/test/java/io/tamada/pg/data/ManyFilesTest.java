package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.os.FileTrees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ManyFilesTest {
    @TempDir private Path folder;

    /// The program that the test runs with a small heap.
    static final class Deletion {
        private Deletion() {}

        public static void main(String[] arguments) throws IOException {
            FileTrees.delete(Path.of(arguments[0]));
        }
    }

    @Test
    void a_directory_whose_paths_exceed_the_heap_is_deleted() throws Exception {
        Path database = Files.createDirectories(folder.resolve(("d".repeat(200) + "/").repeat(10)));
        for (int i = 0; i < 10_000; i++) {
            Files.createFile(database.resolve(Integer.toString(i)));
        }
        String classPath =
                Stream.of("java.class.path", "jdk.module.path")
                        .map(System::getProperty)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(File.pathSeparator));

        Process deletion =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx8m",
                                "-XX:+UseSerialGC",
                                "-cp",
                                classPath,
                                Deletion.class.getName(),
                                database.toString())
                        .inheritIO()
                        .start();

        assertThat(deletion.waitFor()).isZero();
        assertThat(database).doesNotExist();
    }
}
