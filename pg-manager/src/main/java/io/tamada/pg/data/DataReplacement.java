package io.tamada.pg.data;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.CheckedDirectories;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.Mounts;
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
    private final CheckedDirectories checked;
    private Intent intent;

    /// The tablespace locations that were empty before the tool ran.
    private List<Path> vacant = List.of();

    private DataReplacement(PostgresInstance instance, CheckedDirectories checked, Intent intent) {
        this.checked = checked;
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
        CheckedDirectories checked = new CheckedDirectories();
        checked.add(List.of(instance.data.root()));
        Intent intent = plan(instance, kind);
        checked.add(intent.walDirectories());
        checked.add(intent.tablespaces());
        checked.add(intent.links().values());
        return new DataReplacement(instance, checked, intent);
    }

    private static Intent plan(PostgresInstance instance, Intent.Kind kind)
            throws IOException, InterruptedException {
        Intent earlier = instance.intents.read();
        if (earlier != null && earlier.kind().fills()) {
            return earlier.as(kind);
        }
        String version = instance.programs.version().majorText();
        if (instance.data.isEmpty()) {
            return Intent.of(kind, version, earlier == null ? Map.of() : earlier.links());
        }
        Intent old = Intent.of(kind, version, instance.data.links());
        return old.covering(old.walLinks(), old.tablespaceLinks())
                .covering(List.of(), instance.intents.legacyTablespaces());
    }

    /// Runs one of PostgreSQL's programs in the data directory, which it must know as `.`. Whatever
    /// is mounted on the path later is then out of its reach. It does not clean up, because it
    /// knows the other directories by their paths.
    public CommandResult runInside(Command program) throws IOException, InterruptedException {
        Path root = instance.data.root();
        boolean created = Files.notExists(root);
        checked.pin(DurableFiles.createDirectories(root));
        List<String> more =
                instance.programs.version().atLeast(100_000) ? List.of("--no-clean") : List.of();
        CommandResult result = instance.writers.run(program.plus(more).in(root), checked);
        checked.unpin(root);
        if (created && result.succeeded()) {
            // pg_basebackup gives the source's group access only to directories that it creates.
            Files.setPosixFilePermissions(
                    root, Files.getPosixFilePermissions(root.resolve("global")));
        }
        return result;
    }

    /// Runs a user's method, which knows the data directory by its path.
    ///
    /// @param mounts whether the method itself mounts a volume there
    public CommandResult runMethod(Command method, boolean mounts)
            throws IOException, InterruptedException {
        Path target = Mounts.target(instance.data.root());
        // Whatever such a method has mounted is its own result.
        String place = mounts ? "" : StartObstacles.place(instance);
        checked.verify();
        instance.intents.methodRuns(place);
        boolean succeeded = false;
        try {
            CommandResult result = watched(method, mounts);
            succeeded = result.succeeded();
            return result;
        } finally {
            if (!succeeded && !target.equals(Mounts.target(instance.data.root()))) {
                // Someone else may have pointed the link to valuable data.
                checked.disown(instance.data.root());
            }
            if (isDisplaced()) {
                // The new volume may hide the first note.
                instance.intents.methodRuns(place);
            } else if (!succeeded) {
                // Covers a directory that the method has put in the place of the first.
                instance.intents.write(intent);
            }
        }
    }

    private CommandResult watched(Command method, boolean mounts)
            throws IOException, InterruptedException {
        if (!mounts) {
            return instance.writers.run(method, checked);
        }
        CommandResult result = instance.writers.run(method);
        if (result.succeeded()) {
            checked.renew();
        }
        checked.verify();
        return result;
    }

    /// Whether the paths have stopped leading to the directories of this attempt.
    public boolean isDisplaced() {
        return checked.hasChanged();
    }

    public Intent intent() {
        return intent;
    }

    /// Empties the data directory for a tool that will also write to the given directories. Those
    /// that are empty are added to the intent.
    public void start(Collection<Path> wal, Collection<Path> tablespaces, String why)
            throws IOException {
        checked.add(wal);
        checked.add(tablespaces);
        startInPlace();
        DataRemoval.delete(instance.data, intent, checked, why);
        vacant = empty(Stream.concat(tablespaces.stream(), intent.tablespaceLinks().stream()));
        intent =
                intent.covering(
                        empty(Stream.concat(wal.stream(), intent.walLinks().stream())), vacant);
        checked.verify();
        instance.intents.write(intent);
    }

    /// For a method that updates the existing files.
    public void startInPlace() throws IOException {
        checked.verify();
        instance.intents.write(intent);
        instance.intents.forgetLegacyTablespaces();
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
                    checked,
                    why);
        }
        DataRemoval.delete(instance.data, intent, checked, why);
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
