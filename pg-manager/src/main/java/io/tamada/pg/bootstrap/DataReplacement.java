package io.tamada.pg.bootstrap;

import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.storage.AtomicFile;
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

/// One attempt to fill the data directory. Each step is recorded before it is taken.
public final class DataReplacement {

    private final PostgresInstance site;
    private Intent intent;

    private DataReplacement(PostgresInstance site, Intent intent) {
        this.site = site;
        this.intent = intent;
    }

    /// Why the directory must be left alone unless an operator asks; null when it is empty or holds
    /// only the leftovers of recorded work.
    public static @Nullable String obstacle(PostgresInstance site) throws IOException {
        if (site.data.isEmpty()) {
            return null;
        }
        String foreign = site.data.hasData() ? null : site.data.foreignContent();
        if (foreign != null || site.intents.kind().fills()) {
            return foreign;
        }
        return site.data.hasData()
                ? "data directory " + site.data.root() + " is not empty: nothing is made over it"
                : site.data.incompleteness()
                        + ". It is left as it is: repair it, correct postgresql.data_dir, or replace it with: tamadactl reinit "
                        + site.settings.scope
                        + " "
                        + site.settings.name;
    }

    /// Plans the replacement of whatever is in the directory. Changes nothing yet.
    public static DataReplacement of(PostgresInstance site, Intent.Kind kind)
            throws IOException, InterruptedException {
        Intent earlier = site.intents.read();
        if (earlier != null && earlier.kind().fills()) {
            return new DataReplacement(site, earlier.as(kind));
        }
        String version = site.version().majorText();
        if (site.data.isEmpty()) {
            return new DataReplacement(
                    site, Intent.of(kind, version, earlier == null ? Map.of() : earlier.links()));
        }
        Intent old = Intent.of(kind, version, site.data.links());

        return new DataReplacement(
                site,
                old.covering(old.walLinks(), old.tablespaceLinks())
                        .covering(List.of(), site.data.legacyTablespaces()));
    }

    public Intent intent() {
        return intent;
    }

    /// Empties the directory for a program that will also write to these directories. Those that
    /// are empty then become part of the work.
    public void start(Collection<Path> wal, Collection<Path> tablespaces, String why)
            throws IOException {
        startInPlace();
        DataRemoval.delete(site.data, intent, why);
        intent =
                intent.covering(
                        empty(Stream.concat(wal.stream(), intent.walLinks().stream())),
                        empty(
                                Stream.concat(
                                        tablespaces.stream(), intent.tablespaceLinks().stream())));
        site.intents.write(intent);
    }

    /// For a method that updates the existing files.
    void startInPlace() throws IOException {
        site.intents.write(intent);
        site.data.forgetLegacyTablespaces();
    }

    private static List<Path> empty(Stream<Path> directories) throws IOException {
        List<Path> empty = new ArrayList<>();
        for (Path directory : directories.toList()) {
            if (directory.isAbsolute() && DataDirectory.entries(directory).isEmpty()) {
                empty.add(directory.normalize());
            }
        }
        return empty;
    }

    /// Deletes what a failed attempt has written. Data that somebody puts there later is not
    /// covered.
    public void abandon(String why) throws IOException {
        DataRemoval.delete(site.data, intent, why);
        intent = Intent.of(intent.kind(), intent.version(), intent.links());
        if (intent.links().isEmpty()) {
            site.intents.delete();
        } else {
            site.intents.write(intent.as(Intent.Kind.NONE));
        }
    }

    /// Moves the WAL to the volume that the replaced data had it on, if the method has not.
    public void restoreWalLink() throws IOException {
        Path target = intent.walLink();
        Path wal = site.data.walDirectory();
        if (target == null
                || Files.isSymbolicLink(wal)
                || !DataDirectory.entries(target).isEmpty()) {
            return;
        }
        if (Files.exists(wal)) {
            moveTree(wal, target);
        }
        Files.createSymbolicLink(wal, target);
        AtomicFile.sync(site.data.root());
    }

    private static void moveTree(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            Files.createDirectories(to);
            for (Path entry : DataDirectory.entries(from)) {
                moveTree(entry, to.resolve(entry.getFileName()));
            }
            Files.delete(from);
        } else {
            Files.move(from, to);
        }
        AtomicFile.sync(to);
    }
}
