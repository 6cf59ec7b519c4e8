package io.tamada.ha.model;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster state returned by one read of the DCS.
///
/// @param initialization whether the cluster has been bootstrapped
/// @param config the dynamic configuration; null if the key is missing or invalid
/// @param leader the leader key
/// @param members the published status of each member, by name
/// @param status the positions last published by the leader
/// @param sync the members known to have all acknowledged commits; its revision is [#ABSENT] if the
///   key is missing
/// @param failover the pending switchover or failover request; null if there is none
/// @param history the timeline history; null if the key is missing or invalid
/// @param failsafe the members whose consent keeps the primary running while the DCS is unreachable
/// @param problems one message, with the key, for each invalid value in the DCS
/// @param upgrade the record of the last major upgrade; null if the key is missing or invalid
/// @param unreadConfig if the configuration exists but is too large or not UTF-8, those of its
///   settings that govern a promotion; otherwise null
public record ClusterView(
        Initialization initialization,
        @Nullable Versioned<ConfigDocument> config,
        LeaderKey leader,
        Map<MemberName, MemberStatus> members,
        ClusterStatus status,
        Versioned<SyncState> sync,
        @Nullable Versioned<FailoverRequest> failover,
        @Nullable TimelineHistory history,
        Versioned<FailsafeList> failsafe,
        java.util.List<String> problems,
        @Nullable Versioned<ConfigDocument> upgrade,
        @Nullable ConfigDocument unreadConfig) {

    /// The revision of a key that does not exist.
    public static final Revision ABSENT = new Revision("");

    public static final ClusterView EMPTY = builder().build();

    public ClusterView {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        problems = java.util.List.copyOf(problems);
    }

    public @Nullable MemberStatus member(MemberName name) {
        return members.get(name);
    }

    /// Returns the name of the leader; null if there is none.
    public @Nullable MemberName leaderName() {
        return leader instanceof LeaderKey.HeldBy(var name, _, _) ? name : null;
    }

    /// Returns the status of the leader; null if there is no leader or it has no member key.
    public @Nullable MemberStatus leaderMember() {
        return leader instanceof LeaderKey.HeldBy(var name, _, _) ? members.get(name) : null;
    }

    /// Whether the leader key is free.
    public boolean isLeaderless() {
        return leader.isFree();
    }

    /// Returns the system identifier of the cluster; null if it is not known yet.
    public @Nullable SystemId systemId() {
        return initialization instanceof Initialization.Done(SystemId id) ? id : null;
    }

    /// Returns the current timeline according to the history; 0 if the history is missing.
    public int timeline() {
        if (history == null) {
            return 0;
        }
        // The history lists only timelines that have ended, and a promotion may skip numbers.
        Lineage lineage = status.lineage();
        boolean describesIt =
                !history.isEmpty()
                        && lineage.isKnown()
                        && lineage.promotions().getLast().at().equals(history.last().at());
        return Math.max(history.current().value(), describesIt ? lineage.timeline() : 0);
    }

    public static Builder builder() {
        return new Builder();
    }

    /// Returns a builder initialized with this view.
    public Builder toBuilder() {
        Builder b = new Builder();
        b.initialization = initialization;
        b.config = config;
        b.leader = leader;
        b.members.putAll(members);
        b.status = status;
        b.sync = sync;
        b.failover = failover;
        b.history = history;
        b.failsafe = failsafe;
        b.problems = problems;
        b.upgrade = upgrade;
        b.unreadConfig = unreadConfig;
        return b;
    }

    /// Builds a view, starting from an empty DCS.
    public static final class Builder {
        private Initialization initialization = new Initialization.Absent();
        private @Nullable Versioned<ConfigDocument> config;
        private LeaderKey leader = LeaderKey.free();
        private final Map<MemberName, MemberStatus> members = new TreeMap<>();
        private ClusterStatus status = ClusterStatus.UNKNOWN;
        private Versioned<SyncState> sync = new Versioned<>(SyncState.EMPTY, ABSENT);
        private @Nullable Versioned<FailoverRequest> failover;
        private @Nullable TimelineHistory history;
        private Versioned<FailsafeList> failsafe = new Versioned<>(FailsafeList.EMPTY, ABSENT);
        private java.util.List<String> problems = java.util.List.of();

        private @Nullable Versioned<ConfigDocument> upgrade;
        private @Nullable ConfigDocument unreadConfig;

        private Builder() {}

        public Builder initialization(Initialization value) {
            initialization = value;
            return this;
        }

        public Builder initialized(SystemId id) {
            return initialization(new Initialization.Done(id));
        }

        public Builder config(@Nullable Versioned<ConfigDocument> value) {
            config = value;
            return this;
        }

        public Builder leader(LeaderKey value) {
            leader = value;
            return this;
        }

        public Builder leader(MemberName name) {
            return leader(new LeaderKey.HeldBy(name, Revision.of(1), name.value()));
        }

        public Builder member(MemberStatus status) {
            members.put(status.name(), status);
            return this;
        }

        public Builder withoutMember(MemberName name) {
            members.remove(name);
            return this;
        }

        public Builder members(Collection<MemberStatus> all) {
            all.forEach(this::member);
            return this;
        }

        public Builder status(ClusterStatus value) {
            status = value;
            return this;
        }

        public Builder sync(Versioned<SyncState> value) {
            sync = value;
            return this;
        }

        public Builder sync(SyncState value) {
            return sync(new Versioned<>(value, Revision.of(1)));
        }

        public Builder failover(@Nullable Versioned<FailoverRequest> value) {
            failover = value;
            return this;
        }

        public Builder failover(FailoverRequest value) {
            return failover(new Versioned<>(value, Revision.of(1)));
        }

        public Builder history(@Nullable TimelineHistory value) {
            history = value;
            return this;
        }

        public Builder failsafe(Versioned<FailsafeList> value) {
            failsafe = value;
            return this;
        }

        public Builder failsafe(FailsafeList value) {
            return failsafe(new Versioned<>(value, Revision.of(1)));
        }

        public Builder problems(java.util.List<String> value) {
            problems = value;
            return this;
        }

        public Builder upgrade(@Nullable Versioned<ConfigDocument> value) {
            upgrade = value;
            return this;
        }

        public Builder unreadConfig(@Nullable ConfigDocument value) {
            unreadConfig = value;
            return this;
        }

        public ClusterView build() {
            return new ClusterView(
                    initialization,
                    config,
                    leader,
                    members,
                    status,
                    sync,
                    failover,
                    history,
                    failsafe,
                    problems,
                    upgrade,
                    unreadConfig);
        }
    }
}
