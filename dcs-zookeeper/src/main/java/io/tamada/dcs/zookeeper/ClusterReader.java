package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/// Reads all keys of a cluster atomically in one request.
///
/// The request assumes the member list of the previous read and also fetches the current list. It
/// is repeated if a member was missing.
final class ClusterReader {

    static final List<String> SINGLES = singles();

    private final NodeLayout layout;
    private final SharedConnection connection;
    private final AccessDenial denial = new AccessDenial();
    private volatile boolean mayWrite;
    private volatile List<String> members = List.of();

    ClusterReader(NodeLayout layout, SharedConnection connection) {
        this.layout = layout;
        this.connection = connection;
    }

    private static List<String> singles() {
        List<String> keys = new ArrayList<>();
        for (DcsKey.Single single : DcsKey.Single.values()) {
            keys.add(KeyPaths.key(single));
        }
        keys.add(KeyPaths.LEGACY_OPTIME);
        return List.copyOf(keys);
    }

    List<Finding> problems() {
        return denial.problems();
    }

    Range read(Deadline by) throws InterruptedException {
        while (true) {
            List<String> guess = members;
            List<String> keys = new ArrayList<>(SINGLES);
            guess.forEach(name -> keys.add(KeyPaths.MEMBERS + name));
            List<Op> reads = new ArrayList<>();
            reads.add(Op.getChildren(layout.members()));
            keys.forEach(key -> reads.add(Op.getData(layout.path(key))));
            ZooKeeperReply answer = connection.read(layout.base(), reads, by);
            ZooKeeperReply access =
                    mayWrite || Node.results(answer) == null ? answer : tryWriting(by);
            denial.record(access.isDenial() ? access.problem() : null);
            List<OpResult> results = Node.results(answer);
            if (results == null) {
                return new Range.Unknown(answer.problem());
            }
            List<String> present =
                    results.getFirst() instanceof OpResult.GetChildrenResult children
                            ? List.copyOf(new TreeSet<>(children.getChildren()))
                            : List.of();
            members = present;
            if (guess.containsAll(present)) {
                return new Range.Seen(entries(keys, results));
            }
            if (by.hasPassed()) {
                return new Range.Unknown(
                        "timed out because of concurrent changes to the member list");
            }
        }
    }

    /// Tests the permission to write, without changing anything. The nodes may be world-readable,
    /// so a wrong login would otherwise show only when the member needs the lease. The write
    /// requires an impossible version, and the server checks the permission before the version.
    private ZooKeeperReply tryWriting(Deadline by) throws InterruptedException {
        ZooKeeperReply answer =
                connection.multi(List.of(NodeLayout.incrementVersion(layout.base(), -2)), by);
        mayWrite = answer.code() == Code.BADVERSION || answer.code() == Code.NONODE;
        return answer;
    }

    private static List<Entry> entries(List<String> keys, List<OpResult> results) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Node node = Node.read(results, i + 1);
            if (node != null) {
                entries.add(
                        new Entry(
                                keys.get(i),
                                node.value(),
                                node.revision().token(),
                                node.session()));
            }
        }
        return entries;
    }
}
