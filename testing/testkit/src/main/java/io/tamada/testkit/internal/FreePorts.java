package io.tamada.testkit.internal;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// Allocates ports for servers that a test starts and may restart.
///
/// The ports are below the ephemeral port range. Otherwise an outgoing connection could take a port
/// before its server starts, or while it is down.
public final class FreePorts {

    private static final Path SYSTEM_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int LOWEST = 15_000;
    private static final int USUAL_END = 32_768;
    private static final int TRIES_MAX = 1000;

    private static final Set<Integer> GIVEN = new HashSet<>();

    /// Holds one locked file per port, so that tests in other JVMs do not take it. The operating
    /// system releases the locks when this JVM exits.
    private static final Path RESERVATIONS =
            Path.of(
                    System.getProperty("java.io.tmpdir"),
                    "tamada-test-ports-" + System.getProperty("user.name"));

    private static final List<FileLock> RESERVED = new ArrayList<>();

    private FreePorts() {}

    /// Returns a port that was just free for TCP and UDP on every local address. No port is
    /// returned twice.
    ///
    /// @throws IllegalStateException if none is found
    public static synchronized int next() {
        int end = end();
        for (int i = 0; i < TRIES_MAX; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, end);
            if (GIVEN.add(port) && isReserved(port) && isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("found no free port from " + LOWEST + " to " + (end - 1));
    }

    /// Returns several free ports.
    public static List<Integer> next(int count) {
        return Stream.generate(FreePorts::next).limit(count).toList();
    }

    /// Tries to reserve a port for this JVM.
    @SuppressWarnings("resource") // Closing the file would end the reservation.
    private static boolean isReserved(int port) {
        try {
            Files.createDirectories(RESERVATIONS);
            FileChannel file =
                    FileChannel.open(
                            RESERVATIONS.resolve(Integer.toString(port)),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            FileLock lock = file.tryLock();
            if (lock == null) {
                file.close();
                return false;
            }
            RESERVED.add(lock);
            return true;
        } catch (IOException e) {
            // The lock file belongs to another user.
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket tcp = new ServerSocket(port);
                DatagramSocket udp = new DatagramSocket(port)) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /// Returns the first port of the ephemeral range.
    private static int end() {
        try {
            String range = Files.readString(SYSTEM_RANGE).strip();
            int first = Integer.parseInt(range.replaceFirst("\\s.*", ""));
            return first > LOWEST + TRIES_MAX ? first : USUAL_END;
        } catch (IOException | NumberFormatException e) {
            return USUAL_END;
        }
    }
}
