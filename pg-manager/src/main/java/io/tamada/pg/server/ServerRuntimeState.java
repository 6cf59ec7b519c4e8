package io.tamada.pg.server;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// State shared between calls. Each field is written atomically. A reader may see an inconsistent
/// combination, which the next probe corrects.
public final class ServerRuntimeState {

    public volatile ClusterSettings cluster = ClusterSettings.DEFAULT;

    /// Whether the dynamic configuration has been ordered at least once.
    public volatile boolean configured;

    public volatile MemberRole role = MemberRole.UNINITIALIZED;

    /// The upstream that was last configured; null if unknown.
    public volatile @Nullable Upstream upstream;

    public volatile boolean leading;

    /// The `primary_conninfo` that was last written; null for none.
    public volatile @Nullable String primaryConninfo;

    /// The value ordered by the policy; null if the user's value applies.
    public volatile @Nullable String synchronousNames;

    public final Checkpointer checkpointer = new Checkpointer();

    public volatile boolean feedbackNeeded;
    public volatile PendingRestart pendingRestart = PendingRestart.NONE;

    public volatile boolean wasPrimary;

    public volatile @Nullable String lastFailure;

    /// The alarm after a demotion of the cluster that could not archive its last WAL; null for
    /// none.
    public volatile @Nullable String notArchived;

    /// Why the last rewind must be retried; null if it need not be.
    public volatile @Nullable String rewindFailure;

    /// What blocked the last shutdown; null for nothing.
    public volatile @Nullable Notice shutdownNotice;

    public volatile @Nullable Long startingSinceNanos;
    public volatile @Nullable Long unresponsiveSinceNanos;

    /// The data directory is being populated, so its content is not valid yet. Written by
    /// [#fill(boolean)].
    public volatile boolean filling;

    /// A bootstrap is in progress: no callbacks and no role changes.
    public volatile boolean bootstrapping;

    /// What this manager last created in the data directory, which a failed bootstrap may move
    /// aside; null for nothing.
    public volatile @Nullable Intent created;

    /// A configuration change is pending. It is applied when the server is next seen ready.
    public volatile boolean rewriteWhenReady;

    /// A reload is needed, because the files changed or one was requested. Initially true, since
    /// this is unknown for a server started by an earlier agent.
    public volatile boolean filesToRead = true;

    /// The role last passed to a callback; null before the first.
    public volatile @Nullable MemberRole callbackRole;

    /// The callback to run when a start that outlasted its task completes; null for none.
    final AtomicReference<Callbacks.@Nullable Event> pendingCallback = new AtomicReference<>();

    /// Counts fencing operations. A start that began before one must not continue.
    public final AtomicLong fences = new AtomicLong();

    /// The postmaster last seen running; null once its exit has been handled.
    private volatile @Nullable OsProcess up;

    /// The postmaster that was asked to stop. A concurrent probe may still report it as running.
    private volatile @Nullable OsProcess leaving;

    /// Marks the start or end of populating the data directory.
    public synchronized void fill(boolean begins) {
        filling = begins;
    }

    /// A resolved problem that is still reported for some time.
    public record Notice(String text, Deadline until) {}

    /// A file operation.
    public interface FileWork<T> {
        T run() throws IOException;
    }

    /// Runs a short operation in the data directory, and blocks populating it in the meantime.
    ///
    /// @return null if the directory is being populated
    public synchronized <T> @Nullable T unlessFilling(FileWork<T> work) throws IOException {
        return filling ? null : work.run();
    }

    /// Called by every probe or task that finds the server running.
    public void seenUp(OsProcess server) {
        up = server;
    }

    /// Records a planned stop, so that the exit is not treated as a crash.
    public void stops(OsProcess server) {
        leaving = server;
    }

    /// Whether the server last seen running was asked to stop.
    public boolean isLeaving() {
        OsProcess last = up;
        return last != null && last.equals(leaving);
    }

    /// Forgets the previous server process, so that its exit is no longer reported as a crash.
    public void forgetUp() {
        up = null;
    }

    /// Whether the server last seen running exited without being asked to.
    public boolean hasCrashed() {
        OsProcess last = up;
        return last != null && !last.equals(leaving) && !last.isAlive();
    }
}
