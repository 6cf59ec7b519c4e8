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

/// Gives a group its ID, and makes this node present it.
///
/// The ID is an ordinary key that the first node to find it missing creates. So a new group and an
/// existing one get theirs in the same way, and nodes of a version without IDs replicate it like
/// any other key. Each node keeps a copy in its folder, because after a restart the log is not
/// applied before a leader has been heard.
final class GroupIdentity {

    /// No cluster's prefix covers it: those begin with a slash.
    static final String KEY = "raft-group-id";

    private static final System.Logger LOG = System.getLogger(GroupIdentity.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final DataFolder folder;
    private final Network network;
    private final RaftMachine machine;
    private final Asking group;
    private final TimeSource time;

    GroupIdentity(
            DataFolder folder,
            Network network,
            RaftMachine machine,
            Asking group,
            TimeSource time) {
        this.folder = folder;
        this.network = network;
        this.machine = machine;
        this.group = group;
        this.time = time;
    }

    /// Presents the ID that the node's data has. A snapshot that an older version took can have one
    /// although the folder has no copy.
    void restore() {
        network.belongTo(applied().orElseGet(folder::groupId));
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
        network.belongTo(id);
        if (!id.equals(folder.groupId())) {
            folder.saveGroupId(id);
            LOG.log(System.Logger.Level.INFO, "raft: this node belongs to group " + id);
        }
    }

    /// A refusal means that another node was first.
    private void create() throws InterruptedException {
        Command put =
                new Command.Put(
                        KEY, GroupId.random().toString(), new Command.Condition.Absent(), 0);
        Ask proposal = new Ask.Propose(CommandCodec.bytes(put), true);
        while (!(group.ask(proposal, Deadline.after(time, TIMEOUT)) instanceof Reply.Decided)) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Optional<GroupId> applied() {
        return machine.range(KEY).stream()
                .findFirst()
                .flatMap(entry -> GroupId.parse(entry.value()));
    }
}
