package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.Message;
import io.tamada.dcs.raft.log.SegmentLog;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.KvMachine;
import io.tamada.dcs.raft.wire.Address;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftRequestHandlerTest {

    static final Address SELF = new Address("127.0.0.1", 7);

    @TempDir Path folder;

    /// Its data came from the leader, up to some entry.
    private static final class Received extends SnapshotReader {
        private final Path folder;

        Received(Path folder) {
            this.folder = folder;
        }

        @Override
        public SnapshotMeta load() {
            return SnapshotMeta.newBuilder().setLastIncludedIndex(9).setLastIncludedTerm(2).build();
        }

        @Override
        public String getPath() {
            return folder.toString();
        }

        @Override
        public Set<String> listFiles() {
            return Set.of(SnapshotFile.NAME);
        }

        @Override
        public @Nullable Message getFileMeta(String fileName) {
            return null;
        }

        @Override
        public String generateURIForCopy() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean init(Void options) {
            return true;
        }

        @Override
        public void shutdown() {
            // Nothing is open.
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }

    static final class Deaf implements RaftMachine.Listener {
        @Override
        public void leaderChanged() {}

        @Override
        public void applied(int entries) {}

        @Override
        public void sessionGranted(long ttlNanos) {}

        @Override
        public void broken(String problem) {}
    }

    /// Otherwise one that has lost its data would found a new group with it while the third is
    /// away, and what only that one knows would be lost.
    @Test
    void a_node_with_only_a_snapshot_reports_that_it_has_a_log() throws Exception {
        RaftMachine machine = new RaftMachine(SELF, RaftGroup.TIME, new Deaf());
        SegmentLog log = new SegmentLog(folder.resolve("log"), 1 << 20, (_, _) -> {}, _ -> {});
        RaftRequestHandler handler = new RaftRequestHandler(machine, log, "");
        assertThat(handler.answer(new RaftRequest.Census(), 1))
                .isEqualTo(new RaftReply.Census(false));
        SnapshotFile.write(folder, CommandCodec.toBytes(new KvMachine()::save));
        assertThat(machine.onSnapshotLoad(new Received(folder))).isTrue();
        assertThat(handler.answer(new RaftRequest.Census(), 1))
                .isEqualTo(new RaftReply.Census(true));
    }

    /// The library holds its lock while it waits for the disk, and who asks has a deadline.
    @Test
    void the_leader_is_reported_without_taking_the_library_lock() throws Exception {
        RaftMachine machine = new RaftMachine(SELF, RaftGroup.TIME, new Deaf());
        RaftRequestHandler handler =
                new RaftRequestHandler(
                        machine,
                        new SegmentLog(folder.resolve("log"), 1, (_, _) -> {}, _ -> {}),
                        "");
        handler.serve(
                (Node)
                        Proxy.newProxyInstance(
                                Node.class.getClassLoader(),
                                new Class<?>[] {Node.class},
                                (_, method, arguments) -> {
                                    assertThat(method.getName()).isEqualTo("isLeader");
                                    assertThat(arguments).as("blocking").containsExactly(false);
                                    return false;
                                }));
        machine.onLeaderStart(1);
        assertThat(handler.answer(new RaftRequest.Range(""), 1))
                .isEqualTo(new RaftReply.NotLeader(SELF));
        machine.onLeaderStop(null);
        assertThat(handler.leader()).isNull();
        LeaderChangeContext other =
                new LeaderChangeContext(new PeerId("127.0.0.1", 8), 2, Status.OK());
        machine.onStartFollowing(other);
        assertThat(handler.leader()).isEqualTo(new Address("127.0.0.1", 8));
        machine.onStopFollowing(other);
        assertThat(handler.leader()).isNull();
    }
}
