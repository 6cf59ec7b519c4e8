package io.tamada.ha.model.internal;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Versioned;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The latest state of the cluster that a member knows. It is kept on disk, because a DCS that was
/// restored, emptied or replaced cannot otherwise be distinguished from a current one. The record
/// can make a member wait, but it is never used to choose a server to replicate from, because the
/// data may be a copy.
///
/// @param systemId null if nothing is known
/// @param members the members that have a key in the DCS, or that the leader expects to return
/// @param leader the winner of the latest election; null if unknown
/// @param progress what that leader or its predecessor has published
/// @param configWrites the versions of `/config` that the member has seen; the configuration itself
///   is stored separately
public record ClusterRecord(
        @Nullable SystemId systemId,
        Map<MemberName, Address> members,
        @Nullable MemberName leader,
        Progress progress,
        SyncState sync,
        KeyVersions syncWrites,
        KeyVersions configWrites) {

    public static final ClusterRecord NONE = of(ClusterView.EMPTY);

    /// @param apiUrl null if only the member's name is known
    /// @param connUrl null if the member has published none
    public record Address(@Nullable String apiUrl, @Nullable String connUrl) {
        public static final Address UNKNOWN = new Address(null, null);
    }

    /// The positions in `/status`.
    ///
    /// @param timeline 0 if no leader has published anything
    /// @param acknowledged see [ClusterStatus#acknowledged]
    public record Progress(int timeline, Lsn optime, @Nullable Lsn acknowledged) {

        /// `/history` may be written before or after the position that belongs to it, so it is used
        /// only for a leader that publishes no lineage.
        static Progress of(ClusterView view) {
            ClusterStatus status = view.status();
            int timeline =
                    status.lineage().isKnown()
                            ? status.lineage().timeline()
                            : Math.max(1, view.timeline());
            return new Progress(
                    status.optime().isZero() ? 0 : timeline,
                    status.optime(),
                    status.acknowledged());
        }

        boolean isAfter(Progress other) {
            return timeline != other.timeline
                    ? timeline > other.timeline
                    : optime.isAfter(other.optime);
        }
    }

    public ClusterRecord {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /// Returns the record of one view of the DCS, without any earlier knowledge.
    public static ClusterRecord of(ClusterView view) {
        Map<MemberName, Address> members = new TreeMap<>();
        for (MemberStatus member : view.members().values()) {
            if (member.apiUrl() != null) {
                members.put(member.name(), new Address(member.apiUrl(), member.connUrl()));
            }
        }
        ClusterStatus.Reservation elected = view.status().reservation();
        MemberName author = view.status().author();
        Versioned<SyncState> sync = view.sync();
        Versioned<ConfigDocument> config = view.config();
        return new ClusterRecord(
                view.systemId(),
                members,
                elected != null ? elected.member() : author != null ? author : view.leaderName(),
                Progress.of(view),
                sync.value(),
                KeyVersions.of(sync.revision(), hash(sync.value())),
                config == null
                        ? KeyVersions.NONE
                        : KeyVersions.of(config.revision(), config.value().hashCode()));
    }

    /// Hashes the text, because the hash code of a record is not the same in every release.
    private static int hash(SyncState sync) {
        return (sync.leader() + " " + sync.standbys() + " " + sync.quorum()).hashCode();
    }

    /// Whether this is a later state of the same cluster. The versions of `/sync` decide if the
    /// positions are equal, because that key can change while no WAL is written.
    public boolean isNewerThan(ClusterRecord other) {
        return isOfSameCluster(other)
                && (progress.isAfter(other.progress)
                        || (!other.progress.isAfter(progress)
                                && syncWrites.hasReplaced(other.syncWrites)));
    }

    private boolean isOfSameCluster(ClusterRecord other) {
        return systemId != null && (other.systemId == null || systemId.equals(other.systemId));
    }

    /// Whether the DCS is so outdated that an election based on it could choose a member without
    /// the latest commits. An earlier position alone does not show that: a member that releases the
    /// lease may publish one, and its successor changes `/sync` under a reserved timeline before it
    /// publishes its own position.
    public boolean contradicts(ClusterView view) {
        ClusterRecord stored = of(view);
        ClusterStatus.Reservation elected = view.status().reservation();
        return isNewerThan(stored)
                && (elected == null
                        || stored.progress.timeline < progress.timeline
                        || elected.timeline().value() <= progress.timeline)
                && (progress.timeline > stored.progress.timeline || !sync.equals(stored.sync));
    }

    /// Whether the DCS has an older configuration, which this member has seen replaced by `own`.
    /// This is false once a leader has published a later position, because the cluster then runs
    /// with the configuration in the DCS.
    public boolean supersedesConfig(ClusterView view, ConfigDocument own) {
        Versioned<ConfigDocument> config = view.config();
        return config != null
                && !config.value().equals(own)
                && configWrites.describes(own.hashCode())
                && hasReplacedConfig(of(view));
    }

    private boolean hasReplacedConfig(ClusterRecord stored) {
        return isOfSameCluster(stored)
                && configWrites.hasReplaced(stored.configWrites)
                && !stored.progress.isAfter(progress);
    }

    /// Returns this record updated from a read of the DCS.
    ///
    /// @param published whether a leader has just published this position, which proves that the
    ///   DCS is current even if this record disagrees
    public ClusterRecord updatedFrom(ClusterView view, boolean published) {
        ClusterRecord stored = of(view);
        if (!isOfSameCluster(stored)) {
            return stored;
        }
        Map<MemberName, Address> all = new TreeMap<>(members);
        all.putAll(stored.members);
        if (published) {
            all.keySet().removeIf(name -> !isExpected(view, name));
        }
        KeyVersions config =
                hasReplacedConfig(stored)
                        ? configWrites
                        : configWrites.followedBy(stored.configWrites);
        if (!published && contradicts(view)) {
            return new ClusterRecord(systemId, all, leader, progress, sync, syncWrites, config);
        }
        boolean earlier = !published && progress.isAfter(stored.progress);
        return new ClusterRecord(
                systemId,
                all,
                stored.leader != null ? stored.leader : leader,
                earlier ? progress : stored.progress,
                stored.sync,
                syncWrites.followedBy(stored.syncWrites),
                config);
    }

    private static boolean isExpected(ClusterView view, MemberName name) {
        return view.member(name) != null
                || view.sync().value().includes(name)
                || view.status().retainSlots().contains(SlotNames.of(name));
    }

    /// Returns this record merged with that of another member. The newer state takes precedence.
    public ClusterRecord mergedWith(ClusterRecord other) {
        boolean same = systemId != null && Objects.equals(systemId, other.systemId);
        if (!same) {
            return this;
        }
        ClusterRecord newer = other.isNewerThan(this) ? other : this;
        Map<MemberName, Address> all = new TreeMap<>(members);
        newer.members.forEach((name, address) ->
                all.merge(name, address, (old, next) -> next.apiUrl == null ? old : next));
        return new ClusterRecord(
                systemId,
                all,
                newer.leader,
                newer.progress,
                newer.sync,
                newer.syncWrites,
                configWrites.mergedWith(other.configWrites));
    }

    /// Whether the member is recorded with another host or port. A change between HTTP and HTTPS is
    /// ignored.
    public boolean hasMoved(MemberName me, String apiUrl) {
        String recorded = members.getOrDefault(me, Address.UNKNOWN).apiUrl;
        return recorded != null && !withoutScheme(recorded).equals(withoutScheme(apiUrl));
    }

    private static String withoutScheme(String url) {
        return url.substring(url.indexOf(':') + 1);
    }

    /// Returns this record without the members' addresses, for a member that starts on a new
    /// address. The others may have moved too, or the data may be a copy, which must not contact
    /// the original cluster.
    public ClusterRecord withoutAddresses() {
        Map<MemberName, Address> names = new TreeMap<>(members);
        names.replaceAll((_, _) -> Address.UNKNOWN);
        return new ClusterRecord(systemId, names, leader, progress, sync, syncWrites, configWrites);
    }

    /// Returns this record for unauthenticated readers, without anything that is derived from the
    /// text of the configuration.
    public ClusterRecord withoutConfigDigests() {
        return new ClusterRecord(
                systemId,
                members,
                leader,
                progress,
                sync,
                syncWrites,
                configWrites.withoutDigests());
    }

    /// Returns this record for data with the given system identifier. If the record belongs to
    /// another cluster, the result is empty.
    public ClusterRecord forSystemId(SystemId data) {
        ClusterRecord kept = systemId == null || systemId.equals(data) ? this : NONE;
        return new ClusterRecord(
                data,
                kept.members,
                kept.leader,
                kept.progress,
                kept.sync,
                kept.syncWrites,
                kept.configWrites);
    }

    /// Whether the records differ in more than the positions, which change in every HA cycle.
    public boolean differsBeyondPositions(ClusterRecord other) {
        return !Objects.equals(systemId, other.systemId)
                || !members.equals(other.members)
                || !Objects.equals(leader, other.leader)
                || progress.timeline != other.progress.timeline
                || !syncWrites.equals(other.syncWrites)
                || !configWrites.equals(other.configWrites);
    }
}
