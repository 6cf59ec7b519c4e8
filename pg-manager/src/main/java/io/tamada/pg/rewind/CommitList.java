package io.tamada.pg.rewind;

import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.os.ScratchDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Collects one line for each lost commit in a temporary file, until the directory for the saved
/// WAL is chosen. A write error must not prevent saving the WAL, so it only adds a note that the
/// list is incomplete.
final class CommitList implements AutoCloseable {

    private static final String HEADING = "transaction\tcommit record\ttime\n";
    private static final String NAME = "commits";

    private @Nullable ScratchDirectory scratch;
    private @Nullable Writer lines;
    private @Nullable IOException failure;

    synchronized void add(WalRecords.Commit commit) {
        if (failure != null) {
            return;
        }
        try {
            if (lines == null) {
                scratch = ScratchDirectory.create("tamada-");
                lines = Files.newBufferedWriter(scratch.path().resolve(NAME));
            }
            lines.write(commit.transaction() + "\t" + commit.at() + "\t" + commit.time() + "\n");
        } catch (IOException e) {
            failure = e;
        }
    }

    /// Ends the list, and writes it with a heading.
    ///
    /// @param gap why some WAL could not be read; null if all was
    synchronized void copyTo(Path file, @Nullable String gap) throws IOException {
        end();
        String whyIncomplete = failure != null ? Errors.text(failure) : gap;
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(HEADING.getBytes(StandardCharsets.UTF_8));
            if (lines != null && scratch != null) {
                Files.copy(scratch.path().resolve(NAME), out);
            }
            if (whyIncomplete != null) {
                out.write(
                        "\nThis list is incomplete (%s). pg_waldump --rmgr=Transaction shows all commits in these segments.\n"
                                .formatted(whyIncomplete)
                                .getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private void end() {
        try {
            if (lines != null) {
                lines.close();
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    @Override
    public synchronized void close() {
        end();
        if (scratch != null) {
            scratch.close();
        }
    }
}
