package io.tamada.pg.bootstrap;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.storage.DataDirectory;
import io.tamada.pg.storage.DataRemoval;
import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One attempt to populate the data directory. Each step is recorded before it runs.
public final class DataReplacement {

    private final PostgresInstance instance;
    private Intent intent;

    /// The tablespace locations that were empty before the tool ran.
    private List<Path> vacant = List.of();

    private DataReplacement(PostgresInstance instance, Intent intent) {
        this.instance = instance;
        this.intent = intent;
    }

    /// Returns why the directory must not be replaced without an operator's request; null if it is
    /// empty or contains only the leftovers of a recorded operation.
    public static @Nullable String obstacle(PostgresInstance instance) throws IOException {
        if (instance.data.isEmpty()) {
            return null;
        }
        String foreign = instance.foreignContent();
        if (foreign != null || instance.intents.kind().fills()) {
            return foreign;
        }
        return instance.data.hasData()
                ? "data directory "
                        + instance.data.root()
                        + " is not empty and will not be overwritten"
                : instance.data.incompleteness() + ". It was not changed";
    }

    /// Plans the replacement of the directory's content. Changes nothing yet.
    public static DataReplacement of(PostgresInstance instance, Intent.Kind kind)
            throws IOException, InterruptedException {
        Intent earlier = instance.intents.read();
        if (earlier != null && earlier.kind().fills()) {
            return new DataReplacement(instance, earlier.as(kind));
        }
        String version = instance.version().majorText();
        if (instance.data.isEmpty()) {
            return new DataReplacement(
                    instance,
                    Intent.of(kind, version, earlier == null ? Map.of() : earlier.links()));
        }
        Intent old = Intent.of(kind, version, instance.data.links());

        return new DataReplacement(
                instance,
                old.covering(old.walLinks(), old.tablespaceLinks())
                        .covering(List.of(), instance.data.legacyTablespaces()));
    }

    public Intent intent() {
        return intent;
    }

    /// Empties the data directory for a tool that will also write to the given directories. Those
    /// that are empty are added to the intent.
    public void start(Collection<Path> wal, Collection<Path> tablespaces, String why)
            throws IOException {
        startInPlace();
        DataRemoval.delete(instance.data, intent, why);
        vacant = empty(Stream.concat(tablespaces.stream(), intent.tablespaceLinks().stream()));
        intent =
                intent.covering(
                        empty(Stream.concat(wal.stream(), intent.walLinks().stream())), vacant);
        instance.intents.write(intent);
    }

    /// For a method that updates the existing files.
    void startInPlace() throws IOException {
        instance.intents.write(intent);
        instance.data.forgetLegacyTablespaces();
    }

    private static List<Path> empty(Stream<Path> directories) throws IOException {
        List<Path> empty = new ArrayList<>();
        for (Path directory : directories.toList()) {
            if (directory.isAbsolute() && DataDirectory.isEmpty(directory)) {
                empty.add(directory.normalize());
            }
        }
        return empty;
    }

    /// Deletes what a failed attempt has written. The intent does not cover data placed there
    /// later.
    public void abandon(String why) throws IOException {
        if (instance.data.hasData()) {
            // A backup of another version has its own subdirectory in each tablespace.
            DataRemoval.delete(
                    instance.data,
                    Intent.of(intent.kind(), instance.data.version().majorText(), Map.of())
                            .covering(List.of(), vacant),
                    why);
        }
        DataRemoval.delete(instance.data, intent, why);
        intent = Intent.of(intent.kind(), intent.version(), intent.links());
        if (intent.links().isEmpty()) {
            instance.intents.delete();
        } else {
            instance.intents.write(intent.as(Intent.Kind.NONE));
        }
    }

    /// Moves the WAL to the volume that the replaced data used, unless the method has already done
    /// so.
    public void restoreWalLink() throws IOException {
        Path target = intent.walLink();
        Path wal = instance.data.walDirectory();
        if (target == null || Files.isSymbolicLink(wal) || !DataDirectory.isEmpty(target)) {
            return;
        }
        if (Files.exists(wal)) {
            DataRemoval.moveTree(wal, target);
        }
        Files.createSymbolicLink(wal, target);
        DurableFiles.sync(instance.data.root());
    }
}
