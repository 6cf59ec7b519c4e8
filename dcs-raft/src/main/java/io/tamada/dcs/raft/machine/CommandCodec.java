package io.tamada.dcs.raft.machine;

import io.tamada.dcs.raft.machine.Command.Condition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Encodes and decodes commands and outcomes. A log entry consists of a version byte, the stamp and
/// the command.
public final class CommandCodec {

    private static final int VERSION = 1;
    private static final int HEADER = 1 + Long.BYTES;

    private CommandCodec() {}

    /// A decoded log entry.
    public record Stamped(long stamp, Command command) {}

    /// Puts version and stamp in front of an encoded command.
    public static ByteBuffer stamped(long stamp, byte[] command) {
        return ByteBuffer.allocate(HEADER + command.length)
                .put((byte) VERSION)
                .putLong(stamp)
                .put(command)
                .flip();
    }

    /// Reads a log entry.
    ///
    /// @throws IOException if the entry has another version, which means that another member runs a
    ///   newer release
    public static Stamped stamped(ByteBuffer entry) throws IOException {
        byte[] bytes = new byte[entry.remaining()];
        entry.duplicate().get(bytes);
        return read("a log entry", bytes, CommandCodec::entry);
    }

    private static Stamped entry(DataInput in) throws IOException {
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException(
                    "unsupported log entry version " + version + "; upgrade this node");
        }
        return new Stamped(in.readLong(), command(in));
    }

    public static byte[] bytes(Command command) {
        return toBytes(out -> write(out, command));
    }

    private static void write(DataOutput out, Command command) throws IOException {
        switch (command) {
            case Command.Put(String key, String value, Condition when, long session) -> {
                out.writeByte(1);
                Texts.write(out, key);
                Texts.write(out, value);
                write(out, when);
                out.writeLong(session);
            }
            case Command.Remove(String key, Condition when) -> {
                out.writeByte(2);
                Texts.write(out, key);
                write(out, when);
            }
            case Command.RemoveOwned(String key, long session) -> {
                out.writeByte(3);
                Texts.write(out, key);
                out.writeLong(session);
            }
            case Command.RemoveAll(String prefix) -> {
                out.writeByte(4);
                Texts.write(out, prefix);
            }
            case Command.OpenSession(long ttl) -> {
                out.writeByte(5);
                out.writeLong(ttl);
            }
            case Command.RenewSession(long session, long ttl, String ownedKey) -> {
                out.writeByte(6);
                out.writeLong(session);
                out.writeLong(ttl);
                Texts.write(out, ownedKey);
            }
            case Command.Tick _ -> out.writeByte(7);
        }
    }

    public static Command command(DataInput in) throws IOException {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 1 -> new Command.Put(Texts.read(in), Texts.read(in), condition(in), in.readLong());
            case 2 -> new Command.Remove(Texts.read(in), condition(in));
            case 3 -> new Command.RemoveOwned(Texts.read(in), in.readLong());
            case 4 -> new Command.RemoveAll(Texts.read(in));
            case 5 -> new Command.OpenSession(in.readLong());
            case 6 -> new Command.RenewSession(in.readLong(), in.readLong(), Texts.read(in));
            case 7 -> new Command.Tick();
            default ->
                    throw new IOException("unknown command type " + kind + "; upgrade this node");
        };
    }

    private static void write(DataOutput out, Condition when) throws IOException {
        switch (when) {
            case Condition.Absent _ -> out.writeByte(1);
            case Condition.At(long revision) -> {
                out.writeByte(2);
                out.writeLong(revision);
            }
            case Condition.Whatever _ -> out.writeByte(3);
        }
    }

    private static Condition condition(DataInput in) throws IOException {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 1 -> new Condition.Absent();
            case 2 -> new Condition.At(in.readLong());
            case 3 -> new Condition.Whatever();
            default -> throw new IOException("unknown condition type " + kind);
        };
    }

    public static void write(DataOutput out, CommandOutcome outcome) throws IOException {
        switch (outcome) {
            case CommandOutcome.Applied(long revision) -> {
                out.writeByte(1);
                out.writeLong(revision);
            }
            case CommandOutcome.Refused(String reason) -> {
                out.writeByte(2);
                Texts.write(out, reason);
            }
            case CommandOutcome.SessionGranted(long session, long ttl) -> {
                out.writeByte(3);
                out.writeLong(session);
                out.writeLong(ttl);
            }
            case CommandOutcome.SessionLost _ -> out.writeByte(4);
            case CommandOutcome.NotOwner(long session, long ttl) -> {
                out.writeByte(5);
                out.writeLong(session);
                out.writeLong(ttl);
            }
        }
    }

    public static CommandOutcome outcome(DataInput in) throws IOException {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 1 -> new CommandOutcome.Applied(in.readLong());
            case 2 -> new CommandOutcome.Refused(Texts.read(in));
            case 3 -> new CommandOutcome.SessionGranted(in.readLong(), in.readLong());
            case 4 -> new CommandOutcome.SessionLost();
            case 5 -> new CommandOutcome.NotOwner(in.readLong(), in.readLong());
            default -> throw new IOException("unknown outcome type " + kind);
        };
    }

    /// Reads a value from a stream.
    public interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    /// Reads a value from bytes.
    ///
    /// @param what names the value in the error message for truncated input
    public static <T> T read(String what, byte[] bytes, Reader<T> reader) throws IOException {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (EOFException e) {
            throw new IOException(what + " is truncated after " + bytes.length + " bytes", e);
        }
    }

    /// Writes a value to a stream.
    public interface Body {
        void write(DataOutput out) throws IOException;
    }

    /// Returns the bytes that the given writer produces.
    public static byte[] toBytes(Body body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            body.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // an in-memory stream cannot fail
        }
        return bytes.toByteArray();
    }
}
