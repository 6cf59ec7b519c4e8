package io.tamada.ha.model;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The `/failsafe` key: the members whose consent keeps the primary running while the DCS is
/// unreachable.
///
/// @param members the REST API URL of each member, including the leader
/// @param promise in quorum failsafe mode, the maximum time that a consent or vote binds a member;
///   a failover then requires a majority of votes. Null under Patroni's rule, where the primary
///   needs the consent of all members and a failover needs no votes
public record FailsafeList(Map<MemberName, String> members, @Nullable Duration promise) {

    /// The smallest cluster in which a majority is fewer than all members.
    public static final int MIN_MEMBERS_FOR_MAJORITY = 3;

    public static final FailsafeList EMPTY = new FailsafeList(Map.of(), null);

    public FailsafeList {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /// Creates a list that follows Patroni's rule.
    public static FailsafeList ofAll(Map<MemberName, String> members) {
        return new FailsafeList(members, null);
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    public boolean includes(MemberName name) {
        return members.containsKey(name);
    }

    /// Whether a failover requires a majority of votes.
    public boolean needsVotes() {
        return promise != null;
    }

    /// Returns the union of both lists with the shorter promise. The result is safe whichever list
    /// is in effect.
    public FailsafeList or(FailsafeList other) {
        Map<MemberName, String> all = new TreeMap<>(other.members);
        all.putAll(members);
        Duration theirs = other.promise;
        boolean shorter = promise == null || (theirs != null && theirs.compareTo(promise) < 0);
        return new FailsafeList(all, shorter ? theirs : promise);
    }

    /// Returns the number of members that form a majority.
    public int majority() {
        return members.size() / 2 + 1;
    }
}
