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
/// restored, emptied or exchanged looks like a current one. It can hold a member back, but it never
/// chooses a server to replicate from, because the data may be a copy.
///
/// @param systemId null if nothing is known
/// @param members those that have a key, or that the leader still expects back
/// @param leader the winner of the latest election; null if unknown
/// @param progress what that leader or its predecessor has published
/// @param configWrites identifies the configuration, whose text is kept apart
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

    /// Returns what one view shows.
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

    /// The hash code of a record is not the same in every release.
    private static int hash(SyncState sync) {
        return (sync.leader() + " " + sync.standbys() + " " + sync.quorum()).hashCode();
    }

    /// Whether this is a later state of the same cluster. `/sync` can change while no WAL is
    /// written.
    public boolean isNewerThan(ClusterRecord other) {
        return isOfSameCluster(other)
                && (progress.isAfter(other.progress)
                        || (!other.progress.isAfter(progress)
                                && syncWrites.hasReplaced(other.syncWrites)));
    }

    private boolean isOfSameCluster(ClusterRecord other) {
        return systemId != null && (other.systemId == null || systemId.equals(other.systemId));
    }

    /// Whether the DCS misleads an election about who has the latest commits. An earlier position
    /// alone does not: a member that releases the lease may publish one, and its successor changes
    /// `/sync` under a reserved timeline before it publishes its own.
    public boolean contradicts(ClusterView view) {
        ClusterRecord stored = of(view);
        ClusterStatus.Reservation elected = view.status().reservation();
        return isNewerThan(stored)
                && (elected == null
                        || stored.progress.timeline < progress.timeline
                        || elected.timeline().value() <= progress.timeline)
                && (progress.timeline > stored.progress.timeline || !sync.equals(stored.sync));
    }

    /// Whether the DCS has a configuration that `own` has replaced. Once a leader has gone on with
    /// it, it stands.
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

    /// Returns what is known after a read of the DCS.
    ///
    /// @param published whether a leader has just published this position, which proves the DCS
    ///   current whatever this record says
    public ClusterRecord seeing(ClusterView view, boolean published) {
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

    /// Returns what is known after another member has shown its record. The newer one wins.
    public ClusterRecord learning(ClusterRecord other) {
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
                configWrites.learning(other.configWrites));
    }

    /// Whether the member is recorded with another host or port. Turning TLS on or off is no move.
    public boolean hasMoved(MemberName me, String apiUrl) {
        String recorded = members.getOrDefault(me, Address.UNKNOWN).apiUrl;
        return recorded != null && !withoutScheme(recorded).equals(withoutScheme(apiUrl));
    }

    private static String withoutScheme(String url) {
        return url.substring(url.indexOf(':') + 1);
    }

    /// Returns what a member keeps on a new address. The others may have moved too, or the data may
    /// be a copy, which must leave the original cluster alone.
    public ClusterRecord withoutAddresses() {
        Map<MemberName, Address> names = new TreeMap<>(members);
        names.replaceAll((_, _) -> Address.UNKNOWN);
        return new ClusterRecord(systemId, names, leader, progress, sync, syncWrites, configWrites);
    }

    /// Returns what anybody may read: nothing that depends on the text of the configuration.
    public ClusterRecord shown() {
        return new ClusterRecord(
                systemId, members, leader, progress, sync, syncWrites, configWrites.revisions());
    }

    /// Returns this record as that of the given data. One of another cluster is dropped.
    public ClusterRecord about(SystemId data) {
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
    public boolean differsInSubstance(ClusterRecord other) {
        return !Objects.equals(systemId, other.systemId)
                || !members.equals(other.members)
                || !Objects.equals(leader, other.leader)
                || progress.timeline != other.progress.timeline
                || !syncWrites.equals(other.syncWrites)
                || !configWrites.equals(other.configWrites);
    }
}
