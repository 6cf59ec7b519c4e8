package io.tamada.dcs.zookeeper;

import com.google.common.util.concurrent.MoreExecutors;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheBridge;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.jspecify.annotations.Nullable;

/// Turns the events of a Curator cache of a cluster's nodes into hints. Nothing is read from the
/// cache. The read that follows a hint uses the same connection, so it sees the change.
final class ChangeHints {

    private final CuratorFramework curator;
    private final KeyPaths paths;
    private final Subscribers subscribers = new Subscribers();
    private @Nullable CuratorCacheBridge cache;

    ChangeHints(CuratorFramework curator, KeyPaths paths) {
        this.curator = curator;
        this.paths = paths;
    }

    /// Adds a subscriber. The first one starts the cache.
    synchronized Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        if (cache == null) {
            restart();
        }
        return own;
    }

    /// Replaces the cache after a new connection. If the base node is missing, the old cache would
    /// not watch for its creation in a new session.
    synchronized void restart() {
        if (cache != null) {
            cache.close();
        }
        CuratorCacheBridge next =
                CuratorCache.bridgeBuilder(curator, paths.base())
                        .withDataNotCached()
                        .withExecutorService(MoreExecutors.newDirectExecutorService())
                        .build();
        next.listenable()
                .addListener(
                        CuratorCacheListener.builder()
                                .forAll((_, before, after) ->
                                        hint((after == null ? before : after).getPath()))
                                .forInitialized(this::connectionChanged)
                                .build());
        next.start();
        cache = next;
    }

    /// Notifies the subscribers that changes may have been missed, because the connection was lost
    /// or the watches have just been set.
    void connectionChanged() {
        subscribers.tell(WakeUps.Hint.CONNECTION);
    }

    private void hint(String path) {
        String key = paths.relative(path);
        if (key != null) {
            subscribers.tell(KeyPaths.hint(key));
        }
    }
}
