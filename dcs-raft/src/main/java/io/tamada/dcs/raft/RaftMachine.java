package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.CommandOutcome;
import io.tamada.dcs.raft.machine.KvEntry;
import io.tamada.dcs.raft.machine.KvMachine;
import io.tamada.dcs.raft.machine.LogClock;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Peers;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies the committed log to the [KvMachine], on the consensus library's state machine thread.
final class RaftMachine extends StateMachineAdapter {

    private static final System.Logger LOG = System.getLogger(RaftMachine.class.getName());

    private final Address self;
    private final LogClock clock;
    private final ChangeLog changes = new ChangeLog();
    private final ReentrantLock lock = new ReentrantLock();
    private final Listener listener;
    private KvMachine machine = new KvMachine();
    private volatile long appliedIndex;
    private volatile @Nullable Address leader;

    /// Receives node events on the library's threads. Must not block.
    interface Listener {
        /// The node gained or lost leadership, or follows a different leader.
        void leaderChanged();

        /// Entries were applied.
        void applied(int entries);

        /// A snapshot was loaded.
        default void snapshotLoaded() {}

        /// A session was opened or renewed.
        void sessionGranted(long ttlNanos);

        /// The node has failed permanently.
        void broken(String problem);
    }

    /// A proposed command that is waiting to be applied.
    static final class Proposal implements Closure {
        final CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();

        @Override
        public void run(Status status) {
            if (!status.isOk()) {
                outcome.completeExceptionally(new IOException(status.getErrorMsg()));
            }
        }
    }

    RaftMachine(Address self, TimeSource time, Listener listener) {
        this.self = self;
        this.clock = new LogClock(time);
        this.listener = listener;
    }

    @Override
    public void onApply(Iterator entries) {
        int count = 0;
        while (entries.hasNext()) {
            KvMachine.Step step;
            long revision;
            lock.lock();
            try {
                CommandCodec.Stamped entry = CommandCodec.stamped(entries.getData());
                step = machine.apply(entry.stamp(), entry.command());
                clock.applied(entries.getIndex(), entries.getTerm(), machine.time());
                revision = machine.revision();
            } catch (IOException e) {
                entries.setErrorAndRollback(
                        1, new Status(RaftError.ESTATEMACHINE, "%s", Errors.text(e)));
                return;
            } finally {
                lock.unlock();
            }
            appliedIndex = entries.getIndex();
            if (step.outcome() instanceof CommandOutcome.SessionGranted(long _, long ttlNanos)) {
                listener.sessionGranted(ttlNanos);
            }
            if (entries.done() instanceof Proposal proposal) {
                proposal.outcome.complete(step.outcome());
            }
            changes.changed(revision, step.changed());
            count++;
            entries.next();
        }
        listener.applied(count);
    }

    List<KvEntry> range(String prefix) {
        lock.lock();
        try {
            return machine.range(prefix);
        } finally {
            lock.unlock();
        }
    }

    long nextExpiry() {
        lock.lock();
        try {
            return machine.nextExpiry();
        } finally {
            lock.unlock();
        }
    }

    LogClock clock() {
        return clock;
    }

    ChangeLog changes() {
        return changes;
    }

    /// Returns the index of the last applied command, or of the loaded snapshot.
    long appliedIndex() {
        return appliedIndex;
    }

    /// Returns the leader that the library last reported. Querying the library would wait for its
    /// lock, and possibly for the disk.
    @Nullable Address leader() {
        return leader;
    }

    private void setLeader(@Nullable Address who) {
        leader = who;
        listener.leaderChanged();
    }

    @Override
    public void onLeaderStart(long term) {
        clock.lead(term);
        changes.serve(true);
        setLeader(self);
    }

    @Override
    public void onLeaderStop(@Nullable Status status) {
        clock.follow();
        changes.serve(false);
        setLeader(null);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        setLeader(Peers.address(context.getLeaderId()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        setLeader(null);
    }

    @Override
    public void onConfigurationCommitted(Configuration members) {
        LOG.log(
                System.Logger.Level.INFO,
                "raft members: "
                        + members.listPeers().stream()
                                .map(Peers::address)
                                .map(Address::toString)
                                .collect(Collectors.joining(",")));
    }

    @Override
    public void onShutdown() {
        changes.serve(false);
    }

    @Override
    public void onError(RaftException error) {
        listener.broken(String.valueOf(error.getStatus()));
    }

    /// Saves a snapshot. The state is serialized without a lock, because only this thread changes
    /// it. The file is written on another thread, so that commands do not wait for the disk.
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        byte[] state = CommandCodec.toBytes(machine::save);
        PlatformThreads.start("raft-snapshot", () -> done.run(saved(writer, state)));
    }

    private static Status saved(SnapshotWriter writer, byte[] state) {
        try {
            SnapshotFile.write(Path.of(writer.getPath()), state);
            return writer.addFile(SnapshotFile.NAME)
                    ? Status.OK()
                    : new Status(RaftError.EIO, "cannot add the snapshot file");
        } catch (IOException e) {
            return new Status(RaftError.EIO, "cannot write a snapshot: %s", Errors.text(e));
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        lock.lock();
        try {
            machine = SnapshotFile.read(Path.of(reader.getPath()));
            SnapshotMeta last = reader.load();
            appliedIndex = last.getLastIncludedIndex();
            clock.applied(appliedIndex, last.getLastIncludedTerm(), machine.time());
            changes.changed(machine.revision(), List.of());
            listener.snapshotLoaded();
            return true;
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "cannot load the snapshot in " + reader.getPath() + ": " + Errors.text(e));
            return false;
        } finally {
            lock.unlock();
        }
    }
}
