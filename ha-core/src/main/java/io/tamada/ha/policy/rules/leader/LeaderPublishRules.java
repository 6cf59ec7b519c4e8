package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.LosslessEnds;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.slots.LostSlots;
import io.tamada.ha.policy.questions.sync.AcknowledgedWal;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.lease.FailsafeListRules;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rules for publishing the timeline history, WAL positions and failsafe list. The leader writes
/// each key only when it changes.
record LeaderPublishRules(DecisionContext d, ClusterView view) {

    private static final DateTimeFormatter SWITCH_TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSxxx");

    @Nullable Decision decide() {
        TimelineHistory history = history();
        if (history != null
                && !history.equals(view.history())
                && d.hasNotFired(Rule.PUBLISH_HISTORY)) {
            return d.overwrite(Rule.PUBLISH_HISTORY, new DcsEntry.History(history));
        }
        ClusterStatus own = status();
        Lsn acknowledged =
                d.seen.postgres() instanceof LocalPostgres.Primary p
                        ? AcknowledgedWal.end(d, view, p)
                        : null;
        // The timelines of a standby cluster are those of its source.
        Timeline timeline = d.standbyCluster() ? null : d.seen.postgres().timeline();
        ClusterStatus status =
                own == null
                        ? null
                        : Sites.withCurrent(own, d.seen.site())
                                .withAcknowledged(acknowledged)
                                .withLosslessEnds(LosslessEnds.earlierThan(view.status(), timeline))
                                .withAuthor(d.standbyCluster() ? null : d.me());
        if (status != null && !status.equals(view.status()) && d.hasNotFired(Rule.PUBLISH_STATUS)) {
            return d.overwrite(Rule.PUBLISH_STATUS, new DcsEntry.Status(status));
        }
        return FailsafeListRules.keepUpToDate(d, view);
    }

    // ---- history

    /// Returns the history to publish; null if there is no change.
    private @Nullable TimelineHistory history() {
        if (d.seen.postgres() instanceof LocalPostgres.Standby s && d.standbyCluster()) {
            return withoutAbandonedTimelines(view.history(), s);
        }
        if (!(d.seen.postgres() instanceof LocalPostgres.Primary p) || p.timeline() == null) {
            return null;
        }
        TimelineHistory stored = view.history();
        int timeline = p.timeline().value();
        if (timeline == 1) {
            return stored == null || stored.isEmpty() ? null : TimelineHistory.EMPTY;
        }
        if (stored != null
                && !stored.isEmpty()
                && view.timeline() == timeline
                && stored.last().isComplete()
                && (p.history() == null
                        || p.history().isEmpty()
                        || Timelines.isSame(stored.last(), p.history().last()))) {
            return null;
        }
        return p.history() == null ? null : annotated(p.history(), stored);
    }

    /// Returns the history that a standby leader publishes. A standby cluster follows the timelines
    /// of its source. Its own later history was abandoned and is removed, because it would exclude
    /// all members from the race once the cluster is promoted.
    private static @Nullable TimelineHistory withoutAbandonedTimelines(
            @Nullable TimelineHistory stored, LocalPostgres.Standby leader) {
        Timeline now = leader.server().timeline();
        if (stored == null || now == null || !leader.isStreaming()) {
            return null;
        }
        return new TimelineHistory(
                stored.switches().stream().filter(s -> s.parent().isBefore(now)).toList());
    }

    /// Adds the details that only the DCS has to the server's history: the time of each switch and
    /// the promoted member.
    private TimelineHistory annotated(TimelineHistory local, @Nullable TimelineHistory stored) {
        List<TimelineHistory.Switch> lines = new ArrayList<>();
        for (TimelineHistory.Switch line : local.switches()) {
            boolean newest = line.equals(local.last());
            // The stored line is not reused if it names another member, whose abandoned timeline
            // may have begun at the same position as this member's.
            TimelineHistory.Switch known =
                    newest
                                    && hasOwnReservation()
                                    && stored != null
                                    && !stored.isEmpty()
                                    && !d.me().value().equals(stored.last().newLeader())
                            ? null
                            : known(stored, line);
            String time = known != null && known.time() != null ? known.time() : line.time();
            if (time == null && newest) {
                time = SWITCH_TIME_FORMAT.format(d.seen.wall().atOffset(ZoneOffset.UTC));
            }
            String leader = known != null ? known.newLeader() : newest ? d.me().value() : null;
            lines.add(
                    new TimelineHistory.Switch(
                            line.parent(), line.at(), line.reason(), time, leader));
        }
        int most = d.seen.settings().maxTimelinesHistory();
        int dropped = most > 0 ? Math.max(0, lines.size() - most) : 0;
        return new TimelineHistory(lines.subList(dropped, lines.size()));
    }

    private boolean hasOwnReservation() {
        ClusterStatus.Reservation reservation = view.status().reservation();
        return reservation != null && reservation.member().equals(d.me());
    }

    private static TimelineHistory.@Nullable Switch known(
            @Nullable TimelineHistory stored, TimelineHistory.Switch line) {
        if (stored == null) {
            return null;
        }
        return stored.switches().stream()
                .filter(s -> Timelines.isSame(s, line))
                .findFirst()
                .orElse(null);
    }

    // ---- status

    private @Nullable ClusterStatus status() {
        Lsn position =
                switch (d.seen.postgres()) {
                    case LocalPostgres.Primary p -> p.position();
                    case LocalPostgres.Standby s -> s.position();
                    case LocalPostgres.NoData _,
                            LocalPostgres.Stopped _,
                            LocalPostgres.Starting _,
                            LocalPostgres.Stopping _,
                            LocalPostgres.Unresponsive _ ->
                            null;
                };
        LocalPostgres.Server server = d.seen.postgres().running();
        if (position == null || server == null) {
            return null;
        }
        // A standby cluster's timelines are those of its source.
        Lineage lineage = d.standbyCluster() ? Lineage.UNKNOWN : d.seen.data().lineage().recent();
        if (server.version() < 110_000) {
            Map<String, Lsn> known = new TreeMap<>();
            LostSlots.markWithoutPosition(d, view, server, known);
            return new ClusterStatus(position, known, view.status().retainSlots(), lineage, null);
        }
        Map<String, Lsn> slots = new TreeMap<>();
        server.slots()
                .forEach((name, facts) -> {
                    // PostgreSQL still shows a slot as synced after a promotion, so synced slots
                    // are left out only in a standby cluster.
                    if (facts.position() != null && !(facts.synced() && d.standbyCluster())) {
                        slots.put(name, facts.position());
                    }
                });
        LostSlots.markWithoutPosition(d, view, server, slots);
        // The leader publishes its redo point as its own slot, because after a failover it may need
        // a rewind and the WAL from that point.
        Lsn redo = d.standbyCluster() ? null : d.seen.facts().redo();
        slots.put(SlotNames.of(d.me()), redo == null ? position : redo);
        return new ClusterStatus(position, slots, retained(), lineage, null);
    }

    /// Returns the slots of members seen within `member_slots_ttl`, excluding permanent slots.
    private Set<String> retained() {
        long ttl = d.seen.settings().memberSlotsTtl().toNanos();
        if (ttl == 0) {
            return Set.of();
        }
        Map<String, Long> seen = new HashMap<>(d.memory.leader.slotsSeen());
        view.status().retainSlots().forEach(name -> seen.putIfAbsent(name, d.seen.now()));
        view.members().values().stream()
                .filter(m -> !m.tags().noStream())
                .forEach(m -> seen.put(SlotNames.of(m.name()), d.seen.now()));
        seen.values().removeIf(at -> d.seen.now() - at > ttl);
        Map<String, SlotDefinition> permanent = d.seen.settings().permanentSlots();
        seen.keySet().removeIf(name -> permanent.get(name) instanceof SlotDefinition.Physical);
        d.memory.leader = d.memory.leader.withSlotsSeen(seen);
        return seen.keySet();
    }
}
