package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/// Serves all clusters of a namespace over one session.
///
/// @param namespace includes the chroot
record ZooKeeperConnection(
        SharedConnection connection, Acls acls, String namespace, Context context)
        implements DcsConnection {

    private static final int NODES_PER_REQUEST = 100;

    @Override
    public DistributedConfigStore open(ClusterId cluster) {
        NodeLayout layout = new NodeLayout(KeyPaths.of(namespace, cluster), acls, true);
        return new KeyValueDcs(
                new ZooKeeperStore(layout, connection, _ -> {}, context.time(), () -> {}),
                null,
                context.timings().ttl());
    }

    /// Walks the tree below the namespace, because ZooKeeper lists only one node's children.
    @Override
    public Listing clusters(Deadline by) throws InterruptedException {
        String prefix = KeyPaths.prefixOf(namespace);
        String root = prefix.length() == 1 ? prefix : prefix.substring(0, prefix.length() - 1);
        List<ClusterId> found = new ArrayList<>();
        Queue<String> unread = new ArrayDeque<>(List.of(root));
        while (!unread.isEmpty()) {
            List<String> parents = new ArrayList<>();
            while (!unread.isEmpty() && parents.size() < NODES_PER_REQUEST) {
                parents.add(unread.remove());
            }
            ZooKeeperReply answer =
                    connection.read(root, parents.stream().map(Op::getChildren).toList(), by);
            List<OpResult> results = Node.results(answer);
            if (results == null) {
                return answer.isDenial()
                        ? new Listing.Denied(answer.problem())
                        : new Listing.Unknown(answer.problem());
            }
            for (int i = 0; i < parents.size(); i++) {
                for (String name : children(results.get(i))) {
                    String parent = parents.get(i);
                    String path = (parent.equals(root) ? prefix : parent + "/") + name;
                    Optional<ClusterId> cluster = KeyPaths.clusterOf(namespace, path);
                    cluster.ifPresent(found::add);
                    boolean isKey = !parent.equals(root) && KeyPaths.parse(name) != null;
                    if (cluster.isEmpty() && !isKey) {
                        unread.add(path);
                    }
                }
            }
        }
        return new Listing.Seen(found);
    }

    private static List<String> children(OpResult result) {
        return result instanceof OpResult.GetChildrenResult listed
                ? listed.getChildren()
                : List.of();
    }

    @Override
    public void close() {
        connection.close();
    }
}
