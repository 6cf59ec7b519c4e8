package io.tamada.pg.data;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Preserves the certificates, keys and keytabs that are stored in the data directory while the
/// data is replaced. They belong to this host, but a clone or a rewind overwrites them with those
/// of its source.
///
/// Only files that the configuration names are kept. Another key may belong to the data, such as
/// that of an extension for encryption.
final class HostFiles {

    private static final System.Logger LOG = System.getLogger(HostFiles.class.getName());

    private static final List<String> DEFAULTS = List.of("server.crt", "server.key");
    private static final List<String> PARAMETERS =
            List.of(
                    "ssl_cert_file",
                    "ssl_key_file",
                    "ssl_ca_file",
                    "ssl_crl_file",
                    "ssl_crl_dir",
                    "ssl_dh_params_file",
                    "krb_server_keyfile");

    private static final Set<PosixFilePermission> OWNER =
            PosixFilePermissions.fromString("rwx------");

    private final DataDirectory data;
    private final Supplier<ServerSettings> settings;
    private final Programs programs;

    /// The location for which [#prepare] has made copies; null for none.
    private volatile @Nullable Path prepared;

    HostFiles(DataDirectory data, Supplier<ServerSettings> settings, Programs programs) {
        this.data = data;
        this.settings = settings;
        this.programs = programs;
    }

    private SidePlaces places() {
        return SidePlaces.ofIrreplaceable(SideFile.HOST_FILES, settings.get());
    }

    private static Path temporaryPath(Path place) {
        return place.resolveSibling("." + place.getFileName() + ".0");
    }

    /// Returns the directory of the saved copies; null if there is none. A directory of another
    /// user is ignored, because that user must not decide which certificate is served.
    private @Nullable Path savedDirectory() throws IOException {
        for (Path place : places().all()) {
            if (Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS) && isOwn(place)) {
                return place;
            }
        }
        return null;
    }

    private static boolean isOwn(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(OwnUser.id());
    }

    /// Makes durable copies, which are not used until [#keep] is called. The server may still be
    /// running, and may keep running if the agent is killed.
    void prepare() throws IOException, InterruptedException {
        Set<Path> names = prepared == null && savedDirectory() == null ? names() : Set.of();
        if (!names.isEmpty()) {
            prepared = places().write(place -> copyTo(temporaryPath(place), names));
        }
    }

    private void copyTo(Path directory, Set<Path> names) throws IOException {
        FileTrees.delete(directory);
        DurableFiles.createDirectories(directory.resolveSibling("."));
        Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER));
        try {
            for (Path name : names) {
                Path copy = directory.resolve(name);
                DurableFiles.createDirectories(Objects.requireNonNull(copy.getParent()));
                copy(data.root().resolve(name), copy, _ -> false);
            }
        } catch (IOException e) {
            FileTrees.delete(directory);
            throw e;
        }
    }

    /// Deletes the copies of [#prepare], unless they have been kept.
    void discardPrepared() {
        Path place = prepared;
        prepared = null;
        try {
            if (place != null) {
                FileTrees.delete(temporaryPath(place));
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not delete the unused copies of certificates and keys: {0}",
                    e.toString());
        }
    }

    /// Saves the files, and returns when the copies are durable. Copies from an unfinished
    /// operation are not replaced, because the data directory may have the source's files by now.
    void keep() throws IOException, InterruptedException {
        prepare();
        Path place = prepared;
        prepared = null;
        if (place != null) {

            DurableFiles.move(temporaryPath(place), place);
        }
    }

    /// Puts the files back, and deletes the copies. Can be repeated.
    void restore() throws IOException {
        restore(_ -> false);
    }

    /// Like [#restore()], for complete data that has not just been replaced. `pg_rewind` writes the
    /// control file last. A file that is newer than both the control file and the copies has
    /// therefore been renewed, and is not overwritten.
    void restoreUnlessRenewed() throws IOException {
        setAsideIfOutdated();
        Path place = savedDirectory();
        if (place != null) {
            long since = Math.max(modified(place), modified(data.file("global/pg_control")));
            restore(file -> modified(file) > since && isUsable(file));
        }
    }

    private static long modified(Path path) {
        return path.toFile().lastModified();
    }

    private void restore(Predicate<Path> skipped) throws IOException {
        Path place = savedDirectory();
        if (place != null) {
            FileTrees.forEachEntry(
                    place, entry -> copy(entry, data.root().resolve(entry.getFileName()), skipped));
            FileTrees.delete(temporaryPath(place));
            DurableFiles.move(place, temporaryPath(place));
            FileTrees.delete(temporaryPath(place));
        }
    }

    /// Moves the copies aside if someone else has started a server on the data since they were
    /// made, because the certificates may have been renewed as well.
    private void setAsideIfOutdated() throws IOException {
        Path place = savedDirectory();
        if (place != null && modified(data.file("postmaster.opts")) > modified(place)) {
            Path aside =
                    DataRemoval.moveToKeptDirectory(place, DataDirectory.entries(place), place);
            Files.delete(place);
            LOG.log(
                    System.Logger.Level.WARNING,
                    "PostgreSQL was started before this host''s certificates and keys were put back: compare those in {0} with {1}",
                    data.root(),
                    aside);
        }
    }

    /// Returns the files to save, relative to the data directory.
    private Set<Path> names() throws IOException, InterruptedException {
        Set<Path> names = new TreeSet<>();
        if (DataDirectory.names(data.root(), HostFiles::mayBeHostFile).isEmpty()) {
            return names;
        }
        for (Path path : configured()) {
            for (Path root : List.of(data.root(), Mounts.target(data.root()))) {
                for (Path each : List.of(path, Mounts.target(path))) {
                    if (each.startsWith(root) && !each.equals(root)) {
                        names.add(upToLink(root.relativize(each)));
                    }
                }
            }
        }
        names.removeIf(name ->
                DataDirectory.isFilledByServer(name.getName(0).toString())
                        || !isUsable(data.root().resolve(name)));
        return names;
    }

    /// Whether a path is readable and not an empty file, which an interrupted `pg_rewind` can
    /// leave.
    private static boolean isUsable(Path path) {
        return Files.isReadable(path) && (Files.isDirectory(path) || path.toFile().length() > 0);
    }

    /// Whether an entry of the data directory could be a certificate or a key. Most members have no
    /// such entry, and so need not run `postgres` to read their parameters.
    private static boolean mayBeHostFile(String name) {
        return !DataDirectory.isFilledByServer(name)
                && !DataDirectory.isTransient(name)
                && SideFile.ofEntry(name) == null
                && !name.matches("PG_VERSION|log|.*\\.conf");
    }

    /// Returns the paths named by the configuration files and by the agent's settings. Both are
    /// needed: the files may set a parameter that the agent does not manage, and may lack the
    /// latest settings or those of another role.
    private List<Path> configured() throws IOException, InterruptedException {
        ServerSettings now = settings.get();
        List<Map<String, String>> sections = new ArrayList<>(now.parameters.byRole().values());
        sections.add(Objects.requireNonNullElse(now.parameters.base(), Map.of()));
        Path conf = new ConfigFiles(settings, data).conf();
        List<String> values = new ArrayList<>(DEFAULTS);
        for (String parameter : PARAMETERS) {
            values.add(programs.configured(conf, parameter));
            sections.forEach(section -> values.add(section.getOrDefault(parameter, "")));
        }
        return Stream.concat(
                        values.stream().map(value -> data.file(value.replaceFirst("^FILE:", ""))),
                        Stream.of(now.superuser, now.replication, now.rewind)
                                .map(Credentials::files)
                                .flatMap(files -> files.values().stream()))
                .map(Path::normalize)
                .toList();
    }

    /// Shortens a path to its first symbolic link, if it has one, so that the link itself is saved.
    private Path upToLink(Path name) {
        for (int count = 1; count < name.getNameCount(); count++) {
            if (Files.isSymbolicLink(data.root().resolve(name.subpath(0, count)))) {
                return name.subpath(0, count);
            }
        }
        return name;
    }

    /// Copies durably. An existing target directory keeps its other entries.
    private static void copy(Path from, Path to, Predicate<Path> skipped) throws IOException {
        if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(to);
                Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(from));
                mode.addAll(OWNER);
                DurableFiles.createDirectories(to, mode);
            }
            FileTrees.forEachEntry(
                    from, entry -> copy(entry, to.resolve(entry.getFileName()), skipped));
            return;
        }
        boolean link = Files.isSymbolicLink(from);
        if ((!link && !(Files.isRegularFile(from) && Files.isReadable(from)))
                || isIdentical(from, to)
                || skipped.test(to)) {
            return;
        }
        try {
            replace(from, to, link);
        } catch (FileSystemException e) {
            if (link || !Files.isRegularFile(to, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            Files.deleteIfExists(temporaryPath(to));
            overwrite(from, to);
        }
    }

    /// Overwrites a file in place, for a mount point or a file in another user's directory.
    /// `pg_rewind` has written it in the same way.
    private static void overwrite(Path from, Path to) throws IOException {
        Files.write(to, Files.readAllBytes(from));
        if (isOwn(to)) {
            Files.setPosixFilePermissions(to, mode(from));
        }
        DurableFiles.sync(to);
    }

    private static void replace(Path from, Path to, boolean link) throws IOException {
        Path next = temporaryPath(to);
        Files.deleteIfExists(next);
        Files.copy(from, next, LinkOption.NOFOLLOW_LINKS);
        if (!link) {
            Files.setPosixFilePermissions(next, mode(from));
            DurableFiles.sync(next);
        }
        if (Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
            // Where the source has a symbolic link, pg_rewind copies the link's target.
            FileTrees.delete(to);
        }
        DurableFiles.move(next, to);
    }

    /// Whether the target already equals the copy. It is then left alone, so that it keeps its
    /// owner; it may also be a mount point.
    private static boolean isIdentical(Path from, Path to) throws IOException {
        if (Files.isSymbolicLink(from) || Files.isSymbolicLink(to)) {
            return Files.isSymbolicLink(from)
                    && Files.isSymbolicLink(to)
                    && Files.readSymbolicLink(from).equals(Files.readSymbolicLink(to));
        }
        return Files.isRegularFile(to)
                && Files.isReadable(to)
                && Files.mismatch(from, to) < 0
                && mode(from).equals(mode(to));
    }

    /// Returns the mode for a copy. The copy of another user's file belongs to the server's user,
    /// and PostgreSQL refuses such a key if its group can read it.
    private static Set<PosixFilePermission> mode(Path file) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        return isOwn(file) || mode.contains(PosixFilePermission.OTHERS_READ)
                ? mode
                : DurableFiles.within(mode, OWNER);
    }
}
