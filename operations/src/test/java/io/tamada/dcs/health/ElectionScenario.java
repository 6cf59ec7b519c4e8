package io.tamada.dcs.health;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A cluster without a leader, in which each survivor runs the real policy on the same facts. The
/// second timeline branches off the first at [#FORK].
///
/// @param acknowledged `acknowledged_lsn`; null for none
record ElectionScenario(
        Keys keys,
        String mode,
        long lagMax,
        @Nullable Long acknowledged,
        List<Survivor> survivors) {

    static final long FORK = 512;

    /// The last leader, which is lost unless a survivor has its name.
    static final MemberName LEADER = MemberName.of("leader");

    private static final SystemId SYSTEM = new SystemId("7000000000000000001");
    private static final TimelineHistory SWITCHED =
            new TimelineHistory(
                    List.of(new TimelineHistory.Switch(Timeline.FIRST, Lsn.of(FORK), "", "", "")));
    private static final DcsCapabilities DCS =
            new DcsCapabilities(
                    true,
                    DcsCapabilities.Expiry.STORE,
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    true,
                    false);
    private static final Duration TTL = Duration.ofSeconds(30);

    /// What the DCS shows of the second timeline.
    enum Keys {
        NOTHING,
        RESERVED,
        PUBLISHED
    }

    /// What is special about a survivor.
    enum Trait {
        NONE,
        PREFERRED,
        NOFAILOVER,
        NO_WATCHDOG,
        NO_DCS,
        REPLAYING
    }

    record Survivor(
            MemberName name, int timeline, long position, boolean synchronous, Trait trait) {

        Lineage lineage() {
            return ElectionScenario.lineage(timeline);
        }

        Map<String, Object> tags() {
            return Map.of(
                    "failover_priority",
                    trait == Trait.PREFERRED ? 2 : trait == Trait.NOFAILOVER ? 0 : 1);
        }

        /// Returns its `GET /patroni`.
        MemberReport report() {
            Map<String, Object> own = new HashMap<>(Map.of("lineage", lineage().toString()));
            switch (trait) {
                case NO_WATCHDOG -> own.put("promotion_obstacles", List.of("watchdog"));
                case NO_DCS -> own.put("dcs_unreachable", true);
                case REPLAYING -> own.put("replaying", true);
                case NONE, PREFERRED, NOFAILOVER -> {}
            }
            Map<String, @Nullable Object> document = new HashMap<>();
            document.putAll(
                    Map.of(
                            "state",
                            "running",
                            "role",
                            "replica",
                            "timeline",
                            timeline,
                            "xlog",
                            Map.of("replayed_location", position),
                            "tags",
                            tags(),
                            "watchdog_failed",
                            trait == Trait.NO_WATCHDOG,
                            "tamada",
                            own));
            return new MemberReport(document, null);
        }
    }

    private static Lineage lineage(int timeline) {
        return Lineage.parse(timeline == 1 ? "1@0/0" : "1@0/0 2@0/200#10");
    }

    ClusterSettings settings() {
        return ClusterSettings.of(
                ConfigDocument.of(
                        Map.of("synchronous_mode", mode, "maximum_lag_on_failover", lagMax)));
    }

    ClusterView view() {
        ClusterStatus status =
                new ClusterStatus(
                        Lsn.of(keys == Keys.RESERVED ? FORK : 1000),
                        Map.of(),
                        Set.of(),
                        lineage(keys == Keys.PUBLISHED ? 2 : 1),
                        keys == Keys.RESERVED
                                ? new ClusterStatus.Reservation(Timeline.of(2), LEADER)
                                : null);
        ClusterView.Builder view =
                ClusterView.builder()
                        .initialized(SYSTEM)
                        .history(keys == Keys.PUBLISHED ? SWITCHED : null)
                        .status(
                                status.withAcknowledged(
                                        acknowledged == null ? null : Lsn.of(acknowledged)));
        survivors.forEach(s ->
                view.member(
                        MemberStatus.builder(s.name)
                                .apiUrl("http://" + s.name)
                                .timeline(Timeline.of(s.timeline))
                                .build()));
        List<MemberName> voters =
                survivors.stream()
                        .filter(s -> s.synchronous && !s.name.equals(LEADER))
                        .map(Survivor::name)
                        .toList();
        if (!mode.equals("off")) {
            view.sync(
                    SyncState.of(
                            LEADER,
                            voters,
                            mode.equals("quorum") ? Math.max(0, voters.size() - 1) : 0));
        }
        return view.build();
    }

    Map<MemberName, MemberReport> reports() {
        return survivors.stream().collect(Collectors.toMap(Survivor::name, Survivor::report));
    }

    /// Runs the race on each survivor that reaches the DCS.
    ///
    /// @return how long after the loss of the leader each one requests the lease, if it does
    Map<MemberName, Duration> race() {
        Map<MemberName, Duration> requests = new TreeMap<>();
        ClusterView view = view();
        ClusterSettings settings = settings();
        for (Survivor me : survivors) {
            Memory memory = Memory.EMPTY;
            // The first cycle sees the leader, and the second makes the position final.
            for (Duration age :
                    List.of(
                            Duration.ofSeconds(-1),
                            Duration.ZERO,
                            Duration.ofSeconds(7),
                            TTL,
                            Duration.ofMinutes(10))) {
                ClusterView seen =
                        age.isNegative() ? view.toBuilder().leader(LEADER).build() : view;
                Step last = cycle(me, settings, seen, memory, TTL.multipliedBy(2).plus(age));
                memory = last.memory();
                if (last.decision().rule() == Rule.WIN_RACE && me.trait != Trait.NO_DCS) {
                    requests.put(me.name, age);
                    break;
                }
            }
        }
        return requests;
    }

    /// Decides until something other than a request to the peers is due. While there is a leader
    /// the server is still starting, so the member only takes note of the view.
    private Step cycle(
            Survivor me, ClusterSettings settings, ClusterView view, Memory before, Duration now) {
        Evidence evidence = Evidence.NONE;
        Memory memory = before;
        while (true) {
            Step step = new HaPolicy().decide(observe(me, settings, view, memory, evidence, now));
            memory = step.memory();
            if (step.decision() instanceof Decision.AskRecords(Rule asking, var asked)) {
                evidence = evidence.with(asking, new Outcome.OfRecords(records(asked, view)));
                continue;
            }
            if (!(step.decision() instanceof Decision.AskPeers(Rule rule, var peers))) {
                return step;
            }
            Map<MemberName, MemberReport> reports = reports();
            evidence =
                    evidence.with(rule, Outcome.NONE)
                            .withPeers(
                                    peers.stream()
                                            .collect(
                                                    Collectors.toMap(
                                                            Peer::name,
                                                            p ->
                                                                    reports.getOrDefault(
                                                                                    p.name(),
                                                                                    MemberReport
                                                                                            .unreachable(
                                                                                                    "lost"))
                                                                            .answer())));
        }
    }

    /// Every survivor has seen the same DCS.
    private Map<MemberName, ClusterRecord> records(Set<Peer> asked, ClusterView view) {
        return asked.stream()
                .map(Peer::name)
                .filter(reports()::containsKey)
                .collect(Collectors.toMap(name -> name, _ -> ClusterRecord.of(view)));
    }

    private Observation observe(
            Survivor me,
            ClusterSettings settings,
            ClusterView view,
            Memory memory,
            Evidence evidence,
            Duration now) {
        var server =
                new LocalPostgres.Server(
                        SYSTEM,
                        170_000,
                        Instant.EPOCH,
                        Timeline.of(me.timeline),
                        true,
                        PendingRestart.NONE,
                        List.of(),
                        Map.of());
        Lsn at = Lsn.of(me.position);
        LocalPostgres postgres =
                view.isLeaderless()
                        ? new LocalPostgres.Standby(
                                server,
                                me.trait == Trait.REPLAYING ? Lsn.ZERO : at,
                                at,
                                null,
                                false,
                                null,
                                Upstream.none(),
                                null)
                        : new LocalPostgres.Starting(null, true, null, Duration.ZERO);
        var data =
                new DataFacts(
                        Set.of(),
                        me.timeline == 1 ? TimelineHistory.EMPTY : SWITCHED,
                        DataFacts.Interrupted.NOTHING,
                        false,
                        me.lineage(),
                        me.timeline);
        ClusterView stored =
                view.isLeaderless() || !me.name.equals(LEADER)
                        ? view
                        : view.toBuilder().leader(LeaderKey.free()).build();
        return new Observation(
                MemberSettings.of(me.name, "http://" + me.name, "postgres://" + me.name)
                        .withTags(new Tags(me.tags())),
                settings,
                settings.document(),
                new StoreAnswer.Seen(stored),
                DCS,
                postgres,
                null,
                false,
                TaskView.IDLE,
                List.of(),
                me.trait != Trait.NO_WATCHDOG,
                Duration.ZERO,
                PostgresFacts.builder().data(data).build(),
                UpgradeView.NONE,
                null,
                null,
                false,
                evidence,
                memory,
                now.toNanos(),
                Instant.EPOCH);
    }
}
