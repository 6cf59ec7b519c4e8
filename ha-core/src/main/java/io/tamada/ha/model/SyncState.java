package io.tamada.ha.model;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The `/sync` key: the members that are known to have every acknowledged commit.
///
/// @param leader the primary that wrote the key; null if synchronous replication is not active
/// @param standbys the synchronous standbys, sorted
/// @param quorum the number of other listed standbys that a candidate must reach; 0 in priority
///   mode
public record SyncState(@Nullable MemberName leader, SortedSet<MemberName> standbys, int quorum) {

    /// An empty key, under which the asynchronous rules apply.
    public static final SyncState EMPTY = new SyncState(null, new TreeSet<>(), 0);

    public SyncState {
        standbys = Collections.unmodifiableSortedSet(new TreeSet<>(standbys));
        if (quorum < 0 || (quorum > 0 && quorum >= standbys.size())) {
            throw new IllegalArgumentException(
                    "sync: quorum %s cannot be reached with %s voters"
                            .formatted(quorum, standbys.size()));
        }
        if (leader == null && !standbys.isEmpty()) {
            throw new IllegalArgumentException("sync: standbys " + standbys + " without a leader");
        }
    }

    public static SyncState of(MemberName leader, Collection<MemberName> standbys, int quorum) {
        return new SyncState(leader, new TreeSet<>(standbys), quorum);
    }

    public boolean isActive() {
        return leader != null;
    }

    public boolean isLeader(MemberName name) {
        return leader != null && leader.sameStandby(name);
    }

    public boolean lists(MemberName name) {
        return standbys.stream().anyMatch(name::sameStandby);
    }

    /// Whether the member is the leader or one of the synchronous standbys.
    public boolean includes(MemberName name) {
        return isLeader(name) || lists(name);
    }
}
