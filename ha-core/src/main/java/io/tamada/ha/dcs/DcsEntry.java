package io.tamada.ha.dcs;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.TimelineHistory;
import org.jspecify.annotations.Nullable;

/// A typed value to write under its key. There is no entry for the leader key, which is written
/// only by acquiring, renewing and releasing the lease.
public sealed interface DcsEntry {

    /// Returns the key of this entry.
    DcsKey key();

    /// The `/initialize` key.
    ///
    /// @param systemId null while a member is bootstrapping the cluster
    record Initialize(@Nullable SystemId systemId) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.INITIALIZE;
        }
    }

    record Config(ConfigDocument document) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.CONFIG;
        }
    }

    record Status(ClusterStatus status) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.STATUS;
        }
    }

    record Sync(SyncState state) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.SYNC;
        }
    }

    /// The `/failover` key.
    ///
    /// @param request null empties the key without deleting it, because other members watch it
    record Failover(@Nullable FailoverRequest request) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.FAILOVER;
        }
    }

    record History(TimelineHistory history) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.HISTORY;
        }
    }

    record Failsafe(FailsafeList list) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.FAILSAFE;
        }
    }

    /// The `/upgrade` key: the record of a major upgrade. The engine does not read it.
    record Upgrade(ConfigDocument document) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.UPGRADE;
        }
    }

    /// A member key. It expires with the member's DCS session.
    record Member(MemberStatus status) implements DcsEntry {
        @Override
        public DcsKey key() {
            return DcsKey.member(status.name());
        }
    }
}
