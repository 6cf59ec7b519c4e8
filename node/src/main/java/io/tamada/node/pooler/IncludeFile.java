package io.tamada.node.pooler;

import io.tamada.ha.limits.Input;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/// The file that PgBouncer's `[databases]` section includes.
///
/// `SHOW DATABASES` does not list the entry `*`, so the file ends with a marker entry whose
/// `dbname` is a checksum of the other entries. An instance that lists the marker has loaded
/// exactly this content. The checksum is followed by the target's [Incarnation], so that a
/// restarted agent can read which incarnation an instance was last configured for.
///
/// @param databases the database names, each with its additional options
record IncludeFile(Path path, Map<String, String> databases) {

    /// The name of the marker entry.
    static final String MARKER = "tamada_target";

    String content(PoolerTarget target) {
        return "; Written by Tamada whenever the primary changes.\n"
                + entries(target.address())
                + entry(MARKER, target.address(), "dbname=" + markerDbname(target));
    }

    /// The `dbname` of the marker entry.
    String markerDbname(PoolerTarget target) {
        CRC32 sum = new CRC32();
        sum.update(entries(target.address()).getBytes(StandardCharsets.UTF_8));
        Incarnation incarnation = target.incarnation();
        return "tamada_"
                + Long.toHexString(sum.getValue())
                + (incarnation == null ? "" : incarnation.suffix());
    }

    boolean isMarkerDbname(String dbname, PoolerTarget target) {
        return matches(dbname, markerDbname(target), target);
    }

    /// Compares two texts that end with the marker's `dbname`. If the target's incarnation is
    /// unknown, any recorded incarnation matches, so that it is not erased.
    private static boolean matches(String actual, String wanted, PoolerTarget target) {
        return actual.equals(wanted)
                || (target.incarnation() == null && actual.startsWith(wanted + "_"));
    }

    private String entries(PoolerTarget.Address address) {
        return new TreeMap<>(databases)
                .entrySet().stream()
                        .map(database -> entry(database.getKey(), address, database.getValue()))
                        .collect(Collectors.joining());
    }

    private static String entry(String name, PoolerTarget.Address address, String options) {
        return (name + " = host=" + address.host() + " port=" + address.port() + " " + options)
                        .strip()
                + "\n";
    }

    boolean pointsTo(PoolerTarget target) throws IOException {
        return Files.exists(path)
                && Files.size(path) <= Input.BYTES_MAX
                && matches(
                        new String(InputReader.bytes(path), StandardCharsets.UTF_8).strip(),
                        content(target).strip(),
                        target);
    }

    /// Writes in place if possible. That keeps the owner, group, ACL and links through which
    /// PgBouncer's own account reads the file, and which the agent may be unable to set on a new
    /// one.
    void write(PoolerTarget target) throws IOException {
        if (Files.exists(path) && !Files.isWritable(path)) {
            replace(content(target));
        } else {
            overwrite(content(target).getBytes(StandardCharsets.UTF_8));
        }
    }

    /// Overwrites the file with a single write that is padded to the old length, so that a reader
    /// never finds it empty or with a remainder of the old content.
    private void overwrite(byte[] content) throws IOException {
        try (FileChannel file =
                FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            int old = (int) Math.min(file.size(), Input.BYTES_MAX);
            ByteBuffer padded = ByteBuffer.allocate(Math.max(content.length, old)).put(content);
            while (padded.hasRemaining()) {
                padded.put((byte) '\n');
            }
            padded.flip();
            while (padded.hasRemaining()) {
                int _ = file.write(padded);
            }
            file.truncate(content.length).force(false);
        }
        DurableFiles.sync(path.resolveSibling("."));
    }

    /// Replaces the file with a new one. Fails if the old file's group would no longer be able to
    /// read it.
    private void replace(String content) throws IOException {
        PosixFileAttributes old = Files.readAttributes(path, PosixFileAttributes.class);
        boolean _ =
                DurableFiles.write(
                        path,
                        content.getBytes(StandardCharsets.UTF_8),
                        DurableFiles.OWNER_ONLY,
                        next -> {
                            if (!old.permissions().contains(PosixFilePermission.OTHERS_READ)) {
                                Files.getFileAttributeView(next, PosixFileAttributeView.class)
                                        .setGroup(old.group());
                            }
                            Files.setPosixFilePermissions(next, old.permissions());
                        });
    }
}
