package io.tamada.dcs.etcd;

import io.tamada.dcs.HttpLine;
import io.tamada.dcs.internal.ServerVersion;
import io.tamada.ha.time.Deadline;
import io.tamada.io.tls.PemTls;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Asks the servers for their versions over HTTP, which also works with releases that have no gRPC.
record EtcdVersions(EtcdServers servers, @Nullable PemTls tls) implements ServerVersion.Query {
    /// etcd 2.0 responds in plain text.
    private static final Pattern VERSION =
            Pattern.compile("(?:\"etcdserver\": ?\"|^etcd v?)([0-9.]{3,12})");

    @Override
    public List<String> versions(Deadline by) throws InterruptedException {
        List<String> found = new ArrayList<>();
        Duration each = Duration.ofSeconds(2);
        try (HttpLine http = new HttpLine(tls == null ? null : tls.renewingContext(), each)) {
            for (Endpoint server : servers.inOrder()) {
                if (server.address() == null) {
                    continue;
                }
                URI uri =
                        URI.create(
                                (tls == null ? "http://" : "https://")
                                        + (tls == null ? server.literal() : server.authority())
                                        + "/version");
                if (http.listen(HttpRequest.newBuilder(uri), by.within(each))
                        instanceof HttpLine.Reply.Answered(var response)) {
                    VERSION.matcher(response.body())
                            .results()
                            .forEach(version -> found.add(version.group(1)));
                }
            }
        } catch (IllegalArgumentException | UncheckedIOException _) {
            // An invalid name or certificate is reported by the ordinary calls.
        }
        return found;
    }
}
