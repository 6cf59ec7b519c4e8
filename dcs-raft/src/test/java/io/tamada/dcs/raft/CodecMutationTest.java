package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.raft.machine.Command;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.CommandOutcome;
import io.tamada.dcs.raft.machine.KvEntry;
import io.tamada.dcs.raft.machine.KvMachine;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.testkit.internal.Mutations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodecMutationTest {

    private static final Address NODE = new Address("10.0.0.1", 2222);
    private static final Command PUT =
            new Command.Put("key", "value", new Command.Condition.Absent(), 1);

    @Test
    void a_damaged_request_is_rejected_with_a_message() throws Exception {
        for (RaftRequest ask :
                List.of(
                        new RaftRequest.Range("/service/"),
                        new RaftRequest.Await(7, 100),
                        new RaftRequest.Join(NODE))) {
            Mutations.check(
                    RaftRequest.bytes(ask, 1_000), 300, IOException.class, RaftRequest::read);
        }
    }

    @Test
    void a_damaged_reply_is_rejected_with_a_message() throws Exception {
        for (RaftReply reply :
                List.of(
                        new RaftReply.Decided(new CommandOutcome.Refused("the key exists")),
                        new RaftReply.Entries(List.of(new KvEntry("key", "value", 1, 2))),
                        new RaftReply.Changes(3, List.of("a", "b")),
                        new RaftReply.Members(List.of(new StoreServers.Server("a:1", true, true))),
                        new RaftReply.NotLeader(NODE))) {
            Mutations.check(RaftReply.bytes(reply), 300, IOException.class, RaftReply::read);
        }
    }

    @Test
    void a_damaged_log_entry_is_rejected_with_a_message_or_can_be_applied() throws Exception {
        for (Command command : List.of(PUT, new Command.RenewSession(1, 1_000, "key"))) {
            Mutations.check(
                    CommandCodec.stamped(5, CommandCodec.bytes(command)).array(),
                    500,
                    IOException.class,
                    input -> {
                        CommandCodec.Stamped entry = CommandCodec.stamped(ByteBuffer.wrap(input));
                        var _ = machine().apply(entry.stamp(), entry.command());
                    });
        }
    }

    @Test
    void a_damaged_snapshot_is_never_loaded(@TempDir Path folder) throws Exception {
        byte[] state = CommandCodec.toBytes(machine()::save);
        // Damage that the checksum covers, as a faulty writer would leave it.
        Mutations.check(
                state,
                50,
                IOException.class,
                input -> {
                    SnapshotFile.write(folder, input);
                    var _ = SnapshotFile.read(folder);
                });

        SnapshotFile.write(folder, state);
        Path file = folder.resolve(SnapshotFile.NAME);
        Mutations.check(
                Files.readAllBytes(file),
                200,
                IOException.class,
                input -> {
                    Files.delete(file);
                    Files.write(file, input);
                    assertThat(CommandCodec.toBytes(SnapshotFile.read(folder)::save))
                            .isEqualTo(state);
                });
    }

    private static KvMachine machine() {
        KvMachine machine = new KvMachine();
        var _ = machine.apply(1, new Command.OpenSession(1_000));
        var _ = machine.apply(2, PUT);
        return machine;
    }
}
