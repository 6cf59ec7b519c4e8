package io.tamada.pg.server;

import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Selects the address at which other members and clients reach the server.
///
/// A new `connect_address` usually comes with a new `listen`, which takes effect only at the next
/// start. Until then, the part of the address that the running server does not serve is withheld.
public final class PublishedAddress {

    private static final Pattern OPTION = Pattern.compile("\"--listen_addresses=([^\"]*)\"");
    private static final Set<String> EVERYWHERE = Set.of("*", "0.0.0.0", "::");

    /// Where a running server listens, and what was published for it.
    private record Published(ServerAddress listening, ServerAddress address) {}

    private @Nullable Published last;

    private final PgInstance instance;

    public PublishedAddress(PgInstance instance) {
        this.instance = instance;
    }

    /// Returns the address to publish under these settings, which need not be applied yet.
    public synchronized ServerAddress of(ServerSettings settings) {
        ServerAddress listening = listening();
        if (listening == null) {
            last = null;
            return settings.connectAddress;
        }
        ServerAddress before =
                last != null && last.listening().equals(listening) ? last.address() : null;
        ServerAddress address = select(settings.listen, settings.connectAddress, listening, before);
        last = new Published(listening, address);
        return address;
    }

    /// @param before the address last published for the running server; null after a start of the
    ///   agent. In that case, a host or port that `connect` shares with `listen` is replaced by the
    ///   server's actual one
    static ServerAddress select(
            ServerAddress listen,
            ServerAddress connect,
            ServerAddress listening,
            @Nullable ServerAddress before) {
        String port = connect.port();
        if (listen.firstPort() != listening.firstPort()) {
            port =
                    before != null
                            ? before.port()
                            : port.equals(listen.port()) ? listening.port() : port;
        }
        String host = connect.host();
        List<String> served = hosts(listening);
        boolean isServed =
                served.containsAll(hosts(listen))
                        || served.contains(host)
                        || served.stream().anyMatch(EVERYWHERE::contains);
        if (!isServed && before != null) {
            host = before.host();
        } else if (!isServed && hosts(listen).contains(host)) {
            // A loopback address would send members on other hosts to themselves.
            host =
                    served.stream()
                            .filter(one -> isLoopback(one) == isLoopback(connect.host()))
                            .findFirst()
                            .orElse(host);
        }
        return new ServerAddress(host, port);
    }

    private static List<String> hosts(ServerAddress address) {
        return Arrays.stream(address.host().split(",", -1)).map(String::strip).toList();
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    /// Returns null if no server listens on TCP.
    private @Nullable ServerAddress listening() {
        Postmaster.Running running = instance.postmaster().find();
        if (running == null || running.file().listenAddress().isEmpty()) {
            return null;
        }
        // The PID file has only the first address. Agents pass the list on the command line.
        ServerAddress first =
                new ServerAddress(
                        running.file().listenAddress(), Integer.toString(running.file().port()));
        try {
            Matcher option =
                    OPTION.matcher(
                            PostgresText.read(instance.data().file("postmaster.opts")).text());
            ServerAddress all =
                    option.find() ? new ServerAddress(option.group(1), first.port()) : first;
            return hosts(all).contains(first.host()) ? all : first;
        } catch (IOException e) {
            // A server that is starting has not written the file yet.
            return first;
        }
    }
}
