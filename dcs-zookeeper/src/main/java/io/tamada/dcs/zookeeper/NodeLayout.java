package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/// The paths of a cluster's nodes, and the operations that write them.
///
/// Every node is created with version 1 or higher, so it is never confused with one of Patroni's,
/// which start at 0. Each new owner of the leader key also increments the version of the base node,
/// whose value is unused. A condition on both versions therefore matches only one period of
/// ownership.
///
/// @param mayBeInUse whether other members may have used the cluster's keys, even if there are none
record NodeLayout(KeyPaths paths, Acls acls, boolean mayBeInUse) {

    private static final byte[] EMPTY = new byte[0];

    String base() {
        return paths.base();
    }

    String path(String key) {
        return paths.absolute(key);
    }

    /// The parent node of the member keys.
    String members() {
        return path(KeyPaths.MEMBERS.substring(0, KeyPaths.MEMBERS.length() - 1));
    }

    /// Whether several members compete for the key.
    static boolean isContested(String key) {
        return key.equals(KeyPaths.key(DcsKey.LEADER));
    }

    static byte[] bytes(String value) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    /// Increments the base node's version if it equals the given one; -1 matches any version.
    static Op incrementVersion(String base, int version) {
        return Op.setData(base, EMPTY, version);
    }

    /// Returns the operations that create a node. The result of the last one contains the node's
    /// `Stat`.
    ///
    /// @param shared the ACL of the cluster's nodes
    List<Op> createOps(String key, String value, CreateMode mode, List<ACL> shared) {
        byte[] bytes = bytes(value);
        // Only the member itself writes its node, so the node can have the member's own ACL. Other
        // members learn its login from that ACL.
        List<ACL> acl =
                key.startsWith(KeyPaths.MEMBERS) && Acls.isWorldWritable(shared)
                        ? acls.own()
                        : shared;
        return List.of(
                Op.create(path(key), bytes, new ArrayList<>(acl), mode),
                Op.setData(path(key), bytes, 0));
    }

    /// Returns the operations that create the parent nodes of a key, outermost first.
    ///
    /// @param shared the ACL of the cluster's nodes
    List<Op> createParentOps(String key, List<ACL> shared) {
        return parentPaths(path(key)).stream()
                .map(path ->
                        Op.create(
                                path,
                                EMPTY,
                                new ArrayList<>(path.startsWith(base()) ? shared : acls.shared()),
                                CreateMode.PERSISTENT))
                .toList();
    }

    /// Returns the path of a key and those of its parents below the base node.
    List<String> pathsBelowBase(String key) {
        return Stream.concat(parentPaths(path(key)).stream(), Stream.of(path(key)))
                .filter(path -> path.startsWith(paths.prefix()))
                .toList();
    }

    private static List<String> parentPaths(String path) {
        List<String> parents = new ArrayList<>();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            parents.add(path.substring(0, slash));
        }
        return parents;
    }

    /// Returns why the node fails the precondition, or null if it holds.
    static @Nullable String preconditionFailure(Precondition when, @Nullable Node node) {
        return switch (when) {
            case Precondition.Whatever _ -> null;
            case Precondition.Absent _ -> node == null ? null : "the key exists";
            case Precondition.At(var revision) -> {
                if (node == null) {
                    yield "the key no longer exists";
                }
                yield node.revision().equals(KeyRevision.parse(revision))
                        ? null
                        : "the key was changed";
            }
        };
    }
}
