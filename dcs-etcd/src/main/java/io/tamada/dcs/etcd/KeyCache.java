package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyValueStore.Entry;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A cache of the cluster's keys, updated by the watch.
///
/// The keys at one etcd revision plus all later events give the keys at every later revision. The
/// cache is therefore complete if the keys are no older than the events that the watch delivered
/// before they were read.
///
/// Other responses show whether the watch still works, because each includes the server's revision.
/// If that equals the cached revision, nothing was missed until then. This is rare if other clients
/// write to the same etcd, and the keys are then read again.
final class KeyCache {

    /// One key was written or deleted.
    ///
    /// @param after null when it was deleted
    record Change(String key, long revision, @Nullable Entry after) {}

    private Map<String, Entry> entries = Map.of();

    /// The revision of the cached keys; zero if they were never read.
    private long revision;

    /// The watch has delivered all events up to this revision. If it is open, it delivers later
    /// ones.
    private long delivered;

    private boolean open;

    /// The revision after this client's last write.
    private long lastWriteRevision;

    /// The revision in the latest response. The next fields hold the time of its request, and
    /// whether and until when the cache is known to be complete.
    private long answered;

    private long responseRequestedAt;
    private boolean confirmed;
    private long confirmedAt;

    /// Returns the revision after which the watch must resume; zero for the current one.
    synchronized long resumeRevision() {
        return Math.max(revision, delivered);
    }

    /// Records that the watch is open and delivers the events after this revision.
    synchronized void watchOpened(long after) {
        delivered = after;
        open = true;
    }

    synchronized void watchClosed() {
        open = false;
    }

    /// Clears the cache, because the intermediate events are no longer available.
    synchronized void clear() {
        entries = Map.of();
        revision = 0;
        delivered = 0;
        open = false;
        confirmed = false;
    }

    /// Applies all events of one or more revisions.
    synchronized void applyEvents(List<Change> changes) {
        boolean complete = revision >= delivered;
        Map<String, Entry> next = new HashMap<>(entries);
        long last = delivered;
        for (Change change : changes) {
            last = Math.max(last, change.revision());
            if (change.revision() > revision) {
                next.remove(change.key());
                if (change.after() != null) {
                    next.put(change.key(), change.after());
                }
            }
        }
        delivered = last;
        if (complete && last > revision) {
            entries = next;
            revision = last;
            confirmIfCurrent();
        }
    }

    /// Records a full read.
    ///
    /// @param known the result of [#resumeRevision] before the read started
    /// @return false if etcd's revision went backwards, so that the watch must restart
    synchronized boolean recordRead(Collection<Entry> all, long asOf, long known, long askedAt) {
        boolean wentBackwards = asOf < known;
        if (wentBackwards) {
            clear();
            lastWriteRevision = 0;
        }
        if (asOf > revision) {
            Map<String, Entry> next = new HashMap<>();
            all.forEach(entry -> next.put(entry.key(), entry));
            entries = next;
            revision = asOf;
        }
        answered(asOf, askedAt);
        return !wentBackwards;
    }

    /// Records a write by this client.
    synchronized void recordWrite(long asOf, long askedAt) {
        lastWriteRevision = Math.max(lastWriteRevision, asOf);
        answered(asOf, askedAt);
    }

    /// Records the server revision from a response.
    synchronized void answered(long asOf, long askedAt) {
        answered = asOf;
        responseRequestedAt = askedAt;
        confirmIfCurrent();
    }

    private void confirmIfCurrent() {
        if (revision == answered) {
            confirmed = true;
            confirmedAt = responseRequestedAt;
        }
    }

    /// Returns the cached keys, or null if they are not known to be complete.
    ///
    /// @param within the maximum time since the cache was last known to be complete
    synchronized @Nullable List<Entry> delivered(long now, Duration within) {
        return open
                        && revision >= Math.max(delivered, lastWriteRevision)
                        && confirmed
                        && now - confirmedAt < within.toNanos()
                ? List.copyOf(entries.values())
                : null;
    }
}
