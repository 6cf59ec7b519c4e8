package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tamada.io.tls.RenewingFiles;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewingFilesTest {

    @TempDir private Path folder;

    private static String load(Path file) throws IOException {
        String text = Files.readString(file);
        if (!text.endsWith(".")) {
            throw new IOException(file + ": incomplete");
        }
        return text;
    }

    @Test
    void the_previous_value_stays_until_the_files_are_usable_again() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "one.");
        FileTime modified = Files.getLastModifiedTime(file);
        RenewingFiles<String> value = new RenewingFiles<>(List.of(file), () -> load(file));
        String first = value.get();
        assertThat(value.get()).isSameAs(first);

        Files.delete(file);
        assertThat(value.get()).isEqualTo("one.");
        Files.writeString(file, "tw");
        assertThat(value.get()).isEqualTo("one.");
        assertThatIOException().isThrownBy(value::refresh).withMessageContaining("incomplete");

        Files.writeString(file, "two.");
        Files.setLastModifiedTime(file, modified);
        assertThat(value.get()).isEqualTo("two.");
    }

    @Test
    void the_files_are_checked_once_in_an_interval() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "one.");
        ManualTime time = new ManualTime();
        Duration interval = Duration.ofSeconds(5);
        RenewingFiles<String> value =
                new RenewingFiles<>(List.of(file), time, interval, () -> load(file));

        Files.writeString(file, "two.");
        assertThat(value.get()).isEqualTo("one.");
        time.advance(interval);
        assertThat(value.get()).isEqualTo("two.");
    }
}
