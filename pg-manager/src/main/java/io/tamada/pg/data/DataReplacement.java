package io.tamada.pg.data;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.os.CheckedDirectories;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// One attempt to populate the data directory by a clone or a bootstrap. It runs the program,
/// checks that the paths still lead to the same directories, and records each step through
/// [DataStore] before it runs.
public final class DataReplacement {

    private final DataStore store;
    private final DataDirectory data;
    private final Programs programs;
    private final DataWriters writers;
    private final CheckedDirectories checked;
    private Intent intent;

    /// Whether the content is moved aside instead of being deleted.
    private boolean preserveContent;

    /// The tablespace locations that were empty before the tool ran.
    private List<Path> emptyTablespaces = List.of();

    /// @param checked must already have included the data directory when the intent was created
    /// @param preserveContent whether the content may be an operator's data
    DataReplacement(
            DataStore store,
            Programs programs,
            DataWriters writers,
            CheckedDirectories checked,
            Intent intent,
            boolean preserveContent) {
        this.preserveContent = preserveContent;
        this.store = store;
        this.programs = programs;
        this.writers = writers;
        this.checked = checked;
        this.intent = intent;
        data = store.directory();
        checked.add(intent.walDirectories());
        checked.add(intent.tablespaces());
        checked.add(intent.links().values());
    }

    /// Runs a PostgreSQL program with the data directory as its working directory. The program must
    /// refer to it as `.`, so that it cannot write to a volume that is mounted on the path later.
    /// The program's own cleanup is turned off, because it would access the other directories by
    /// their paths.
    public CommandResult runInside(Command program) throws IOException, InterruptedException {
        Path root = data.root();
        boolean created = Files.notExists(root);
        checked.pin(DurableFiles.createDirectories(root));
        List<String> more = programs.version().atLeast(100_000) ? List.of("--no-clean") : List.of();
        CommandResult result = writers.run(program.plus(more).in(root), checked);
        checked.unpin(root);
        if (created && result.succeeded()) {
            // pg_basebackup gives the source's group access only to directories that it creates.
            Files.setPosixFilePermissions(
                    root, Files.getPosixFilePermissions(root.resolve("global")));
        }
        return result;
    }

    /// Runs a custom replica or bootstrap method, which accesses the data directory by its path.
    ///
    /// @param mounts whether the method itself mounts a volume there
    public CommandResult runMethod(Command method, boolean mounts)
            throws IOException, InterruptedException {
        Path target = Mounts.target(data.root());
        // A volume that the method mounts itself is part of its result, so no location is recorded.
        String place = mounts ? "" : IntentFile.mountLocation(data.root());
        checked.verify();
        store.recordMethodStart(place);
        boolean succeeded = false;
        try {
            CommandResult result = runChecked(method, mounts);
            succeeded = result.succeeded();
            return result;
        } finally {
            if (!succeeded && !target.equals(Mounts.target(data.root()))) {
                // Someone else may have pointed the link to valuable data.
                checked.markChanged(data.root());
            }
            if (havePathsChanged()) {
                // Write the note again, because the new volume may hide the first one.
                store.recordMethodStart(place);
            } else if (!succeeded) {
                // Write the intent again, in case the method has replaced the directory with a new
                // one.
                store.begin(intent);
            }
        }
    }

    private CommandResult runChecked(Command method, boolean mounts)
            throws IOException, InterruptedException {
        if (!mounts) {
            return writers.run(method, checked);
        }
        CommandResult result = writers.run(method);
        if (result.succeeded()) {
            checked.acceptCurrent();
        }
        checked.verify();
        return result;
    }

    /// Whether a path now leads to a different directory than when this attempt began.
    boolean havePathsChanged() {
        return checked.hasChanged();
    }

    public Intent intent() {
        return intent;
    }

    /// Allows the content to be deleted even if it has a control file, because an operator has
    /// requested reinit.
    public void allowDeletingAnyCluster() {
        preserveContent = false;
    }

    /// Empties the data directory for a tool that will also write to the given directories. Those
    /// that are empty are added to the intent.
    public void start(Collection<Path> wal, Collection<Path> tablespaces, String why)
            throws IOException {
        checked.add(wal);
        checked.add(tablespaces);
        startInPlace();
        store.deleteContent(intent, checked, why);
        emptyTablespaces =
                emptyOnes(Stream.concat(tablespaces.stream(), intent.tablespaceLinks().stream()));
        intent =
                intent.covering(
                        emptyOnes(Stream.concat(wal.stream(), intent.walLinks().stream())),
                        emptyTablespaces);
        checked.verify();
        store.begin(intent);
    }

    /// Records the intent without emptying the directory, for a method that updates the existing
    /// files. Files that may be an operator's data are moved aside first.
    public void startInPlace() throws IOException {
        checked.verify();
        if (preserveContent) {
            // Move them first, because the new intent would cover their control file and so allow
            // their deletion.
            store.moveClusterAside(intent);
            preserveContent = false;
        }
        store.begin(intent);
    }

    private static List<Path> emptyOnes(Stream<Path> directories) throws IOException {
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
        if (data.hasData()) {
            // A backup of another version has its own subdirectory in each tablespace.
            store.deleteContent(
                    Intent.of(intent.kind(), data.version().majorText(), Map.of())
                            .covering(List.of(), emptyTablespaces),
                    checked,
                    why);
        }
        store.deleteContent(intent, checked, why);
        intent = Intent.of(intent.kind(), intent.version(), intent.links());
        store.keepOnlyLinks(intent.version(), intent.links());
    }
}
