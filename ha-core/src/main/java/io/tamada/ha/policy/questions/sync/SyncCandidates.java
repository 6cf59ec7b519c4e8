package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.election.PromotionObstacles;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.state.RequestState;
import io.tamada.ha.policy.state.Stalls;
import io.tamada.ha.policy.state.StandbyRow;
import io.tamada.ha.policy.state.SyncMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The standbys that may be synchronous now, and those that have confirmed.
///
/// @param active the standbys that should be synchronous in this mode
/// @param confirmed the active standbys that have all WAL from before the current setting took
///   effect
/// @param memory the confirmations to remember
public record SyncCandidates(Set<MemberName> active, Set<MemberName> confirmed, SyncMemory memory) {

    public static SyncCandidates of(
            DecisionInput k,
            ClusterView view,
            LocalPostgres.Primary p,
            boolean quorum,
            int wanted) {
        SiteOrder sites = SiteOrder.of(k);
        Stalls stalls = k.memory().replication().stalls();
        List<StandbyRow> rows = new ArrayList<>(stalls.ordered(eligible(k, view, p)));
        rows.sort(Comparator.comparing(row -> !isNextLeader(k, row)));
        List<StandbyRow> unreported = acknowledgingWithoutReport(k, view, p);
        // A quorum includes more standbys than wanted only if they can be promoted. Any of them may
        // acknowledge a commit, so the additional ones must also be in a preferred site.

        Set<MemberName> active = new TreeSet<>();
        if (k.memory().agent().mayMemberKeysReturn(k.seen())) {
            unreported.forEach(row -> active.add(row.name()));
        }
        for (StandbyRow row : rows) {
            if (active.size() < wanted
                    || (quorum
                            && row.mayLead()
                            && sites.prefers(row.site())
                            && stalls.standing(row) == Stalls.Standing.SOUND)) {
                active.add(row.name());
            }
        }
        // A standby whose agent is gone cannot be promoted, so it only stays if it is needed.
        for (StandbyRow row : unreported) {
            if (active.size() < wanted) {
                active.add(row.name());
            }
        }
        rows.addAll(unreported);
        SyncMemory memory = updatedMemory(k, view, p, rows, quorum);
        Set<MemberName> confirmed = new TreeSet<>(memory.ready());
        confirmed.retainAll(active);
        if (!quorum) {
            rows.stream()
                    .filter(row -> !row.syncState().equals("sync"))
                    .forEach(row -> confirmed.remove(row.name()));
        }
        return new SyncCandidates(active, confirmed, memory);
    }

    /// Whether this standby is the candidate of a switchover and has caught up. It is then chosen
    /// first; before that, commits would wait for it.
    private static boolean isNextLeader(DecisionInput k, StandbyRow row) {
        RequestState.Pending pending = k.memory().requests().pending();
        RequestState.Joining joining = pending == null ? null : pending.joining();
        return joining != null
                && joining.name().equals(row.name())
                && !row.position().isBefore(joining.position())
                && k.memory().replication().stalls().standing(row) != Stalls.Standing.STALLED;
    }

    // ---- streaming standbys

    /// Returns the standbys that may be synchronous, best first, whether or not they have stalled.
    public static List<StandbyRow> eligible(
            DecisionInput k, ClusterView view, LocalPostgres.Primary p) {
        return SiteOrder.of(k).apply(withinLag(k, p, rows(k, view, p)));
    }

    private static List<StandbyRow> rows(
            DecisionInput k, ClusterView view, LocalPostgres.Primary p) {
        Map<String, MemberStatus> byName = new HashMap<>();
        for (MemberStatus m : view.members().values()) {
            byName.put(m.name().value().toLowerCase(Locale.ROOT), m);
        }
        Map<MemberName, StandbyRow> rows = new HashMap<>();
        Set<MemberName> streaming = new HashSet<>();
        for (WalSender sender : p.server().senders()) {
            MemberStatus m = byName.get(sender.applicationName().toLowerCase(Locale.ROOT));
            if (m != null && sender.isStreaming()) {
                streaming.add(m.name());
                Lsn position = position(sender, p.synchronousCommit());
                if (position != null && m.isRunning() && !m.tags().noSync() && !hasDiverged(p, m)) {
                    rows.put(
                            m.name(),
                            new StandbyRow(
                                    m.name(),
                                    m.tags(),
                                    PromotionObstacles.mayLead(m),
                                    m.site(),
                                    sender.syncState(),
                                    position));
                }
            }
        }
        rows.remove(k.me());
        rows.keySet().removeAll(ApplicationNameConflicts.excluded(k, view));
        rows.values().removeIf(row -> isAboutToCascade(view, row, streaming));
        return sorted(rows);
    }

    /// Whether the member has diverged from this primary. Such a standby keeps connecting until its
    /// agent removes the upstream, and is `streaming` for a moment each time. Only a member that
    /// publishes a lineage is known to publish its timeline and position together.
    private static boolean hasDiverged(LocalPostgres.Primary p, MemberStatus member) {
        Lsn end = member.replayed() != null ? member.replayed() : member.position();
        return end != null
                && (member.lineage().isKnown() || !Eligibility.receivesWal(member))
                && Eligibility.hasDiverged(p.history(), Timelines.number(member.timeline()), end);
    }

    /// Returns the synchronous standbys that acknowledge commits, although no member key reports
    /// that they run.
    private static List<StandbyRow> acknowledgingWithoutReport(
            DecisionInput k, ClusterView view, LocalPostgres.Primary p) {
        List<StandbyRow> rows = new ArrayList<>();
        for (MemberName name : view.sync().value().standbys()) {
            MemberStatus member = view.member(name);
            if ((member == null || (!member.isRunning() && !member.tags().noSync()))
                    && AbsentStandbys.stillAcknowledges(k, view, name)
                    && !ApplicationNameConflicts.excluded(k, view).contains(name)) {
                p.server().senders().stream()
                        .filter(s ->
                                s.isStreaming()
                                        && s.applicationName().equalsIgnoreCase(name.value()))
                        .findFirst()
                        .ifPresent(s ->
                                rows.add(
                                        new StandbyRow(
                                                name,
                                                Tags.NONE,
                                                true,
                                                null,
                                                s.syncState(),
                                                Objects.requireNonNullElse(
                                                        position(s, p.synchronousCommit()),
                                                        Lsn.ZERO))));
            }
        }
        return rows;
    }

    /// Whether the standby is about to switch from this primary to its `replicatefrom` member,
    /// which it does once that member receives this primary's WAL.
    private static boolean isAboutToCascade(
            ClusterView view, StandbyRow row, Set<MemberName> streaming) {
        MemberName relay = Upstreams.replicateFromMember(view, row.name(), row.tags());
        return relay != null
                && !Collections.disjoint(streaming, Upstreams.chain(view, relay))
                && (streaming.contains(relay) || Eligibility.receivesWal(view.member(relay)));
    }

    private static @Nullable Lsn position(WalSender sender, String synchronousCommit) {
        return switch (synchronousCommit) {
            case "remote_apply" -> sender.replay();
            case "remote_write" -> sender.write();
            default -> sender.flush();
        };
    }

    /// Sorts the standbys, best first. Current synchronous standbys come first unless others have a
    /// higher priority. Members that cannot be promoted come last.
    private static List<StandbyRow> sorted(Map<MemberName, StandbyRow> rows) {
        Comparator<StandbyRow> best =
                Comparator.comparingInt((StandbyRow row) -> row.tags().syncPriority())
                        .thenComparing(StandbyRow::syncState)
                        .thenComparing(StandbyRow::position)
                        .reversed()
                        .thenComparing(StandbyRow::name);
        return rows.values().stream()
                .sorted(
                        Comparator.comparing((StandbyRow row) -> !row.mayLead())
                                .thenComparing(best))
                .toList();
    }

    /// Removes the standbys that lag by more than `maximum_lag_on_syncnode`. Lag is measured
    /// against the most advanced standby, or against the primary if there is only one.
    private static List<StandbyRow> withinLag(
            DecisionInput k, LocalPostgres.Primary p, List<StandbyRow> rows) {
        long limit = k.seen().settings().maximumLagOnSyncnode();
        if (limit <= 0 || rows.isEmpty()) {
            return rows;
        }
        Lsn ahead = Collections.max(rows, Comparator.comparing(StandbyRow::position)).position();
        Lsn best = rows.size() == 1 ? p.position() : ahead;
        return rows.stream().filter(r -> best.minus(r.position()) <= limit).toList();
    }

    // ---- confirmations

    /// Updates the set of ready standbys. A standby is ready once it has all WAL that existed when
    /// the setting last changed. Every later commit was acknowledged under the current setting.
    private static SyncMemory updatedMemory(
            DecisionInput k,
            ClusterView view,
            LocalPostgres.Primary p,
            List<StandbyRow> rows,
            boolean quorum) {
        SyncMemory before = k.memory().replication().sync();
        SyncNames running = SyncNames.parse(p.synchronousStandbyNames());
        Set<MemberName> listed = running.members();
        Set<MemberName> ready = new HashSet<>(before.ready());
        Lsn safe = before.safe();
        SyncState key = view.sync().value();
        if (!before.names().equals(p.synchronousStandbyNames())) {
            safe = p.position();
            if (quorum || SyncNames.parse(before.names()).kind() == SyncNames.Kind.QUORUM) {
                // A single standby may lack commits that an earlier quorum confirmed.
                ready.clear();
            }
        }
        ready.removeIf(name -> listed.stream().noneMatch(name::sameStandby));
        for (StandbyRow row : rows) {
            if (listed.stream().noneMatch(row.name()::sameStandby)) {
                continue;
            }
            boolean reached = !row.position().isBefore(safe);
            boolean inKey =
                    !quorum && key.quorum() == 0 && key.isLeader(k.me()) && key.lists(row.name());
            boolean counts = row.syncState().equals(quorum ? "quorum" : "sync");
            if (inKey || (reached && counts)) {
                ready.add(row.name());
            }
        }
        return new SyncMemory(p.synchronousStandbyNames(), safe, ready);
    }
}
