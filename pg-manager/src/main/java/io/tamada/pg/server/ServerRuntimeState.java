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

/// What must be remembered from one call to the next. Each field is written whole; readers may see
/// a mix of two moments, which the next look sets right.
public final class ServerRuntimeState {

    public volatile ClusterSettings cluster = ClusterSettings.DEFAULT;

    /// The dynamic configuration was ordered at least once.
    public volatile boolean configured;

    public volatile MemberRole role = MemberRole.UNINITIALIZED;

    /// What the server was last told to follow; null when unknown.
    public volatile @Nullable Upstream upstream;

    public volatile boolean leading;

    /// The `primary_conninfo` that was last written; null for none.
    public volatile @Nullable String primaryConninfo;

    /// What the policy ordered; null when the user's own value counts.
    public volatile @Nullable String synchronousNames;

    public final Checkpointer checkpointer = new Checkpointer();

    public volatile boolean feedbackNeeded;
    public volatile PendingRestart pendingRestart = PendingRestart.NONE;

    public volatile boolean wasPrimary;

    /// Sessions may have outlived their postmaster.
    public volatile boolean mayHaveOrphans;

    public volatile @Nullable String lastFailure;

    /// The alarm after a demotion of the cluster that could not archive its last WAL; null for
    /// none.
    public volatile @Nullable String notArchived;

    /// Why the last rewind has to be repeated; null when it need not.
    public volatile @Nullable String rewindFailure;

    /// What blocked the last shutdown; null for nothing.
    public volatile @Nullable Notice shutdownNotice;

    public volatile @Nullable Long startingSinceNanos;
    public volatile @Nullable Long unresponsiveSinceNanos;

    /// The data directory is being filled: what is in it means nothing yet. Written by
    /// [#fill(boolean)].
    public volatile boolean filling;

    /// A new cluster is being made: no callbacks, no role changes.
    public volatile boolean bootstrapping;

    /// What this manager last created in the data directory, which a failed bootstrap may move
    /// aside; null for nothing.
    public volatile @Nullable Intent created;

    /// Configuration is due that the server could not take: it gets it when it is next seen ready.
    public volatile boolean rewriteWhenReady;

    /// The server is to read its files again: they were written since it last did, or somebody asks
    /// for it. Of a server that an earlier agent has started it isn't known.
    public volatile boolean filesToRead = true;

    /// The role that callbacks were last told; null before the first.
    public volatile @Nullable MemberRole toldRole;

    /// What they are to be told when a start that outlasted its task is over; null for nothing.
    final AtomicReference<Callbacks.@Nullable Event> toTellWhenReady = new AtomicReference<>();

    /// Counts fences: a start that was begun before one must not go on.
    public final AtomicLong fences = new AtomicLong();

    /// The server process that was last seen running; null when its end is known.
    private volatile @Nullable OsProcess up;

    /// The one that was told to stop: a look that had found it before may still call it up.
    private volatile @Nullable OsProcess leaving;

    /// Begins or ends the filling of the data directory.
    public synchronized void fill(boolean begins) {
        filling = begins;
    }

    /// A problem that is over, and is reported for a while.
    public record Notice(String text, Deadline until) {}

    /// Work on a file.
    public interface FileWork<T> {
        T run() throws IOException;
    }

    /// Does short work in the data directory, and lets nobody begin to fill it meanwhile.
    ///
    /// @return null when it is being filled
    public synchronized <T> @Nullable T unlessFilling(FileWork<T> work) throws IOException {
        return filling ? null : work.run();
    }

    /// Any look or task that finds it up says so here.
    public void seenUp(OsProcess server) {
        up = server;
        mayHaveOrphans = true;
    }

    /// It will be told to stop: its end is no crash.
    public void stops(OsProcess server) {
        leaving = server;
    }

    /// True when the server that was last seen running was told to stop.
    public boolean isLeaving() {
        OsProcess last = up;
        return last != null && last.equals(leaving);
    }

    /// True while the server that was last seen running goes on.
    public boolean lastSeenLives() {
        OsProcess last = up;
        return last != null && last.isAlive();
    }

    /// Whatever ran before is over, and is no crash any more.
    public void forgetUp() {
        up = null;
    }

    /// True when the server that was last seen running has ended without having been told to.
    public boolean hasCrashed() {
        OsProcess last = up;
        return last != null && !last.equals(leaving) && !last.isAlive();
    }
}
