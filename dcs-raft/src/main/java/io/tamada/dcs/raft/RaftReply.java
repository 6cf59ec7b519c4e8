package io.tamada.dcs.raft;

import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.CommandOutcome;
import io.tamada.dcs.raft.machine.KvEntry;
import io.tamada.dcs.raft.machine.Texts;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.StoreServers;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to a [RaftRequest].
sealed interface RaftReply {

    record Decided(CommandOutcome outcome) implements RaftReply {}

    record Entries(List<KvEntry> entries) implements RaftReply {
        public Entries {
            entries = List.copyOf(entries);
        }
    }

    /// The changed keys.
    ///
    /// @param keys the keys changed up to the revision; empty if there were none, or too many to
    ///   list
    record Changes(long revision, List<String> keys) implements RaftReply {
        public Changes {
            keys = List.copyOf(keys);
        }
    }

    /// The node is a member.
    ///
    /// @param index the commit index
    record Joined(long index) implements RaftReply {}

    /// The state of a node.
    ///
    /// @param hasLog whether the node has participated in the group
    /// @param founds whether it has decided to form a new group
    /// @param unreachable the nodes that do not respond to it
    record Census(boolean hasLog, boolean founds, List<Address> unreachable) implements RaftReply {
        Census(boolean hasLog) {
            this(hasLog, false, List.of());
        }
    }

    /// Names the member that runs a node.
    ///
    /// @param memberKey the absolute path of the member's key if it has or is restoring the
    ///   cluster's PostgreSQL data; otherwise empty
    record Host(String memberKey) implements RaftReply {}

    /// The voters according to the responding leader.
    record Members(List<StoreServers.Server> servers) implements RaftReply {
        public Members {
            servers = List.copyOf(servers);
        }
    }

    /// The request was not executed, and must be sent to another node.
    ///
    /// @param leader the leader known to the responding node
    /// @param forwards whether that node offers to forward requests to the leader
    record NotLeader(@Nullable Address leader, boolean forwards) implements RaftReply {
        NotLeader(@Nullable Address leader) {
            this(leader, false);
        }
    }

    /// The outcome is unknown.
    record Failed(String problem) implements RaftReply {}

    static byte[] bytes(RaftReply reply) {
        return CommandCodec.toBytes(out -> {
            out.writeByte(RaftRequest.VERSION);
            switch (reply) {
                case Decided(CommandOutcome outcome) -> {
                    out.writeByte(1);
                    CommandCodec.write(out, outcome);
                }
                case Entries(List<KvEntry> entries) -> {
                    out.writeByte(2);
                    out.writeInt(entries.size());
                    for (KvEntry entry : entries) {
                        Texts.write(out, entry.key());
                        Texts.write(out, entry.value());
                        out.writeLong(entry.revision());
                        out.writeLong(entry.session());
                    }
                }
                case Changes(long revision, List<String> keys) -> {
                    out.writeByte(3);
                    out.writeLong(revision);
                    out.writeInt(keys.size());
                    for (String key : keys) {
                        Texts.write(out, key);
                    }
                }
                case Joined(long index) -> {
                    out.writeByte(4);
                    out.writeLong(index);
                }
                case Census(boolean hasLog, boolean founds, List<Address> unreachable) -> {
                    out.writeByte(5);
                    out.writeBoolean(hasLog);
                    out.writeBoolean(founds);
                    for (Address node : unreachable) {
                        Texts.write(out, node.toString());
                    }
                }
                case Members(List<StoreServers.Server> servers) -> {
                    out.writeByte(8);
                    out.writeInt(servers.size());
                    for (StoreServers.Server server : servers) {
                        Texts.write(out, server.address());
                        out.writeBoolean(server.leads());
                        out.writeBoolean(server.heard());
                    }
                }
                case Host(String memberKey) -> {
                    out.writeByte(9);
                    Texts.write(out, memberKey);
                }
                case NotLeader(Address leader, boolean forwards) -> {
                    out.writeByte(6);
                    Texts.write(out, leader == null ? "" : leader.toString());
                    if (forwards) {
                        out.writeByte(1);
                    }
                }
                case Failed(String problem) -> {
                    out.writeByte(7);
                    Texts.write(out, problem);
                }
            }
        });
    }

    static RaftReply read(byte[] bytes) throws IOException {
        return CommandCodec.read("a reply", bytes, RaftReply::reply);
    }

    private static RaftReply reply(DataInputStream in) throws IOException {
        int version = in.readUnsignedByte();
        if (version != RaftRequest.VERSION) {
            throw new IOException(
                    "unsupported response version " + version + "; upgrade this node");
        }
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 1 -> new Decided(CommandCodec.outcome(in));
            case 2 -> entries(in);
            case 3 -> changes(in);
            case 4 -> new Joined(in.readLong());
            case 5 -> census(in);
            case 6 -> notLeader(Texts.read(in), in.read() == 1);
            case 7 -> new Failed(Texts.read(in));
            case 8 -> members(in);
            case 9 -> new Host(Texts.read(in));
            default -> throw new IOException("unknown response type " + kind);
        };
    }

    private static RaftReply entries(DataInputStream in) throws IOException {
        List<KvEntry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(new KvEntry(Texts.read(in), Texts.read(in), in.readLong(), in.readLong()));
        }
        return new Entries(entries);
    }

    private static RaftReply changes(DataInputStream in) throws IOException {
        long revision = in.readLong();
        List<String> keys = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            keys.add(Texts.read(in));
        }
        return new Changes(revision, keys);
    }

    private static RaftReply members(DataInputStream in) throws IOException {
        List<StoreServers.Server> servers = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            servers.add(
                    new StoreServers.Server(Texts.read(in), in.readBoolean(), in.readBoolean()));
        }
        return new Members(servers);
    }

    private static RaftReply census(DataInputStream in) throws IOException {
        boolean hasLog = in.readBoolean();
        boolean founds = in.read() == 1;
        List<Address> unreachable = new ArrayList<>();
        while (in.available() > 0) {
            unreachable.add(RaftRequest.address(Texts.read(in)));
        }
        return new Census(hasLog, founds, List.copyOf(unreachable));
    }

    private static RaftReply notLeader(String leader, boolean forwards) throws IOException {
        return new NotLeader(leader.isEmpty() ? null : RaftRequest.address(leader), forwards);
    }
}
