package io.tamada.dcs.raft;

import io.tamada.dcs.raft.machine.Command;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.wire.GroupId;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Assigns a Raft group its ID, and makes this node present it in handshakes.
///
/// The ID is an ordinary key, created by the first node that finds it missing. New and existing
/// groups therefore get an ID in the same way, and versions without IDs replicate it like any other
/// key. Each node keeps a copy in its directory, because after a restart the log is not applied
/// until a leader makes contact.
final class GroupIdentity {

    /// The key that holds the ID. It is outside every cluster's prefix, because those start with a
    /// slash.
    static final String KEY = "raft-group-id";

    private static final System.Logger LOG = System.getLogger(GroupIdentity.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final RaftDirectory directory;
    private final Network network;
    private final RaftMachine machine;
    private final RaftRequestSender group;
    private final TimeSource time;

    GroupIdentity(
            RaftDirectory directory,
            Network network,
            RaftMachine machine,
            RaftRequestSender group,
            TimeSource time) {
        this.directory = directory;
        this.network = network;
        this.machine = machine;
        this.group = group;
        this.time = time;
    }

    /// Presents the ID from the node's data in handshakes. A snapshot taken by an older version can
    /// contain the ID even if the directory has no copy.
    void restore() {
        network.setGroup(applied().orElseGet(directory::groupId));
    }

    /// Returns when the group has an ID, and this node presents it and has it on disk.
    void establish() throws InterruptedException, IOException {
        if (applied().isEmpty()) {
            create();
        }
        while (applied().isEmpty()) {
            Thread.sleep(POLL_INTERVAL);
        }
        GroupId id = applied().orElseThrow();
        network.setGroup(id);
        if (!id.equals(directory.groupId())) {
            directory.saveGroupId(id);
            LOG.log(System.Logger.Level.INFO, "raft: this node belongs to group " + id);
        }
    }

    /// Proposes a random ID. A refusal means that another node has already created one.
    private void create() throws InterruptedException {
        Command put =
                new Command.Put(
                        KEY, GroupId.random().toString(), new Command.Condition.Absent(), 0);
        RaftRequest proposal = new RaftRequest.Propose(CommandCodec.bytes(put), true);
        while (!(group.send(proposal, Deadline.after(time, TIMEOUT))
                instanceof RaftReply.Decided)) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Optional<GroupId> applied() {
        return machine.range(KEY).stream()
                .findFirst()
                .flatMap(entry -> GroupId.parse(entry.value()));
    }
}
