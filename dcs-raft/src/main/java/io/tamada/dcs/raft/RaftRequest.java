package io.tamada.dcs.raft;

import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.Texts;
import io.tamada.dcs.raft.wire.Address;
import java.io.DataInputStream;
import java.io.IOException;

/// A request to another node, usually the Raft leader. Messages of the consensus library are
/// separate.
sealed interface RaftRequest {

    /// Whether the request can be resent if its response is lost.
    boolean repeatable();

    /// Commits a command.
    ///
    /// @param command the encoded command, which the leader validates and stamps
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Propose(byte[] command, boolean repeatable) implements RaftRequest {}

    /// Reads the current keys with a prefix.
    record Range(String prefix) implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// Waits for a change after a revision, or for a timeout. A negative revision returns the
    /// current revision immediately.
    record Await(long revision, int millis) implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// Adds this node to the group if necessary, and returns the commit index.
    record Join(Address node) implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// Checks whether a node has a log. Every node responds, not only the leader.
    record Census() implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// Asks a node which member runs it, if that member has or is restoring the cluster's
    /// PostgreSQL data.
    record Host() implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// Lists the voters.
    record Members() implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// Removes an unreachable voter.
    record Remove(Address node) implements RaftRequest {
        @Override
        public boolean repeatable() {
            return true;
        }
    }

    /// A received request.
    ///
    /// @param millis how long the sender waits for the response
    /// @param forward whether a node that is not the leader is to pass it on
    record Received(RaftRequest request, int millis, boolean forward) {}

    int VERSION = 1;

    /// The byte that precedes the type of a request that is to be forwarded. It is sent only to a
    /// node that has offered to forward, because older versions do not understand it.
    int FORWARD = 8;

    static byte[] bytes(RaftRequest request, int millis) {
        return bytes(request, millis, false);
    }

    static byte[] bytes(RaftRequest request, int millis, boolean forward) {
        return CommandCodec.toBytes(out -> {
            out.writeByte(VERSION);
            out.writeInt(millis);
            if (forward) {
                out.writeByte(FORWARD);
            }
            switch (request) {
                case Propose(byte[] command, boolean _) -> {
                    out.writeByte(1);
                    out.write(command);
                }
                case Range(String prefix) -> {
                    out.writeByte(2);
                    Texts.write(out, prefix);
                }
                case Await(long revision, int wait) -> {
                    out.writeByte(3);
                    out.writeLong(revision);
                    out.writeInt(wait);
                }
                case Join(Address node) -> {
                    out.writeByte(4);
                    Texts.write(out, node.toString());
                }
                case Census _ -> out.writeByte(5);
                case Host _ -> {
                    out.writeByte(5);
                    out.writeByte(1);
                }
                case Members _ -> out.writeByte(6);
                case Remove(Address node) -> {
                    out.writeByte(7);
                    Texts.write(out, node.toString());
                }
            }
        });
    }

    static Received read(byte[] bytes) throws IOException {
        return CommandCodec.read("a request", bytes, RaftRequest::received);
    }

    private static Received received(DataInputStream in) throws IOException {
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException("unsupported request version " + version + "; upgrade this node");
        }
        int millis = Math.clamp(in.readInt(), 0, 120_000);
        int first = in.readUnsignedByte();
        int kind = first == FORWARD ? in.readUnsignedByte() : first;
        RaftRequest request =
                switch (kind) {
                    case 1 -> new Propose(in.readAllBytes(), false);
                    case 2 -> new Range(Texts.read(in));
                    case 3 -> new Await(in.readLong(), Math.clamp(in.readInt(), 0, 60_000));
                    case 4 -> new Join(address(Texts.read(in)));
                    case 5 -> in.read() == 1 ? new Host() : new Census();
                    case 6 -> new Members();
                    case 7 -> new Remove(address(Texts.read(in)));
                    default -> throw new IOException("unknown request type " + kind);
                };
        return new Received(request, millis, first == FORWARD);
    }

    static Address address(String text) throws IOException {
        try {
            return Address.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException(e);
        }
    }
}
