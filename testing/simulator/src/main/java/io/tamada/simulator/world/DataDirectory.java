package io.tamada.simulator.world;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.port.SlotRecord;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.ServerConfig;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A host's data directory. It survives server and agent crashes and power loss.
public final class DataDirectory {

    final SystemId systemId;
    Branch branch;
    long position;
    ControlData.State state = ControlData.State.SHUT_DOWN;
    long checkpoint;
    int checkpointTimeline;

    /// A standby's minimum recovery point. It may have more WAL than its control file shows.
    long recoveryPoint;

    /// Whether the first segment of the next timeline has been received only in part. Recovery
    /// prefers that file to the complete one of the current timeline.
    boolean halfResent;

    ControlData.@Nullable Shutdown shutdown;
    boolean standbySignal;
    boolean backupLabel;

    /// Whether the agent has marked the data as a copy that must catch up.
    boolean copied;

    /// The parameters in `postgresql.conf`.
    ServerConfig conf = ServerParameters.EMPTY;

    /// Null if there is none, or it is another member's.
    @Nullable StartRecord started;

    Upstream upstream = Upstream.none();
    String synchronousStandbyNames = "";
    int newestTimeline = 1;
    @Nullable TimelineOrigin origin;

    /// What the agent has stored about the cluster.
    StoredRecords records = StoredRecords.NONE;

    /// The copy of the dynamic configuration; null before the first is stored.
    @Nullable ConfigDocument config;

    /// The unfinished operation that has changed some of the files, if any.
    @Nullable Partial partial;

    /// The value of `synchronous_standby_names` set by `ALTER SYSTEM`; null if unset.
    @Nullable String overridingNames;

    enum Partial {
        CLONE,
        REWIND,
        /// Its table files do not match its catalogs.
        UPGRADE,
        /// Complete, but without roles: no client can log in.
        BOOTSTRAP
    }

    /// The oldest WAL position still available. A copy has no WAL from before it was taken.
    long oldest;

    /// The redo point at the last removal of WAL.
    long redo;

    final TreeMap<String, Slot> slots = new TreeMap<>();

    /// `hot_standby_feedback`.
    boolean feedback;

    SlotRecord slotRecord = SlotRecord.EMPTY;

    /// A new cluster.
    DataDirectory(SystemId systemId, long start) {
        this.systemId = systemId;
        this.branch = new Branch(1, null, start, this, 0);
        this.position = start;
        this.checkpoint = start;
        this.oldest = start;
        this.redo = start;
        branch.checkpoint(start);
        this.checkpointTimeline = 1;
    }

    /// A copy of another server's data.
    DataDirectory(DataDirectory source) {
        this.systemId = source.systemId;
        follow(source);
        this.oldest = source.position;
        this.redo = source.position;
        this.copied = true;
    }

    /// Returns what a snapshot of the disk holds. Nothing marks it as a copy.
    DataDirectory snapshot() {
        DataDirectory image = new DataDirectory(this);
        image.state = state;
        image.checkpoint = checkpoint;
        image.checkpointTimeline = checkpointTimeline;
        image.recoveryPoint = recoveryPoint;
        image.shutdown = shutdown;
        image.standbySignal = standbySignal;
        image.backupLabel = backupLabel;
        image.copied = copied;
        image.upstream = upstream;
        image.synchronousStandbyNames = synchronousStandbyNames;
        image.oldest = oldest;
        image.redo = redo;
        image.slots.putAll(slots);
        image.slotRecord = slotRecord;
        image.started = started;
        image.records = records;
        image.config = config;
        return image;
    }

    /// Adopts the source's WAL history, as a base backup or a rewind does.
    final void follow(DataDirectory source) {
        branch = source.branch;
        origin = source.origin;
        conf = source.conf;
        started = null;
        slots.clear();
        slotRecord = source.slotRecord;
        records = StoredRecords.NONE;
        position = source.position;
        checkpoint = source.position;
        redo = source.redo;
        recoveryPoint = source.position;
        halfResent = false;
        checkpointTimeline = source.branch.timeline();
        newestTimeline = Math.max(newestTimeline, source.newestTimeline);
        state = ControlData.State.IN_ARCHIVE_RECOVERY;
        shutdown = null;
        backupLabel = true;
        partial = null;
    }

    public boolean isHalfResent() {
        return halfResent;
    }

    public boolean isHalfRewound() {
        return partial == Partial.REWIND;
    }

    /// Whether the data is complete, so that a server can start on it.
    public boolean isConsistent() {
        return partial == null || partial == Partial.BOOTSTRAP;
    }

    /// Whether the agent has recorded that this data was promoted without the lease.
    public boolean isUnauthorized() {
        return origin != null && !origin.authorized();
    }

    String effectiveNames() {
        return overridingNames != null ? overridingNames : synchronousStandbyNames;
    }

    public Branch branch() {
        return branch;
    }

    public long position() {
        return position;
    }

    public SystemId systemId() {
        return systemId;
    }

    /// Resumes writing WAL. Stays on the same branch only if no other server has written to it.
    void beginWriting() {
        if (branch.writer() != this || branch.end() != position) {
            branch = new Branch(branch.timeline(), branch, position, this, 0);
        }
    }

    /// Ends recovery: starts a timeline numbered after the newest one that this server knows.
    void beginTimeline(long wallMicros) {
        int next = Math.max(branch.timeline(), newestTimeline) + 1;
        branch = new Branch(next, branch, position, this, wallMicros);
        newestTimeline = next;
    }

    void append(long bytes) {
        branch.append(bytes);
        position = branch.end();
    }

    /// Removes all WAL up to the current position, even if a standby needs it.
    void removeLog() {
        oldest = position;
    }

    /// Whether the source has removed the WAL that this data needs next.
    public boolean lacksLogOf(DataDirectory source) {
        return position < source.oldest;
    }

    boolean contains(Branch other, long otherPosition) {
        return branch.contains(position, other, otherPosition);
    }

    ControlData control() {
        // A promotion moves the minimum recovery point, and the next checkpoint clears it.
        boolean recovering =
                state == ControlData.State.IN_ARCHIVE_RECOVERY
                        || state == ControlData.State.SHUT_DOWN_IN_RECOVERY
                        || checkpointTimeline < branch.timeline();
        return new ControlData(
                systemId,
                state,
                Lsn.of(checkpoint),
                Timeline.of(checkpointTimeline),
                recovering ? Lsn.of(recoveryPoint) : null,
                recovering ? Timeline.of(branch.timeline()) : null,
                true,
                shutdown);
    }
}
