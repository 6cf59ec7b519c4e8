package io.tamada.dcs.raft.machine;

import io.tamada.dcs.raft.machine.Command.Condition;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replicated state machine: keys, sessions and the log's time. The same commands in the same
/// order produce an identical state.
///
/// It reads no clock. Each command carries a stamp from the leader ([LogClock]), the machine's time
/// is the largest stamp so far, and a session expires when that time reaches its end. Whether a
/// session was alive for a command is therefore the same on all nodes and in all replays.
///
/// Not thread-safe.
public final class KvMachine {

    private static final int FORMAT = 1;

    private final TreeMap<String, KvEntry> keys = new TreeMap<>();
    private final TreeMap<Long, Long> sessionEnds = new TreeMap<>();
    private long time;
    private long revision;
    private long lastSession;

    /// The result of a command.
    ///
    /// @param changed the keys that were written or deleted, including those of expired sessions
    public record Step(CommandOutcome outcome, List<String> changed) {
        public Step {
            changed = List.copyOf(changed);
        }
    }

    /// The largest stamp applied so far, in nanoseconds.
    public long time() {
        return time;
    }

    /// Returns the revision, which increases with every change of a key.
    public long revision() {
        return revision;
    }

    /// Returns the machine time of the next session expiry; [Long#MAX_VALUE] if there is no
    /// session.
    public long nextExpiry() {
        return sessionEnds.values().stream()
                .mapToLong(Long::longValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// All keys with a prefix, in order.
    public List<KvEntry> range(String prefix) {
        List<KvEntry> found = new ArrayList<>();
        for (KvEntry entry : keys.tailMap(prefix).values()) {
            if (!entry.key().startsWith(prefix)) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    /// Applies a command that the leader stamped with `stamp`. First advances the time and removes
    /// expired sessions.
    public Step apply(long stamp, Command command) {
        List<String> changed = new ArrayList<>();
        time = Math.max(time, stamp);
        expire(changed);
        CommandOutcome outcome =
                switch (command) {
                    case Command.Put put -> put(put, changed);
                    case Command.Remove remove -> remove(remove, changed);
                    case Command.RemoveOwned owned -> removeOwned(owned, changed);
                    case Command.RemoveAll all -> removeAll(all.prefix(), changed);
                    case Command.OpenSession open -> open(open);
                    case Command.RenewSession renew -> renew(renew);
                    case Command.Tick _ -> new CommandOutcome.Applied(revision);
                };
        return new Step(outcome, changed);
    }

    private void expire(List<String> changed) {
        if (sessionEnds.values().stream().noneMatch(end -> end <= time)) {
            return;
        }
        sessionEnds.values().removeIf(end -> end <= time);
        for (KvEntry entry : List.copyOf(keys.values())) {
            if (entry.session() != 0 && !sessionEnds.containsKey(entry.session())) {
                delete(entry.key(), changed);
            }
        }
    }

    private CommandOutcome put(Command.Put put, List<String> changed) {
        if (put.session() != 0 && !sessionEnds.containsKey(put.session())) {
            return new CommandOutcome.SessionLost();
        }
        String failure = conditionFailure(put.when(), keys.get(put.key()));
        if (failure != null) {
            return new CommandOutcome.Refused(failure);
        }
        revision++;
        keys.put(put.key(), new KvEntry(put.key(), put.value(), revision, put.session()));
        changed.add(put.key());
        return new CommandOutcome.Applied(revision);
    }

    private CommandOutcome remove(Command.Remove remove, List<String> changed) {
        KvEntry present = keys.get(remove.key());
        if (present != null) {
            String failure = conditionFailure(remove.when(), present);
            if (failure != null) {
                return new CommandOutcome.Refused(failure);
            }
            delete(remove.key(), changed);
        }
        return new CommandOutcome.Applied(revision);
    }

    private CommandOutcome removeOwned(Command.RemoveOwned remove, List<String> changed) {
        KvEntry present = keys.get(remove.key());
        if (present == null || present.session() != remove.session()) {
            return new CommandOutcome.Refused(
                    present == null
                            ? "the key no longer exists"
                            : "the key belongs to another session");
        }
        delete(remove.key(), changed);
        return new CommandOutcome.Applied(revision);
    }

    private CommandOutcome removeAll(String prefix, List<String> changed) {
        range(prefix).forEach(entry -> delete(entry.key(), changed));
        return new CommandOutcome.Applied(revision);
    }

    private CommandOutcome open(Command.OpenSession open) {
        lastSession++;
        sessionEnds.put(lastSession, time + open.ttlNanos());
        return new CommandOutcome.SessionGranted(lastSession, open.ttlNanos());
    }

    private CommandOutcome renew(Command.RenewSession renew) {
        Long end = sessionEnds.get(renew.session());
        if (end == null) {
            return new CommandOutcome.SessionLost();
        }
        // Never shorten a session: if the response is lost, the holder still relies on the previous
        // expiry.
        sessionEnds.put(renew.session(), Math.max(end, time + renew.ttlNanos()));
        if (!renew.ownedKey().isEmpty()) {
            KvEntry owned = keys.get(renew.ownedKey());
            if (owned == null || owned.session() != renew.session()) {
                return new CommandOutcome.NotOwner(renew.session(), renew.ttlNanos());
            }
        }
        return new CommandOutcome.SessionGranted(renew.session(), renew.ttlNanos());
    }

    private static @Nullable String conditionFailure(Condition when, @Nullable KvEntry present) {
        return switch (when) {
            case Condition.Absent _ -> present == null ? null : "the key exists";
            case Condition.At(long revision) ->
                    present == null
                            ? "the key no longer exists"
                            : present.revision() == revision
                                    ? null
                                    : "the key is at revision " + present.revision();
            case Condition.Whatever _ -> null;
        };
    }

    private void delete(String key, List<String> changed) {
        keys.remove(key);
        revision++;
        changed.add(key);
    }

    /// Writes the whole state.
    public void save(DataOutput out) throws IOException {
        out.writeByte(FORMAT);
        out.writeLong(time);
        out.writeLong(revision);
        out.writeLong(lastSession);
        out.writeInt(sessionEnds.size());
        for (var session : sessionEnds.entrySet()) {
            out.writeLong(session.getKey());
            out.writeLong(session.getValue());
        }
        out.writeInt(keys.size());
        for (KvEntry entry : keys.values()) {
            Texts.write(out, entry.key());
            Texts.write(out, entry.value());
            out.writeLong(entry.revision());
            out.writeLong(entry.session());
        }
    }

    /// Reads what [#save] wrote.
    ///
    /// @throws IOException if the input has another format
    public static KvMachine load(DataInput in) throws IOException {
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException("unsupported snapshot format " + format + "; upgrade this node");
        }
        KvMachine machine = new KvMachine();
        machine.time = in.readLong();
        machine.revision = in.readLong();
        machine.lastSession = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            machine.sessionEnds.put(in.readLong(), in.readLong());
        }
        for (int left = in.readInt(); left > 0; left--) {
            KvEntry entry =
                    new KvEntry(Texts.read(in), Texts.read(in), in.readLong(), in.readLong());
            machine.keys.put(entry.key(), entry);
        }
        return machine;
    }
}
