package io.tamada.simulator.world;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.WalShortage;
import org.jspecify.annotations.Nullable;

/// The WAL that a server with [Weight] keeps: from its redo point or its oldest slot, on a disk
/// that can fill.
record WalDisk(Weight weight, PostgresServer server) {
    /// Returns null without data or weight.
    static @Nullable WalDisk of(World world, PostgresServer server) {
        Weight weight = world.weight();
        return weight == null || !server.hasData() ? null : new WalDisk(weight, server);
    }

    /// A restartpoint follows its checkpoint late, because it is spread too.
    long redo() {
        DataDirectory data = server.data();
        long reached =
                data.standbySignal
                        ? server.replay().position() - weight.checkpointBytes() / 2
                        : data.position;
        return Math.max(data.redo, redoAt(data.branch, reached));
    }

    private long redoAt(Branch branch, long position) {
        return Math.max(weight.redoAt(position), branch.lastCheckpoint(position));
    }

    /// Removes WAL if a checkpoint has ended since the last call.
    void recycle() {
        DataDirectory data = server.data();
        long redo = redo();
        if (redo > data.redo) {
            server.followers().forEach(server.slots()::confirm);
            data.redo = redo;
            data.oldest = Math.max(data.oldest, server.slots().oldestWal(redo));
        }
    }

    long crashRecoveryNanos() {
        return (server.data().position - redo()) * weight.replayNanosPerByte();
    }

    /// Whether this server has the WAL from the last checkpoint that it shares with the other data,
    /// where that begins to replay after a rewind.
    boolean canRewind(DataDirectory other) {
        DataDirectory own = server.data();
        for (Branch branch : other.branch.lineage()) {
            long shared =
                    Math.min(
                            own.branch.reachInto(branch, own.position),
                            other.branch.reachInto(branch, other.position));
            if (shared >= 0) {
                return own.oldest <= redoAt(branch, shared);
            }
        }
        return true;
    }

    long freeBytes() {
        return weight.diskBytes() - (server.data().position - server.data().oldest);
    }

    /// `max_wal_size` is about two checkpoint distances.
    @Nullable WalShortage shortage() {
        return freeBytes() < 4 * weight.checkpointBytes()
                ? new WalShortage(Math.max(0, freeBytes()), Lsn.of(redo()))
                : null;
    }
}
