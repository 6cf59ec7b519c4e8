package io.tamada.dcs.zookeeper;

import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/// A ZooKeeper handle that closes without ending its session. Ephemeral keys are left to expire,
/// and an unreachable server does not block the caller.
final class ZooKeeperHandle extends ZooKeeper {

    private static final byte[] NO_PASSWORD = new byte[16];

    /// Creates a handle that keeps trying several servers.
    ZooKeeperHandle(HostProvider hosts, int timeoutMillis, Watcher watcher, ZKClientConfig config)
            throws IOException {
        super("localhost", timeoutMillis, watcher, false, hosts, config);
    }

    /// Creates a handle for the given session; 0 for a new session.
    ZooKeeperHandle(
            HostProvider host,
            int timeoutMillis,
            Watcher watcher,
            long session,
            byte[] password,
            ZKClientConfig config)
            throws IOException {
        super(
                "localhost",
                timeoutMillis,
                watcher,
                session,
                session == 0 ? NO_PASSWORD : password,
                false,
                host,
                config);
    }

    /// Closes the connection immediately; its threads exit soon after. Takes no lock, because
    /// [#endSession] holds the lock while it waits for a server.
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void close() {
        PlatformThreads.start("zookeeper-close", cnxn::disconnect);
    }

    @Override
    public boolean close(int waitMillis) {
        close();
        return true;
    }

    /// Sends nothing, because ZooKeeper 3.4 closes the connection on this request. A Curator cache
    /// calls this when it is closed, and ignores the watches that remain.
    @Override
    public void removeWatches(
            String path,
            Watcher watcher,
            Watcher.WatcherType type,
            boolean local,
            AsyncCallback.VoidCallback done,
            @Nullable Object context) {
        done.processResult(KeeperException.Code.OK.intValue(), path, context);
    }

    /// Ends the session, which deletes its keys.
    void endSession() {
        PlatformThreads.start(
                "zookeeper-end",
                () -> {
                    try {
                        super.close();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
    }
}
