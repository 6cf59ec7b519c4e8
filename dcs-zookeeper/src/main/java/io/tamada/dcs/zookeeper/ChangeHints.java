package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/// Turns the changes below the base node into hints, with the one-time watches that every version
/// of ZooKeeper has. A watch is set again before its hint is given. The read that follows a hint
/// uses the same connection, so it sees whatever happened without a watch.
final class ChangeHints {
    private final KeyPaths paths;
    private final Subscribers subscribers = new Subscribers();
    private @Nullable Watches watches;
    private boolean wanted;

    ChangeHints(KeyPaths paths) {
        this.paths = paths;
    }

    /// The first subscriber starts the watches.
    synchronized Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        if (!wanted && watches != null) {
            watches.start();
        }
        wanted = true;
        return own;
    }

    /// Called for every connection, also for a new one of the same session.
    synchronized void connected(ZooKeeper connection) {
        if (watches == null || !watches.connection.equals(connection)) {
            watches = new Watches(connection);
        }
        if (wanted) {
            watches.start();
        }
    }

    /// The connection was lost, or the watches have just been set: changes may have been missed.
    void connectionChanged() {
        subscribers.tell(WakeUps.Hint.CONNECTION);
    }

    /// The watches of one session, which end with it.
    private final class Watches implements Watcher {
        private final ZooKeeper connection;
        private final Set<String> watched = ConcurrentHashMap.newKeySet();

        Watches(ZooKeeper connection) {
            this.connection = connection;
        }

        void start() {
            watched.clear();
            watchChildren(paths.base());
            connection.exists(paths.base(), this, (_, _, _, _) -> connectionChanged(), null);
        }

        @Override
        public void process(WatchedEvent event) {
            String path = event.getPath();
            switch (event.getType()) {
                case NodeChildrenChanged -> watchChildren(path);
                case NodeDataChanged -> {
                    watchValue(path);
                    hint(path);
                }
                case NodeDeleted -> gone(path);
                case NodeCreated -> found(path);
                default -> {}
            }
        }

        /// Its parent's watch reports its return, unless that has happened already.
        private void gone(String path) {
            watched.remove(path);
            if (path.equals(paths.base())) {
                watchValue(path);
            } else {
                watchChildren(path.substring(0, path.lastIndexOf('/')));
            }
            hint(path);
        }

        private void found(String path) {
            watchValue(path);
            watchChildren(path);
            hint(path);
        }

        /// Only the base node is watched while it is missing, because nothing removes such a watch.
        private void watchValue(String path) {
            if (path.equals(paths.base())) {
                connection.exists(path, this, (_, _, _, _) -> {}, null);
                watchChildren(path);
            } else {
                connection.getData(
                        path,
                        this,
                        (code, _, _, _, _) -> {
                            if (code == Code.NONODE.intValue()) {
                                gone(path);
                            }
                        },
                        null);
            }
        }

        private void watchChildren(String path) {
            connection.getChildren(
                    path,
                    this,
                    (code, _, _, names) -> {
                        if (code == Code.OK.intValue()) {
                            names.stream()
                                    .map(name -> path + "/" + name)
                                    .filter(watched::add)
                                    .forEach(this::found);
                        }
                    },
                    null);
        }

        private void hint(String path) {
            String key = paths.relative(path);
            if (key != null) {
                subscribers.tell(KeyPaths.hint(key));
            }
        }
    }
}
