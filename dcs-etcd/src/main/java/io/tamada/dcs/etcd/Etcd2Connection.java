package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.etcd.Etcd2Reply.Answered;
import io.tamada.dcs.etcd.Etcd2Reply.Node;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/// Serves all clusters of a namespace with one HTTP client. Each watch still needs a connection.
record Etcd2Connection(Etcd2Http http, Context context) implements DcsConnection {

    @Override
    public DistributedConfigStore open(ClusterId cluster) {
        return new Etcd2Store(
                http,
                KeyPaths.of(context.namespace(), cluster),
                null,
                context.timings().ttl(),
                () -> {});
    }

    /// Lists the clusters of the namespace. It reads one directory at a time, because a recursive
    /// read would return the values of all clusters.
    @Override
    public Listing clusters(Deadline by) throws InterruptedException {
        List<ClusterId> found = new ArrayList<>();
        Queue<String> directories =
                new ArrayDeque<>(List.of(KeyPaths.prefixOf(context.namespace())));
        // Only the first read is a quorum read. It ensures that the server is up to date for the
        // later ones.
        Map<String, String> query = Map.of("quorum", "true");
        while (!directories.isEmpty()) {
            switch (http.read(Etcd2Http.keyUrlPath(directories.remove()), query, by)) {
                case Etcd2Reply.NoResponse(String problem, _) -> {
                    return new Listing.Unknown(problem);
                }
                case Answered answered when answered.error() == Etcd2Reply.NO_SUCH_KEY -> {}
                case Answered answered when answered.isDenial() -> {
                    return new Listing.Denied(answered.problem());
                }
                case Answered answered -> {
                    List<Node> children = answered.children();
                    if (children == null) {
                        return new Listing.Unknown(answered.problem());
                    }
                    for (Node child : children) {
                        if (child.value() == null) {
                            directories.add(child.path());
                        } else {
                            KeyPaths.clusterOf(context.namespace(), child.path())
                                    .ifPresent(found::add);
                        }
                    }
                }
            }
            query = Map.of();
        }
        return new Listing.Seen(found);
    }

    @Override
    public void close() {
        http.close();
    }
}
