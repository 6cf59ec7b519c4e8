package io.tamada.ha.policy.state;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import java.util.Set;

/// The standbys that have confirmed WAL under the current `synchronous_standby_names`.
///
/// @param names the setting as last seen
/// @param safe the primary's position when the setting last changed; a standby that has reached it
///   confirms under the new setting
/// @param ready the standbys that have reached it; they remain ready until they leave the setting
public record SyncMemory(String names, Lsn safe, Set<MemberName> ready) {

    public static final SyncMemory UNKNOWN = new SyncMemory("\0", Lsn.ZERO, Set.of());

    public SyncMemory {
        ready = Set.copyOf(ready);
    }
}
