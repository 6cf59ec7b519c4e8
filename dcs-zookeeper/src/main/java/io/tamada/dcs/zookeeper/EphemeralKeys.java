package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyValueStore;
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

/// Writes ephemeral keys.
///
/// A node's owner cannot change. A key moves to another session in one transaction that deletes and
/// recreates the node, conditional on the state that was read.
final class EphemeralKeys {

    private static final WriteResult LOST = new WriteResult.Refused(KeyValueStore.SESSION_LOST);

    private final NodeLayout layout;
    private final PersistentKeys plain;

    EphemeralKeys(NodeLayout layout, PersistentKeys plain) {
        this.layout = layout;
        this.plain = plain;
    }

    WriteResult put(String key, String value, Precondition when, LeaseSession session, Deadline by)
            throws InterruptedException {
        while (true) {
            Node base = null;
            Node node = null;
            if (!(when instanceof Precondition.Absent)) {
                LeaseSession.Outcome read =
                        session.read(
                                layout.base(),
                                List.of(Op.getData(layout.base()), Op.getData(layout.path(key))),
                                by);
                if (!(read instanceof LeaseSession.Outcome.Done(ZooKeeperReply seen))) {
                    return LOST;
                }
                List<OpResult> results = Node.results(seen);
                if (results == null) {
                    return new WriteResult.Unknown(seen.problem());
                }
                base = Node.read(results, 0);
                node = Node.read(results, 1);
                String failure = NodeLayout.preconditionFailure(when, node);
                if (failure != null) {
                    return new WriteResult.Refused(failure);
                }
            }
            List<ACL> acl =
                    node != null && node.belongsTo(session.id()) ? List.of() : plain.sharedAcl(by);
            if (acl == null) {
                return PersistentKeys.NO_ACL;
            }
            List<Op> writes = writes(key, value, session, base, node, acl);
            if (!(session.multi(writes, by)
                    instanceof LeaseSession.Outcome.Done(ZooKeeperReply answer))) {
                return LOST;
            }
            WriteResult result = PersistentKeys.toWriteResult(answer, when, writes.size() - 1);
            if (result != null) {
                return result;
            }
            WriteResult refusal =
                    answer.code() == Code.NONODE && node == null
                            ? plain.createParents(key, acl, by)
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

    private List<Op> writes(
            String key,
            String value,
            LeaseSession session,
            @Nullable Node base,
            @Nullable Node node,
            List<ACL> acl) {
        if (node != null && node.belongsTo(session.id())) {
            return List.of(
                    Op.setData(
                            layout.path(key), NodeLayout.bytes(value), node.stat().getVersion()));
        }
        List<Op> writes = new ArrayList<>();
        if (NodeLayout.isContested(key)) {
            writes.add(
                    NodeLayout.incrementVersion(
                            layout.base(), base == null ? -1 : base.stat().getVersion()));
        }
        if (node != null) {
            writes.add(Op.delete(layout.path(key), node.stat().getVersion()));
        }
        writes.addAll(layout.createOps(key, value, CreateMode.EPHEMERAL, acl));
        return List.copyOf(writes);
    }
}
