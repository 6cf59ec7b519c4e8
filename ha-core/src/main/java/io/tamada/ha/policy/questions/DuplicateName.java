package io.tamada.ha.policy.questions;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Observation;
import java.util.Set;

/// Detects a member key with this member's name that was written for another data directory or
/// host. Either a duplicate of this member is running, or this host was rebooted. Only waiting
/// distinguishes the two, because the key of a dead agent expires. Until then this member publishes
/// nothing and acquires no lease.
public final class DuplicateName {

    private DuplicateName() {}

    /// Whether this agent must not write the keys that have its name.
    public static boolean isTaken(Observation seen) {
        return seen.lease() == null && isForeign(seen);
    }

    /// Whether the member key with this name belongs to another agent. If member keys do not expire
    /// (Kubernetes), the platform keeps names unique.
    public static boolean isForeign(Observation seen) {
        MemberStatus key = seen.viewOrEmpty().member(seen.me().name());
        Set<String> mine = seen.data().location();
        return key != null
                && seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                && !mine.isEmpty()
                && !key.location().isEmpty()
                && key.location().stream().noneMatch(mine::contains);
    }
}
