package io.tamada.dcs.zookeeper;

import io.tamada.dcs.internal.ServerVersion;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Asks the servers for their versions with `srvr`, the one command that is enabled by default.
record ZooKeeperVersions(Supplier<List<InetSocketAddress>> servers, @Nullable SSLContext tls)
        implements ServerVersion.Query {
    private static final Pattern VERSION = Pattern.compile("Zookeeper version: ([0-9.]+)");
    private static final int TIMEOUT_MILLIS = 1000;

    @Override
    public List<String> versions(Deadline by) {
        List<String> found = new ArrayList<>();
        for (InetSocketAddress server : servers.get()) {
            if (by.hasPassed()) {
                break;
            }
            try (Socket plain = new Socket(Proxy.NO_PROXY);
                    Socket socket = connect(plain, server)) {
                socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
                VERSION.matcher(
                                new String(
                                        socket.getInputStream().readNBytes(32),
                                        StandardCharsets.US_ASCII))
                        .results()
                        .forEach(version -> found.add(version.group(1)));
            } catch (IOException _) {
                // An unreachable server is reported by the ordinary calls.
            }
        }
        return found;
    }

    private Socket connect(Socket plain, InetSocketAddress server) throws IOException {
        plain.connect(server, TIMEOUT_MILLIS);
        plain.setSoTimeout(TIMEOUT_MILLIS);
        return tls == null
                ? plain
                : tls.getSocketFactory()
                        .createSocket(plain, server.getHostString(), server.getPort(), true);
    }
}
