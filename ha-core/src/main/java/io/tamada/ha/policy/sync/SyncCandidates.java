package io.tamada.ha.policy.sync;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.standby.Upstreams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The standbys that may be synchronous now, and those that have confirmed.
///
/// @param active the standbys that should be synchronous in this mode
/// @param confirmed the active standbys that have all WAL from before the current setting took
///   effect
/// @param memory the confirmations to remember
public record SyncCandidates(Set<MemberName> active, Set<MemberName> confirmed, SyncMemory memory) {

    private record Row(
            MemberName name, String syncState, Lsn position, int priority, boolean noFailover) {}

    public static SyncCandidates of(
            DecisionContext d,
            ClusterView view,
            LocalPostgres.Primary p,
            boolean quorum,
            int wanted) {
        List<Row> rows = rows(d, view, p);
        Set<MemberName> active = quorum ? quorumActive(rows, wanted) : priorityActive(rows, wanted);
        SyncMemory memory = remembered(d, view, p, rows, quorum);
        Set<MemberName> confirmed = new TreeSet<>(memory.ready());
        confirmed.retainAll(active);
        if (!quorum) {
            Set<MemberName> sync =
                    rows.stream()
                            .filter(r -> r.syncState().equals("sync"))
                            .map(Row::name)
                            .collect(Collectors.toSet());
            confirmed.retainAll(sync);
        }
        return new SyncCandidates(active, confirmed, memory);
    }

    // ---- streaming standbys

    private static List<Row> rows(DecisionContext d, ClusterView view, LocalPostgres.Primary p) {
        Map<String, MemberStatus> byName = new HashMap<>();
        view.members()
                .values()
                .forEach(m -> byName.put(m.name().value().toLowerCase(Locale.ROOT), m));
        Map<MemberName, Row> rows = new HashMap<>();
        Set<MemberName> streaming = streaming(p, byName);
        Set<MemberName> excluded = ApplicationNameConflicts.excluded(d, view);
        for (WalSender sender : p.server().senders()) {
            MemberStatus m = byName.get(sender.applicationName().toLowerCase(Locale.ROOT));
            Lsn position = position(sender, p.synchronousCommit());
            if (m == null
                    || position == null
                    || !sender.isStreaming()
                    || !m.isRunning()
                    || m.tags().noSync()
                    || m.name().equals(d.me())
                    || excluded.contains(m.name())
                    || cascades(view, m, streaming)) {
                continue;
            }
            rows.put(
                    m.name(),
                    new Row(
                            m.name(),
                            sender.syncState(),
                            position,
                            m.tags().syncPriority(),
                            m.tags().noFailover()));
        }
        return withinLag(d, p, sorted(rows));
    }

    private static Set<MemberName> streaming(
            LocalPostgres.Primary p, Map<String, MemberStatus> byName) {
        Set<MemberName> names = new HashSet<>();
        for (WalSender sender : p.server().senders()) {
            MemberStatus m = byName.get(sender.applicationName().toLowerCase(Locale.ROOT));
            if (m != null && sender.isStreaming()) {
                names.add(m.name());
            }
        }
        return names;
    }

    /// Whether the member is configured to stream from another member that streams from this
    /// primary.
    private static boolean cascades(
            ClusterView view, MemberStatus member, Set<MemberName> streaming) {
        Set<MemberName> visited = new HashSet<>();
        MemberName from = Upstreams.preferred(view, member.name(), member.tags());
        while (from != null && visited.add(from)) {
            if (streaming.contains(from)) {
                return true;
            }
            MemberStatus next = view.member(from);
            from = next == null ? null : next.tags().replicateFrom();
        }
        return false;
    }

    private static @Nullable Lsn position(WalSender sender, String synchronousCommit) {
        return switch (synchronousCommit) {
            case "remote_apply" -> sender.replay();
            case "remote_write" -> sender.write();
            default -> sender.flush();
        };
    }

    /// Current synchronous standbys come first unless others have a higher priority. `nofailover`
    /// members come last.
    private static List<Row> sorted(Map<MemberName, Row> rows) {
        Comparator<Row> best =
                Comparator.comparingInt(Row::priority)
                        .thenComparing(Row::syncState)
                        .thenComparing(Row::position)
                        .reversed()
                        .thenComparing(Row::name);
        return rows.values().stream()
                .sorted(Comparator.comparing(Row::noFailover).thenComparing(best))
                .toList();
    }

    /// Lag is measured against the most advanced standby, or against the primary if there is only
    /// one.
    private static List<Row> withinLag(DecisionContext d, LocalPostgres.Primary p, List<Row> rows) {
        long limit = d.seen.settings().maximumLagOnSyncnode();
        if (limit <= 0 || rows.isEmpty()) {
            return rows;
        }
        Lsn best =
                rows.size() == 1
                        ? p.position()
                        : rows.stream()
                                .map(Row::position)
                                .max(Comparator.naturalOrder())
                                .orElse(Lsn.ZERO);
        return rows.stream().filter(r -> best.minus(r.position()) <= limit).toList();
    }

    private static Set<MemberName> priorityActive(List<Row> rows, int wanted) {
        return rows.stream()
                .limit(wanted)
                .map(Row::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<MemberName> quorumActive(List<Row> rows, int wanted) {
        List<MemberName> active = new ArrayList<>();
        for (Row row : rows) {
            if (!row.noFailover() || active.size() < wanted) {
                active.add(row.name());
            }
        }
        return new TreeSet<>(active);
    }

    // ---- confirmations

    /// A standby is ready once it has all WAL that existed when the setting last changed. Every
    /// later commit was acknowledged under the current setting.
    private static SyncMemory remembered(
            DecisionContext d,
            ClusterView view,
            LocalPostgres.Primary p,
            List<Row> rows,
            boolean quorum) {
        SyncMemory before = d.memory.replication.sync();
        SyncNames running = SyncNames.parse(p.synchronousStandbyNames());
        Set<MemberName> listed = running.members();
        Set<MemberName> ready = new HashSet<>(before.ready());
        Lsn safe = before.safe();
        if (!before.names().equals(p.synchronousStandbyNames())) {
            safe = p.position();
            if (quorum || SyncNames.parse(before.names()).kind() == SyncNames.Kind.QUORUM) {
                // A single standby may lack commits that an earlier quorum confirmed.
                ready.clear();
            }
        }
        ready.removeIf(name -> listed.stream().noneMatch(name::sameStandby));
        for (Row row : rows) {
            if (listed.stream().noneMatch(row.name()::sameStandby)) {
                continue;
            }
            boolean reached = !row.position().isBefore(safe);
            boolean inKey =
                    !quorum
                            && view.sync().value().quorum() == 0
                            && view.sync().value().isLeader(d.me())
                            && view.sync().value().lists(row.name());
            boolean counts = row.syncState().equals(quorum ? "quorum" : "sync");
            if (inKey || (reached && counts)) {
                ready.add(row.name());
            }
        }
        return new SyncMemory(p.synchronousStandbyNames(), safe, ready);
    }
}
