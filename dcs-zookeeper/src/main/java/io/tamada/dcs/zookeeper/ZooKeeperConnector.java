package io.tamada.dcs.zookeeper;

import io.tamada.dcs.internal.ServerVersion;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/// Opens ZooKeeper connections with the configured credentials.
final class ZooKeeperConnector {

    /// The maximum wait for one server while others remain to be tried.
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

    private static final Duration ATTEMPT_MIN = Duration.ofMillis(200);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Ensemble ensemble;
    private final List<ZooKeeperSettings.Auth> auths;
    private final @Nullable TlsConnector tls;
    private final ZKClientConfig config;
    private final ServerVersion version;
    private final AtomicReference<@Nullable InetSocketAddress> lastGood = new AtomicReference<>();

    ZooKeeperConnector(Supplier<List<InetSocketAddress>> servers, ZooKeeperSettings settings) {
        this.ensemble = new Ensemble(servers);
        this.auths = settings.auths();
        TlsFiles files = settings.tls();
        SSLContext context = files == null ? null : files.context();
        this.tls = context == null ? null : new TlsConnector(context);
        this.version =
                new ServerVersion(
                        "ZooKeeper",
                        "3.4",
                        0,
                        new ZooKeeperVersions(() -> ensemble.servers(ATTEMPT_MAX), context));
        this.config = ZooKeeperSettings.clientConfig(tls);
    }

    ServerVersion version() {
        return version;
    }

    boolean readsInOneRequest() {
        return version.isAtLeast("3.6");
    }

    /// Why there is no connection: a TLS failure if there was one, or else the given problem.
    String explain(String problem) {
        String failure = tls == null ? null : tls.problem();
        return failure == null ? problem : failure;
    }

    /// Opens a handle that reconnects automatically. Its session owns no keys.
    ZooKeeperHandle openReconnectingHandle(int timeoutMillis, Watcher watcher) throws IOException {
        ZooKeeperHandle handle =
                new ZooKeeperHandle(
                        new ServerRotation(ensemble, timeoutMillis),
                        timeoutMillis,
                        watcher,
                        config);
        addCredentials(handle);
        return handle;
    }

    private void addCredentials(ZooKeeperHandle handle) {
        for (ZooKeeperSettings.Auth auth : auths) {
            handle.addAuthInfo(auth.scheme(), auth.credential().getBytes(StandardCharsets.UTF_8));
        }
    }

    /// Connects a session to any server that responds, starting with the last one that worked.
    ///
    /// @param session 0 for a new one
    ConnectResult connect(long session, byte[] password, int timeoutMillis, Deadline by)
            throws InterruptedException {
        String problem = ZooKeeperReply.NO_SERVER;
        while (true) {
            List<InetSocketAddress> candidates = ensemble.servers(by.remaining().dividedBy(2));
            if (by.hasPassed()) {
                return new ConnectResult.Failed(explain(problem));
            }
            InetSocketAddress good = lastGood.get();
            int first = good == null ? 0 : Math.max(0, candidates.indexOf(good));
            for (int i = 0; i < candidates.size(); i++) {
                if (by.hasPassed()) {
                    return new ConnectResult.Failed(explain(problem));
                }
                InetSocketAddress server = candidates.get((first + i) % candidates.size());
                boolean alone = candidates.size() == 1;
                ConnectResult result =
                        attempt(
                                server,
                                session,
                                password,
                                timeoutMillis,
                                alone ? by : by.within(share(by, candidates.size() - i)));
                if (!(result instanceof ConnectResult.Failed(String why))) {
                    lastGood.set(server);
                    return result;
                }
                problem = why;
            }
            TimeUnit.NANOSECONDS.sleep(Math.min(PAUSE.toNanos(), by.remaining().toNanos()));
        }
    }

    private static Duration share(Deadline by, int left) {
        Duration share = by.remaining().dividedBy(left);
        Duration least = share.compareTo(ATTEMPT_MIN) < 0 ? ATTEMPT_MIN : share;
        return least.compareTo(ATTEMPT_MAX) > 0 ? ATTEMPT_MAX : least;
    }

    private ConnectResult attempt(
            InetSocketAddress server, long session, byte[] password, int timeoutMillis, Deadline by)
            throws InterruptedException {
        CompletableFuture<KeeperState> first = new CompletableFuture<>();
        AtomicReference<@Nullable ZooKeeperHandle> self = new AtomicReference<>();
        Watcher watcher = event -> first.complete(event.getState());
        Runnable onEnd =
                () -> {
                    first.complete(KeeperState.Disconnected);
                    ZooKeeperHandle done = self.get();
                    if (done != null) {
                        done.close();
                    }
                };
        ZooKeeperHandle handle;
        try {
            handle =
                    new ZooKeeperHandle(
                            new OneConnection(server, onEnd),
                            timeoutMillis,
                            watcher,
                            session,
                            password,
                            config);
        } catch (IOException e) {
            return new ConnectResult.Failed(server + ": " + Errors.text(e));
        }
        self.set(handle);
        boolean connected = false;
        try {
            addCredentials(handle);
            KeeperState state = first.get(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
            connected = state == KeeperState.SyncConnected;
            return switch (state) {
                case SyncConnected ->
                        new ConnectResult.Connected(new SessionConnection(handle, by.source()));
                case Expired -> new ConnectResult.Expired();
                case AuthFailed ->
                        new ConnectResult.Failed(
                                server + " rejected the credentials in zookeeper.auth_data");
                default -> new ConnectResult.Failed(server + ": connection failed");
            };
        } catch (TimeoutException _) {
            return new ConnectResult.Failed(server + ": connection timed out");
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "unexpected failure while waiting for a ZooKeeper connection", e);
        } finally {
            if (!connected) {
                handle.close();
            }
        }
    }
}
