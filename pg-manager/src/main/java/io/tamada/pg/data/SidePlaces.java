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
/// @param all the possible locations of the file, in order of preference
public record SidePlaces(DataDirectory data, List<Path> all) {
    private static final System.Logger LOG = System.getLogger(SidePlaces.class.getName());

    /// Writes a file or a directory, and leaves nothing behind if that fails.
    public interface Writer {
        void write(Path place) throws IOException;
    }

    /// Returns the locations beside the data directory, beside the password file and in the home
    /// directory.
    public static SidePlaces of(SideFile file, ServerSettings settings) {
        DataDirectory data = new DataDirectory(settings.dataDir);
        return inOrder(
                data,
                file.of(data.root()),
                besidePasswordFile(file, settings),
                inHome(file, settings));
    }

    /// Returns the locations for files that cannot be recreated. The password file's directory
    /// comes last, because it is often `/tmp`, which a reboot may empty.
    static SidePlaces ofIrreplaceable(SideFile file, ServerSettings settings) {
        DataDirectory data = new DataDirectory(settings.dataDir);
        return inOrder(
                data,
                file.of(data.root()),
                inHome(file, settings),
                besidePasswordFile(file, settings));
    }

    /// Returns the locations for a large file that may be kept for weeks. The password file's
    /// directory comes last, because it is often `/tmp`.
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

    /// Returns the locations outside the data directory and the WAL directory, both of which a
    /// repair empties.
    public List<Path> survivingRepair() {
        List<Path> replaced =
                List.of(Mounts.target(data.root()), Mounts.target(data.walDirectory()));
        return all.stream()
                .filter(place -> replaced.stream().noneMatch(Mounts.target(place)::startsWith))
                .toList();
    }

    /// Tries each location of [#survivingRepair], and returns the first at which the writer
    /// succeeds.
    ///
    /// @throws IOException if the writer fails everywhere; the message has the error of each
    ///   location
    public Path write(Writer writer) throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path place : survivingRepair()) {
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
