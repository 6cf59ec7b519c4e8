package io.tamada.dcs.raft.machine;

import io.tamada.ha.time.TimeSource;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The log's clock: how a leader stamps commands, and how the next leader continues.
///
/// Every node records the machine time after the last entry that it applied, and the reading of its
/// monotonic clock when it received that entry. This pair is the *anchor*. A new leader stamps
/// commands with `anchor time + (own clock − anchor reading)`, and keeps that clock for as long as
/// it leads.
///
/// **No lease expires early.** Consider a session granted or renewed for the duration `T` by an
/// entry with the effective stamp `s`, stamped at real time `t`. It expires when an entry with a
/// stamp of at least `s + T` is applied. Claim: a later entry stamped at real time `u ≥ t` has a
/// stamp of at most `s + (u − t)`. For one leader this holds because its clock advances with real
/// time. The next leader has applied everything that earlier leaders committed, including entries
/// that it did not yet know were committed. Its anchor is therefore the largest stamp, `m ≥ s`.
/// That stamp was made at some time `v ≥ t`, so by the same claim `m ≤ s + (v − t)`, and the node
/// received it at some time `w ≥ v`. At `u` it stamps `m + (u − w) ≤ s + (v − t) + (u − v) = s + (u
/// − t)`. The session therefore never expires before `t + T`, and the holder measures from before
/// it sent the request, which is no later than `t`. An anchor read from disk after a restart is
/// later still: the time during which all nodes were down is not counted.
///
/// This requires a node to re-anchor at *every* entry, even if an older anchor gives a larger time.
/// Otherwise its clock could be ahead of a leader that applied an entry later than it did, and it
/// would expire that leader's grants early. For the same reason, a stamp is valid only in the term
/// whose clock made it ([Leadership#term]): a node that lost and regained leadership has a new
/// clock.
///
/// **No lease expires later than the replication delay.** The only real time that is not counted is
/// `w − v`, the delay between stamping an entry and its arrival on the next leader. The time at
/// which the entry is applied does not matter: a follower learns of a commit late, and after a
/// leader failure only from the next leader.
public final class LogClock {

    /// The maximum number of unapplied entries whose arrival time is kept. Older entries are
    /// treated as received when they are applied.
    private static final int UNAPPLIED_MAX = 1 << 16;

    private final TimeSource source;
    private final NavigableMap<Long, Arrival> received = new TreeMap<>();
    private long anchorTime;
    private long anchorReading;
    private @Nullable Leadership leadership;
    private @Nullable Leadership latest;

    public LogClock(TimeSource source) {
        this.source = source;
        this.anchorReading = source.nanos();
    }

    /// The term and the index together identify an entry.
    private record Arrival(long term, long reading) {}

    /// One leader's running clock.
    ///
    /// @param term the only term in which its stamps may enter the log
    public record Leadership(long term, long startTime, long startReading, TimeSource source) {

        /// Returns the stamp for a command that is proposed now.
        public long stamp() {
            return startTime + Math.max(0, source.nanos() - startReading);
        }
    }

    /// Records the arrival of an entry, from the leader or this node. It replaces entries with the
    /// same or a higher index.
    public synchronized void received(long index, long term) {
        received.tailMap(index, true).clear();
        received.put(index, new Arrival(term, source.nanos()));
        while (received.size() > UNAPPLIED_MAX) {
            received.pollFirstEntry();
        }
    }

    /// Moves the anchor to an applied entry. Must be called after each applied entry and each
    /// loaded snapshot, with the resulting machine time. An entry read from disk is treated as
    /// received now.
    ///
    /// The term is compared because the arrival recorded for the index may belong to an older entry
    /// that was never committed. A snapshot replaces such an entry without notice, and the library
    /// can apply the replacement before it reports its arrival.
    public synchronized void applied(long index, long term, long machineTime) {
        Arrival arrival = received.get(index);
        anchorTime = machineTime;
        anchorReading =
                arrival == null || arrival.term() != term ? source.nanos() : arrival.reading();
        received.headMap(index, true).clear();
    }

    /// Starts the leader's clock, once this node has applied all commits of earlier leaders. There
    /// is one clock per term: a node that resumes leadership in the same term keeps its clock.
    public synchronized Leadership lead(long term) {
        Leadership before = latest;
        Leadership now =
                before != null && before.term() == term
                        ? before
                        : new Leadership(term, anchorTime, anchorReading, source);
        latest = now;
        leadership = now;
        return now;
    }

    /// Records that this node is no longer the leader.
    public synchronized void follow() {
        leadership = null;
    }

    /// The running clock while this node leads, else null.
    public synchronized @Nullable Leadership leadership() {
        return leadership;
    }
}
