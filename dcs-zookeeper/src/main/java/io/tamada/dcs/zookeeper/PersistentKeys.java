package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/// Writes persistent keys, and deletes keys of both kinds.
final class PersistentKeys {

    /// The value that is written instead of deleting the sync key, as in Patroni, so that its
    /// version keeps increasing.
    private static final String NO_SYNC = "{}";

    private static final String SYNC = KeyPaths.key(DcsKey.SYNC);

    static final WriteResult NO_ACL =
            new WriteResult.Unknown("could not read the ACL of the cluster's node");

    private final NodeLayout layout;
    private final SharedConnection connection;

    PersistentKeys(NodeLayout layout, SharedConnection connection) {
        this.layout = layout;
        this.connection = connection;
    }

    WriteResult put(String key, String value, Precondition when, Deadline by)
            throws InterruptedException {
        while (true) {
            Node node = null;
            if (!(when instanceof Precondition.Absent)) {
                ZooKeeperReply seen =
                        connection.read(layout.base(), List.of(Op.getData(layout.path(key))), by);
                List<OpResult> results = Node.results(seen);
                if (results == null) {
                    return new WriteResult.Unknown(seen.problem());
                }
                node = Node.read(results, 0);
                String failure = NodeLayout.preconditionFailure(when, node);
                if (failure != null) {
                    return new WriteResult.Refused(failure);
                }
            }
            List<ACL> acl = node == null ? sharedAcl(by) : List.of();
            if (acl == null) {
                return NO_ACL;
            }
            List<Op> writes =
                    node == null
                            ? layout.createOps(key, value, CreateMode.PERSISTENT, acl)
                            : List.of(
                                    Op.setData(
                                            layout.path(key),
                                            NodeLayout.bytes(value),
                                            node.stat().getVersion()));
            ZooKeeperReply answer = connection.multi(writes, by);
            WriteResult result = toWriteResult(answer, when, writes.size() - 1);
            if (result != null) {
                return result;
            }
            WriteResult refusal =
                    answer.code() == Code.NONODE && node == null
                            ? createParents(key, acl, by)
                            : null;
            if (refusal != null) {
                return refusal;
            }
            if (by.hasPassed()) {
                return new WriteResult.Unknown(
                        "timed out because of concurrent changes to the key");
            }
        }
    }

    /// Returns the ACL for a new node that every member must be able to write; null if it is not
    /// known.
    @Nullable List<ACL> sharedAcl(Deadline by) throws InterruptedException {
        Acls acls = layout.acls();
        if (!acls.inheritsFromBase()) {
            return acls.shared();
        }
        AclReply base = connection.acl(layout.base(), by);
        return switch (base.answer().code()) {
            case OK -> Acls.isRestricted(base.entries()) ? base.entries() : acls.shared();
            case NONODE -> layout.mayBeInUse() ? acls.shared() : acls.own();
            case NOAUTH -> acls.own();
            default -> null;
        };
    }

    /// Converts the response to a write into a result. Returns null if the write should be retried
    /// because the key changed after it was read.
    static @Nullable WriteResult toWriteResult(ZooKeeperReply answer, Precondition when, int last) {
        return switch (answer.code()) {
            case OK -> new WriteResult.Applied(KeyRevision.of(answer.writtenStat(last)).token());
            case NODEEXISTS ->
                    when instanceof Precondition.Absent
                            ? new WriteResult.Refused("the key exists")
                            : null;
            case BADVERSION, NONODE -> null;
            default -> failed(answer);
        };
    }

    /// Converts an unexpected response to a write result.
    private static WriteResult failed(ZooKeeperReply answer) {
        return answer.isUnknown() || !answer.sent()
                ? new WriteResult.Unknown(answer.problem())
                : new WriteResult.Refused(answer.problem());
    }

    /// Creates the parent nodes of a key. An outer node may exist even if this client is not
    /// allowed to create it.
    ///
    /// @return why the innermost parent cannot be created; null if the write should be retried
    @Nullable WriteResult createParents(String key, List<ACL> acl, Deadline by)
            throws InterruptedException {
        WriteResult refusal = null;
        for (Op parent : layout.createParentOps(key, acl)) {
            ZooKeeperReply answer = connection.multi(List.of(parent), by);
            if (answer.isOk()
                    || answer.code() == Code.NODEEXISTS
                    || !(failed(answer) instanceof WriteResult.Refused refused)) {
                refusal = null;
            } else if (refusal == null) {
                refusal = refused;
            }
        }
        return refusal;
    }

    WriteResult remove(String key, Precondition when, Deadline by) throws InterruptedException {
        while (true) {
            ZooKeeperReply seen = connection.read(layout.base(), readBaseAndKey(key), by);
            List<OpResult> results = Node.results(seen);
            if (results == null) {
                return new WriteResult.Unknown(seen.problem());
            }
            Node base = Node.read(results, 0);
            Node node = Node.read(results, 1);
            if (base == null || node == null) {
                return new WriteResult.Applied(new io.tamada.ha.model.Revision("gone"));
            }
            String failure = NodeLayout.preconditionFailure(when, node);
            if (failure != null) {
                return new WriteResult.Refused(failure);
            }
            WriteResult result = deleteNode(key, base, node, by);
            if (result != null) {
                return result;
            }
        }
    }

    WriteResult removeOwned(String key, Session session, Deadline by) throws InterruptedException {
        while (true) {
            ZooKeeperReply seen = connection.read(layout.base(), readBaseAndKey(key), by);
            List<OpResult> results = Node.results(seen);
            if (results == null) {
                return new WriteResult.Unknown(seen.problem());
            }
            Node base = Node.read(results, 0);
            Node node = Node.read(results, 1);
            if (base == null || node == null || !session.id().equals(node.session())) {
                return new WriteResult.Refused(
                        "the key is owned by another session or no longer exists");
            }
            WriteResult result = deleteNode(key, base, node, by);
            if (result != null) {
                return result;
            }
        }
    }

    private List<Op> readBaseAndKey(String key) {
        return List.of(Op.getData(layout.base()), Op.getData(layout.path(key)));
    }

    private @Nullable WriteResult deleteNode(String key, Node base, Node node, Deadline by)
            throws InterruptedException {
        List<Op> writes = new ArrayList<>();
        if (NodeLayout.isContested(key)) {
            writes.add(Op.check(layout.base(), base.stat().getVersion()));
        }
        int version = node.stat().getVersion();
        writes.add(
                key.equals(SYNC)
                        ? Op.setData(layout.path(key), NodeLayout.bytes(NO_SYNC), version)
                        : Op.delete(layout.path(key), version));
        ZooKeeperReply answer = connection.multi(writes, by);
        return switch (answer.code()) {
            case OK -> new WriteResult.Applied(node.revision().token());
            case BADVERSION, NONODE ->
                    by.hasPassed()
                            ? new WriteResult.Unknown(
                                    "timed out because of concurrent changes to the key")
                            : null;
            default -> failed(answer);
        };
    }

    /// Deletes the base node recursively.
    WriteResult removeAll(Deadline by) throws InterruptedException {
        ZooKeeperReply answer = removeTree(layout.base(), by);
        return switch (answer.code()) {
            case OK, NONODE -> new WriteResult.Applied(new io.tamada.ha.model.Revision("gone"));
            default -> failed(answer);
        };
    }

    private ZooKeeperReply removeTree(String path, Deadline by) throws InterruptedException {
        while (true) {
            ZooKeeperReply seen = connection.read(path, List.of(Op.getChildren(path)), by);
            if (!seen.isOk()) {
                return seen;
            }
            List<OpResult> results = Node.results(seen);
            if (results != null
                    && results.getFirst() instanceof OpResult.GetChildrenResult children) {
                for (String child : children.getChildren()) {
                    ZooKeeperReply removed = removeTree(path + "/" + child, by);
                    if (!removed.isOk() && removed.code() != Code.NONODE) {
                        return removed;
                    }
                }
            }
            ZooKeeperReply answer = connection.multi(List.of(Op.delete(path, -1)), by);
            if (answer.code() != Code.NOTEMPTY || by.hasPassed()) {
                return answer;
            }
        }
    }
}
