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
    private long told;

    private boolean open;

    /// The revision after this client's last write.
    private long written;

    /// The revision in the latest response. The next fields hold the time of its request, and whether and until when the cache is known to be complete.
    private long answered;

    private long answeredAt;
    private boolean certain;
    private long certainAt;

    /// Returns the revision after which the watch must resume; zero for the current one.
    synchronized long known() {
        return Math.max(revision, told);
    }

    /// Records that the watch is open and delivers the events after this revision.
    synchronized void opened(long after) {
        told = after;
        open = true;
    }

    synchronized void closed() {
        open = false;
    }

    /// Clears the cache, because the intermediate events are no longer available.
    synchronized void lost() {
        entries = Map.of();
        revision = 0;
        told = 0;
        open = false;
        certain = false;
    }

    /// Applies all events of one or more revisions.
    synchronized void changed(List<Change> changes) {
        boolean complete = revision >= told;
        Map<String, Entry> next = new HashMap<>(entries);
        long last = told;
        for (Change change : changes) {
            last = Math.max(last, change.revision());
            if (change.revision() > revision) {
                next.remove(change.key());
                if (change.after() != null) {
                    next.put(change.key(), change.after());
                }
            }
        }
        told = last;
        if (complete && last > revision) {
            entries = next;
            revision = last;
            compare();
        }
    }

    /// Records a full read.
    ///
    /// @param known the result of [#known] before the read started
    /// @return false if etcd's revision went backwards, so that the watch must restart
    synchronized boolean read(Collection<Entry> all, long asOf, long known, long askedAt) {
        boolean setBack = asOf < known;
        if (setBack) {
            lost();
            written = 0;
        }
        if (asOf > revision) {
            Map<String, Entry> next = new HashMap<>();
            all.forEach(entry -> next.put(entry.key(), entry));
            entries = next;
            revision = asOf;
        }
        answered(asOf, askedAt);
        return !setBack;
    }

    /// Records a write by this client.
    synchronized void wrote(long asOf, long askedAt) {
        written = Math.max(written, asOf);
        answered(asOf, askedAt);
    }

    /// Records the server revision from a response.
    synchronized void answered(long asOf, long askedAt) {
        answered = asOf;
        answeredAt = askedAt;
        compare();
    }

    private void compare() {
        if (revision == answered) {
            certain = true;
            certainAt = answeredAt;
        }
    }

    /// Returns the cached keys, or null if they are not known to be complete.
    ///
    /// @param within the maximum time since the cache was last known to be complete
    synchronized @Nullable List<Entry> told(long now, Duration within) {
        return open
                        && revision >= Math.max(told, written)
                        && certain
                        && now - certainAt < within.toNanos()
                ? List.copyOf(entries.values())
                : null;
    }
}
