package io.tamada.io.host;

import io.tamada.ha.port.PlatformThreads;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The host and port of a URL.
///
/// [URI] does not recognize a host name that contains an underscore, and the JDK HTTP client
/// rejects it. DNS resolves such names, and containers often have them.
///
/// @param host the host, without the brackets around an IPv6 address
/// @param port the port; -1 if there is none
public record UrlHost(String host, int port) {

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:[^@]*@)?([A-Za-z0-9_.-]+)(?::([0-9]{1,5}))?");

    private static final Executor THREADS = PlatformThreads.pool("host-lookup");

    /// Returns the host and port of a URL, or null if it has no host.
    public static @Nullable UrlHost of(URI url) {
        String host = url.getHost();
        if (host != null) {
            return new UrlHost(host.replaceAll("[\\[\\]]", ""), url.getPort());
        }
        String authority = url.getRawAuthority();
        Matcher hostAndPort = AUTHORITY.matcher(authority == null ? "" : authority);
        return hostAndPort.matches()
                ? new UrlHost(
                        hostAndPort.group(1),
                        hostAndPort.group(2) == null ? -1 : Integer.parseInt(hostAndPort.group(2)))
                : null;
    }

    /// Returns the URL in a form that the JDK HTTP client accepts. A host name that the client
    /// would reject is replaced with its IP address. If host names are verified, the server
    /// certificate must then contain that address.
    ///
    /// @param timeout the maximum time for the lookup
    /// @throws UnresolvedAddressException if the name cannot be resolved in time
    public static URI forHttpClient(URI url, Duration timeout) throws InterruptedException {
        try {
            return forHttpClient(url).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            throw new UnresolvedAddressException();
        }
    }

    /// Like [#forHttpClient(URI,Duration)], but does not block. The result is already complete if
    /// no lookup is needed. A failed lookup completes it with an [UnknownHostException].
    public static CompletableFuture<URI> forHttpClient(URI url) {
        UrlHost hostAndPort = url.getHost() == null ? of(url) : null;
        if (hostAndPort == null) {
            return CompletableFuture.completedFuture(url);
        }
        CompletableFuture<URI> found = new CompletableFuture<>();
        THREADS.execute(() -> {
            try {
                String address = InetAddress.getByName(hostAndPort.host()).getHostAddress();
                found.complete(hostAndPort.replaced(url, address));
            } catch (UnknownHostException | RuntimeException e) {
                found.completeExceptionally(e);
            }
        });
        return found;
    }

    private URI replaced(URI url, String address) {
        return URI.create(
                url.getScheme()
                        + "://"
                        + (address.indexOf(':') < 0 ? address : "[" + address + "]")
                        + (port < 0 ? "" : ":" + port)
                        + url.getRawPath()
                        + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
    }
}
