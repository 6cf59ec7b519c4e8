package io.tamada.pg.data;

import io.tamada.ha.model.SystemId;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The progress of a bootstrap or a clone.
public final class DataCreation {

    /// @param filling the data directory is being populated, so its content is not valid yet
    /// @param bootstrapping a bootstrap is in progress: no callbacks and no role changes
    /// @param created what this manager last created in the data directory; null for nothing
    private record State(boolean filling, boolean bootstrapping, @Nullable Intent created) {}

    private volatile State state = new State(false, false, null);

    /// Held while the data directory must not be populated.
    private final Object directory = new Object();

    private volatile @Nullable SystemId cluster;

    private final AtomicBoolean seenEmpty = new AtomicBoolean();

    private final AtomicLong flushedFiles = new AtomicLong();

    void fileFlushed() {
        flushedFiles.incrementAndGet();
    }

    /// Returns a count that grows while the agent flushes new data.
    public long flushedFiles() {
        return flushedFiles.get();
    }

    /// Records that a probe has found no data.
    void seenEmpty() {
        seenEmpty.set(true);
    }

    /// Returns whether a probe has found no data since the last call or since data was last
    /// created, and resets that flag.
    boolean getAndClearSeenEmpty() {
        return seenEmpty.getAndSet(false);
    }

    /// Returns the system identifier that a clone must have; null if it is unknown.
    public @Nullable SystemId cluster() {
        return cluster;
    }

    public void expect(@Nullable SystemId id) {
        cluster = id;
    }

    public boolean isFilling() {
        return state.filling();
    }

    public boolean isBootstrapping() {
        return state.bootstrapping();
    }

    /// Returns the intent of the data that this manager last created, which may be moved aside
    /// after a failed bootstrap; null for none.
    @Nullable Intent created() {
        return state.created();
    }

    /// @param resumed the intent of the interrupted bootstrap that is resumed; null for none
    synchronized void beginBootstrap(@Nullable Intent resumed) {
        state = new State(state.filling(), true, resumed);
    }

    synchronized void endBootstrap() {
        state = new State(state.filling(), false, state.created());
    }

    void beginFilling() {
        synchronized (directory) {
            filling(true);
        }
    }

    void endFilling() {
        seenEmpty.set(false);
        filling(false);
    }

    private synchronized void filling(boolean filling) {
        state = new State(filling, state.bootstrapping(), state.created());
    }

    synchronized void recordCreated(Intent data) {
        state = new State(state.filling(), state.bootstrapping(), data);
    }

    synchronized void forgetCreated() {
        state = new State(state.filling(), state.bootstrapping(), null);
    }

    /// Runs a short operation in the data directory, and blocks populating it in the meantime.
    ///
    /// @return null if the directory is being populated
    public <T> @Nullable T unlessFilling(FileWork<T> work) throws IOException {
        synchronized (directory) {
            return isFilling() ? null : work.run();
        }
    }

    /// A file operation.
    public interface FileWork<T> {
        T run() throws IOException;
    }
}
