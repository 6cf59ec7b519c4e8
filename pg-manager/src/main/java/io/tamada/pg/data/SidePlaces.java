package io.tamada.pg.data;

import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Chooses where a repair keeps a [SideFile]. That is beside the data directory, unless the parent
/// directory is read-only, as in many containers, or the volume is full.
///
/// @param all the places at which the file may be, in the order of preference
public record SidePlaces(DataDirectory data, List<Path> all) {
    private static final System.Logger LOG = System.getLogger(SidePlaces.class.getName());

    /// Writes a file or a directory, and leaves nothing behind if that fails.
    public interface Writer {
        void write(Path place) throws IOException;
    }

    /// Returns the places beside the data directory, beside the password file and in the home
    /// directory.
    public static SidePlaces of(SideFile file, ServerSettings settings) {
        DataDirectory data = new DataDirectory(settings.dataDir);
        return inOrder(
                data,
                file.of(data.root()),
                besidePasswordFile(file, settings),
                inHome(file, settings));
    }

    /// Returns the same places for files that cannot be made again. The password file comes last,
    /// because it is often in `/tmp`, which a reboot may empty.
    static SidePlaces ofIrreplaceable(SideFile file, ServerSettings settings) {
        DataDirectory data = new DataDirectory(settings.dataDir);
        return inOrder(
                data,
                file.of(data.root()),
                inHome(file, settings),
                besidePasswordFile(file, settings));
    }

    /// Returns the places for a large file that may stay for weeks. The password file comes last,
    /// because it is often in `/tmp`.
    public static SidePlaces ofLarge(SideFile file, ServerSettings settings) {
        DataDirectory data = new DataDirectory(settings.dataDir);
        return inOrder(
                data,
                file.of(data.root()),
                file.of(Mounts.target(data.root())),
                file.of(Mounts.target(data.walDirectory())),
                inHome(file, settings),
                besidePasswordFile(file, settings));
    }

    private static SidePlaces inOrder(DataDirectory data, Path... places) {
        return new SidePlaces(data, Stream.of(places).distinct().toList());
    }

    private static Path besidePasswordFile(SideFile file, ServerSettings settings) {
        return settings.pgpass.resolveSibling(file.nameElsewhere(settings.dataDir));
    }

    private static Path inHome(SideFile file, ServerSettings settings) {
        return Path.of(System.getProperty("user.home", "."))
                .toAbsolutePath()
                .resolve(file.nameElsewhere(settings.dataDir));
    }

    /// Returns the places that outlast a repair, which empties the data and the WAL directory.
    public List<Path> lasting() {
        List<Path> replaced =
                List.of(Mounts.target(data.root()), Mounts.target(data.walDirectory()));
        return all.stream()
                .filter(place -> replaced.stream().noneMatch(Mounts.target(place)::startsWith))
                .toList();
    }

    /// Tries each lasting place, and returns the first at which the writer succeeds.
    ///
    /// @throws IOException with the problem of each place, if there is none
    public Path write(Writer writer) throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path place : lasting()) {
            try {
                writer.write(place);
                problems.forEach(problem ->
                        LOG.log(System.Logger.Level.DEBUG, "Could not use {0}", problem));
                return place;
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                problems.add(place + " (" + Errors.text(e) + ")");
            }
        }
        throw new IOException(
                "could not write to any of these locations: " + String.join(", ", problems));
    }
}
