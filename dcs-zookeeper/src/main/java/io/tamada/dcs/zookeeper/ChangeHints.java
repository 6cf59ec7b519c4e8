package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.watch.PersistentWatcher;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;

/// Turns the changes below the base node into hints. Curator's [PersistentWatcher] sets the watch
/// again on every new connection, and ends with its client.
final class ChangeHints {

    private final KeyPaths paths;
    private final Subscribers subscribers = new Subscribers();
    private boolean watching;

    ChangeHints(KeyPaths paths) {
        this.paths = paths;
    }

    /// The first subscriber starts the watch.
    synchronized Subscription add(WakeUps wakeUps, CuratorFramework curator) {
        Subscription own = subscribers.add(wakeUps);
        if (!watching) {
            watching = true;
            PersistentWatcher watcher = new PersistentWatcher(curator, paths.base(), true);
            watcher.getListenable().addListener(this::changed);
            watcher.getResetListenable().addListener(this::connectionChanged);
            watcher.start();
        }
        return own;
    }

    /// The connection was lost, or the watch has just been set: changes may have been missed.
    void connectionChanged() {
        subscribers.tell(WakeUps.Hint.CONNECTION);
    }

    private void changed(WatchedEvent event) {
        if (event.getType() == EventType.None) {
            return;
        }
        String key = paths.relative(event.getPath());
        if (key != null) {
            subscribers.tell(KeyPaths.hint(key));
        }
    }
}
