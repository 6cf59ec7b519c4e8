package io.tamada.ha.port;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalShortage;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [PostgresControl] knows in addition to the result of a probe.
public final class PostgresFacts {
    private final @Nullable StorageFault storageFault;
    private final @Nullable MissingWal missingWal;
    private final DataFacts data;
    private final ServerHealth health;
    private final @Nullable TimelineOrigin origin;
    private final boolean commitsWait;
    private final boolean asynchronousDefaults;
    private final @Nullable List<String> slotsAhead;
    private final List<String> outdatedSlots;
    private final boolean recoveryConflict;
    private final boolean delaysReplay;
    private final @Nullable HostFault hostFault;
    private final boolean copied;
    private final @Nullable Upstream lastUpstream;
    private final @Nullable Lsn redo;
    private final @Nullable WalShortage walShortage;
    private final @Nullable SlotRecord slotRecord;
    private final boolean refusesQueries;
    private final boolean walGap;
    private final boolean restores;

    private PostgresFacts(Builder b) {
        storageFault = b.storageFault;
        missingWal = b.missingWal;
        data = b.data;
        health = b.health;
        origin = b.origin;
        commitsWait = b.commitsWait;
        asynchronousDefaults = b.asynchronousDefaults;
        slotsAhead = b.slotsAhead;
        outdatedSlots = b.outdatedSlots;
        recoveryConflict = b.recoveryConflict;
        delaysReplay = b.delaysReplay;
        hostFault = b.hostFault;
        copied = b.copied;
        lastUpstream = b.lastUpstream;
        redo = b.redo;
        walShortage = b.walShortage;
        slotRecord = b.slotRecord;
        refusesQueries = b.refusesQueries;
        walGap = b.walGap;
        restores = b.restores;
    }

    /// Starts with nothing known.
    public static Builder builder() {
        return new Builder();
    }

    /// Starts with these facts.
    public Builder toBuilder() {
        return builder()
                .storageFault(storageFault)
                .missingWal(missingWal)
                .data(data)
                .health(health)
                .origin(origin)
                .commitsWait(commitsWait)
                .asynchronousDefaults(asynchronousDefaults)
                .slotsAhead(slotsAhead)
                .outdatedSlots(outdatedSlots)
                .hostFault(hostFault)
                .recoveryConflict(recoveryConflict)
                .delaysReplay(delaysReplay)
                .copied(copied)
                .lastUpstream(lastUpstream)
                .redo(redo)
                .walShortage(walShortage)
                .slotRecord(slotRecord)
                .refusesQueries(refusesQueries)
                .walGap(walGap)
                .restores(restores);
    }

    /// Returns the known storage fault; null if there is none.
    public @Nullable StorageFault storageFault() {
        return storageFault;
    }

    /// Returns the WAL that a standby needs and its upstream has removed; null if none is known to
    /// be missing.
    public @Nullable MissingWal missingWal() {
        return missingWal;
    }

    /// Returns what the last probe found about the data directory.
    public DataFacts data() {
        return data;
    }

    /// Returns what the last probe found about connections, progress and replication.
    public ServerHealth health() {
        return health;
    }

    /// Returns the origin that is stored with the data as of the last probe, or was passed to
    /// [PostgresControl#storeTimelineOrigin] since; null if there is none.
    public @Nullable TimelineOrigin origin() {
        return origin;
    }

    /// Whether commits wait for a synchronous standby that is behind another standby. If a control
    /// does not report this, a stalled standby is replaced only when its connection or its member
    /// key ends.
    public boolean commitsWait() {
        return commitsWait;
    }

    /// Whether a setting of a role or a database may keep commits from waiting for a synchronous
    /// standby. A failover then applies `maximum_lag_on_failover` to all WAL.
    public boolean asynchronousDefaults() {
        return asynchronousDefaults;
    }

    /// Returns the logical slots that survive a failover and whose consumers can receive changes
    /// before the synchronous standbys do, either now or after a restart of this server as a
    /// standby; null if the server was not last seen as a primary.
    public @Nullable List<String> slotsAhead() {
        return slotsAhead;
    }

    /// Returns a standby's copies of logical slots that can be brought up to date only by copying
    /// them again. They are kept until then, because they could still be used after a promotion.
    public List<String> outdatedSlots() {
        return outdatedSlots;
    }

    /// Returns the fault that keeps the agent from reading the state of the data or from starting
    /// the server; null if there is none. If none is reported, a control file that could not be
    /// read is considered damaged.
    public @Nullable HostFault hostFault() {
        return hostFault;
    }

    /// Whether a standby's replay waits for a query. It opens no new stream until that query ends.
    public boolean recoveryConflict() {
        return recoveryConflict;
    }

    /// Whether the server has a `recovery_min_apply_delay`. The agent does not end a pause of such
    /// a standby's replay. False while PostgreSQL itself has paused it, because a parameter is
    /// lower than on the primary.
    public boolean delaysReplay() {
        return delaysReplay;
    }

    /// Whether the data was cloned or restored from a backup since the last
    /// [PostgresControl#caughtUp]. It may then lack WAL that this member has confirmed. The fact
    /// must survive a restart of the agent and of the host.
    public boolean copied() {
        return copied;
    }

    /// Returns the member that this member's standby streamed from before the agent started; null
    /// if there is none, or if the data is a copy that was made for another member or cluster.
    public @Nullable Upstream lastUpstream() {
        return lastUpstream;
    }

    /// Returns the redo point of the running server's last checkpoint or restartpoint; null if it
    /// is unknown, in which case slots do not retain the WAL that a rewind needs.
    public @Nullable Lsn redo() {
        return redo;
    }

    /// Returns the shortage of space for WAL; null unless that file system is about to be full.
    public @Nullable WalShortage walShortage() {
        return walShortage;
    }

    /// Returns the stored record of the replication slots; null if the control keeps none. Every
    /// slot that is not in `ignore_slots` is then considered managed.
    public @Nullable SlotRecord slotRecord() {
        return slotRecord;
    }

    /// Whether the standby has consistent data, but accepts no connections yet. It confirms commits
    /// and can be promoted, but its slots and senders are unknown.
    public boolean refusesQueries() {
        return refusesQueries;
    }

    /// Whether the standby lacks WAL before a position that it has confirmed.
    public boolean walGap() {
        return walGap;
    }

    /// Whether a bootstrap by this member would restore existing data, instead of creating an empty
    /// cluster. The other members then leave the bootstrap to it.
    public boolean restores() {
        return restores;
    }

    private List<@Nullable Object> values() {
        return Arrays.asList(
                storageFault,
                missingWal,
                data,
                health,
                origin,
                commitsWait,
                asynchronousDefaults,
                slotsAhead,
                outdatedSlots,
                recoveryConflict,
                delaysReplay,
                hostFault,
                copied,
                lastUpstream,
                redo,
                walShortage,
                slotRecord,
                refusesQueries,
                walGap,
                restores);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PostgresFacts that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    @Override
    public String toString() {
        return "PostgresFacts" + values();
    }

    /// Collects the facts. The journal stores each fact under the name of its builder method.
    public static final class Builder {
        private @Nullable StorageFault storageFault;
        private @Nullable MissingWal missingWal;
        private DataFacts data = DataFacts.NONE;
        private ServerHealth health = ServerHealth.UNKNOWN;
        private @Nullable TimelineOrigin origin;
        private boolean commitsWait;
        private boolean asynchronousDefaults;
        private @Nullable List<String> slotsAhead;
        private List<String> outdatedSlots = List.of();
        private boolean recoveryConflict;
        private boolean delaysReplay;
        private @Nullable HostFault hostFault;
        private boolean copied;
        private @Nullable Upstream lastUpstream;
        private @Nullable Lsn redo;
        private @Nullable WalShortage walShortage;
        private @Nullable SlotRecord slotRecord;
        private boolean refusesQueries;
        private boolean walGap;
        private boolean restores;

        private Builder() {}

        public Builder storageFault(@Nullable StorageFault value) {
            storageFault = value;
            return this;
        }

        public Builder missingWal(@Nullable MissingWal value) {
            missingWal = value;
            return this;
        }

        public Builder data(DataFacts value) {
            data = value;
            return this;
        }

        public Builder health(ServerHealth value) {
            health = value;
            return this;
        }

        public Builder origin(@Nullable TimelineOrigin value) {
            origin = value;
            return this;
        }

        public Builder commitsWait(boolean value) {
            commitsWait = value;
            return this;
        }

        public Builder asynchronousDefaults(boolean value) {
            asynchronousDefaults = value;
            return this;
        }

        public Builder slotsAhead(@Nullable List<String> value) {
            slotsAhead = value == null ? null : List.copyOf(value);
            return this;
        }

        public Builder outdatedSlots(List<String> value) {
            outdatedSlots = List.copyOf(value);
            return this;
        }

        public Builder recoveryConflict(boolean value) {
            recoveryConflict = value;
            return this;
        }

        public Builder hostFault(@Nullable HostFault value) {
            hostFault = value;
            return this;
        }

        public Builder copied(boolean value) {
            copied = value;
            return this;
        }

        public Builder lastUpstream(@Nullable Upstream value) {
            lastUpstream = value;
            return this;
        }

        public Builder delaysReplay(boolean value) {
            delaysReplay = value;
            return this;
        }

        public Builder redo(@Nullable Lsn value) {
            redo = value;
            return this;
        }

        public Builder walShortage(@Nullable WalShortage value) {
            walShortage = value;
            return this;
        }

        public Builder slotRecord(@Nullable SlotRecord value) {
            slotRecord = value;
            return this;
        }

        public Builder refusesQueries(boolean value) {
            refusesQueries = value;
            return this;
        }

        public Builder walGap(boolean value) {
            walGap = value;
            return this;
        }

        public Builder restores(boolean value) {
            restores = value;
            return this;
        }

        public PostgresFacts build() {
            return new PostgresFacts(this);
        }
    }
}
