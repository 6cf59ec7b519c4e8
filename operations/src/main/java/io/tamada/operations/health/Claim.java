package io.tamada.operations.health;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.operations.protocol.MemberObservations;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A guarantee that a cluster may give, such as "commits survive a failover", with the observation
/// that supports or refutes it.
///
/// @param id the name that programs read
/// @param holds null if it is unknown, because nothing was observed
public record Claim(String id, @Nullable Boolean holds, String observation) {

    /// A guarantee that is yet to be judged.
    record Guarantee(String id) {
        Claim holds(String observation) {
            return new Claim(id, true, observation);
        }

        Claim fails(String observation) {
            return new Claim(id, false, observation);
        }

        Claim unknown(String why) {
            return new Claim(id, null, why);
        }
    }

    /// A guarantee that holds if every member has run a periodic check, and none has raised its
    /// alarms.
    ///
    /// @param alarms the codes that refute it; the first is also the name of its check
    private record Monitored(String id, String source, List<AlarmCode> alarms) {
        Claim judge(HealthFacts facts, ClusterHealth health) {
            Guarantee guarantee = new Guarantee(id);
            for (ClusterHealth.Reason reason : health.reasons()) {
                if (alarms.stream().anyMatch(reason.alarm()::is)) {
                    return guarantee.fails(reason.about() + ": " + reason.alarm().message());
                }
            }
            // A note that leaves the cluster healthy is not among the reasons.
            for (MemberStatus member : facts.members()) {
                for (Alarm alarm : facts.alarms(member)) {
                    if (alarms.stream().anyMatch(alarm::is)) {
                        return guarantee.fails(member.name().value() + ": " + alarm.message());
                    }
                }
            }
            if (facts.servingLeader() == null) {
                return guarantee.unknown("no leader is running");
            }
            List<String> unchecked =
                    facts.view().members().keySet().stream()
                            .filter(name -> !facts.report(name).hasChecked(alarms.getFirst().id()))
                            .map(MemberName::value)
                            .toList();
            return unchecked.isEmpty()
                    ? guarantee.holds(source + " on every member")
                    : guarantee.unknown("not checked on " + String.join(", ", unchecked));
        }
    }

    private static final List<Monitored> MONITORED =
            List.of(
                    new Monitored(
                            "commits_complete",
                            "pg_stat_replication and pg_stat_activity",
                            List.of(AlarmCode.COMMITS_BLOCKED, AlarmCode.COMMITS_WAITING)),
                    new Monitored(
                            "no_archive_backlog",
                            "pg_stat_archiver and archive_status",
                            List.of(
                                    AlarmCode.ARCHIVING_FAILED,
                                    AlarmCode.ARCHIVING_OFF,
                                    AlarmCode.WAL_NOT_ARCHIVED,
                                    AlarmCode.ARCHIVE_INCOMPLETE,
                                    AlarmCode.TIMELINE_GAP,
                                    AlarmCode.FOREIGN_TIMELINE)),
                    new Monitored(
                            "no_slot_backlog",
                            "pg_replication_slots",
                            List.of(AlarmCode.SLOT_RETAINS_WAL)),
                    new Monitored(
                            "no_expired_certificate",
                            "the served and the configured certificates",
                            List.of(AlarmCode.CERTIFICATE_EXPIRED)));

    /// Returns all claims about a cluster. Has no side effects.
    ///
    /// @param voters the servers of an embedded DCS; null for another DCS
    public static List<Claim> all(
            HealthFacts facts, ClusterHealth health, StoreServers.@Nullable Listing voters) {
        List<Claim> claims = new ArrayList<>();
        claims.add(commitsSurvive(facts));
        claims.add(dcsSurvives(facts, voters));
        claims.add(writesSurvive(facts, health.failover()));
        MONITORED.forEach(guarantee -> claims.add(guarantee.judge(facts, health)));
        claims.add(new RehearsedRoutes(facts).claim());
        MemberName leader = facts.view().leaderName();
        String site = leader == null ? null : Sites.of(facts.view(), leader);
        if (site != null && !facts.settings().isStandbyCluster()) {
            claims.add(commitsSurviveSite(facts, site));
        }
        List<String> ahead = slotsAhead(facts);
        if (!ahead.isEmpty() || !SlotNames.logical(facts.settings()).isEmpty()) {
            claims.add(consumersSurvive(facts, ahead));
        }
        return List.copyOf(claims);
    }

    /// Returns the logical slots whose consumers are not known to be safe from skipping changes.
    public static List<String> slotsAhead(HealthFacts facts) {
        List<String> reported = facts.leaderReport().observed().slotsAhead();
        List<String> ahead = reported == null ? SlotNames.logical(facts.settings()) : reported;
        return Stream.concat(ahead.stream(), unlistedSlots(facts).stream()).distinct().toList();
    }

    /// Returns the permanent logical slots that the `status` key does not list yet. The next
    /// primary would create them again.
    private static List<String> unlistedSlots(HealthFacts facts) {
        return SlotNames.logical(facts.settings()).stream()
                .filter(name -> !facts.view().status().slots().containsKey(name))
                .toList();
    }

    private static Claim consumersSurvive(HealthFacts facts, List<String> ahead) {
        Guarantee guarantee = new Guarantee("consumers_skip_nothing");
        if (facts.leaderReport().observed().slotsAhead() == null) {
            return guarantee.unknown("the leader has not reported on its logical slots");
        }
        List<String> unlisted = unlistedSlots(facts);
        if (!unlisted.isEmpty()) {
            return guarantee.fails(
                    "the slots %s are not recorded in the DCS yet, so the next primary would create them again"
                            .formatted(unlisted));
        }
        if (ahead.isEmpty()) {
            return guarantee.holds("logical consumers wait for the synchronous standbys");
        }
        return guarantee.fails(
                "the consumers of %s can get commits that no standby has; preventing that requires PostgreSQL 17.11 or 18.6, a synchronous mode, the slot option failover, synchronized_standby_slots, and no ALTER SYSTEM, ROLE or DATABASE for output_plugin_libraries"
                        .formatted(ahead));
    }

    /// Checks that commits survive the loss of the leader's site. A standby without a site is
    /// assumed to be in that site.
    private static Claim commitsSurviveSite(HealthFacts facts, String site) {
        String id = "commits_survive_site_loss";
        Claim failover = commitsSurvive(facts);
        if (!failover.isProven()) {
            return new Claim(id, failover.holds, failover.observation);
        }
        var sync = facts.view().sync().value();
        int needed = sync.standbys().size() - sync.quorum();
        long local =
                sync.standbys().stream()
                        .map(name -> Sites.of(facts.view(), name))
                        .filter(other -> other == null || other.equals(site))
                        .count();
        return new Claim(
                id,
                local < needed,
                "a commit needs %d of the synchronous standbys, of which %d would be lost with site %s"
                        .formatted(needed, local, site));
    }

    /// Whether the claim was observed to be true.
    public boolean isProven() {
        return Boolean.TRUE.equals(holds);
    }

    public static Claim commitsSurvive(HealthFacts facts) {
        Guarantee guarantee = new Guarantee("commits_survive_failover");
        if (facts.settings().isStandbyCluster()) {
            return guarantee.holds("a standby cluster acknowledges no commits");
        }
        if (!facts.eligibility().isSynchronous()) {
            return guarantee.fails("synchronous replication is not active");
        }
        if (facts.view().failover() != null
                && facts.view().failover().value() instanceof FailoverRequest.Failover(var to)) {
            return guarantee.unknown("a failover to " + to + " was requested");
        }
        for (MemberName standby : facts.view().sync().value().standbys()) {
            if (facts.report(standby).has(AlarmCode.ARCHIVE_UNGUARDED)) {
                return guarantee.unknown(
                        "the archive can replace the WAL of " + standby + " until it is restarted");
            }
        }
        MemberReport leader = facts.leaderReport();
        // A leader publishes the acknowledged position only while all its commits wait for
        // standbys. While a timeline is reserved, a promotion is unfinished, and the position is
        // still that of the previous leader.
        if (leader.problem() != null
                && facts.view().status().acknowledged() != null
                && facts.view().status().reservation() == null) {
            return guarantee.holds(
                    "the leader reports that all its commits wait for the synchronous standbys");
        }
        String level = leader.observed().synchronousCommit();
        if ("local".equals(level) || "off".equals(level)) {
            return guarantee.fails("synchronous_commit is " + level + " on the leader");
        }
        List<String> scopes = leader.observed().asynchronousCommit();
        if (level == null
                || scopes == null
                || !leader.hasChecked(MemberObservations.COMMIT_CHECK)) {
            return guarantee.unknown("the leader has not reported its synchronous_commit");
        }
        if (!scopes.isEmpty()) {
            return guarantee.fails("synchronous_commit is local or off for " + scopes.getFirst());
        }
        return guarantee.holds(
                "the leader waits for the synchronous standbys, and synchronous_commit is not local or off by default");
    }

    public static Claim dcsSurvives(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        Guarantee guarantee = new Guarantee("dcs_outlives_leader");
        return switch (voters) {
            case null -> guarantee.unknown("the servers of the DCS are not monitored");
            case StoreServers.Listing.Unknown(String problem) ->
                    guarantee.unknown("the voters of the DCS could not be listed: " + problem);
            case StoreServers.Listing.Seen(var all) -> {
                // Assume that the leader runs a voter, unless it reports otherwise. If the leader
                // is unreachable, its voter is already counted as lost.
                MemberReport leader = facts.leaderReport();
                boolean votes =
                        leader.problem() == null
                                && !Boolean.FALSE.equals(leader.observed().dcsVoter());
                long left =
                        all.stream().filter(StoreServers.Server::heard).count() - (votes ? 1 : 0);
                int majority = all.size() / 2 + 1;
                String count =
                        "%d of %d DCS voters would remain without the leader's host, and an election needs %d"
                                .formatted(left, all.size(), majority);
                yield left >= majority ? guarantee.holds(count) : guarantee.fails(count);
            }
        };
    }

    /// Checks that writes continue after the loss of the leader's host. A failover must succeed,
    /// and in strict mode the new primary also needs a synchronous standby.
    private static Claim writesSurvive(HealthFacts facts, FailoverOutlook failover) {
        Guarantee guarantee = new Guarantee("writes_survive_host_loss");
        if (!failover.isPossible() || !failover.shortcomings().isEmpty()) {
            return guarantee.fails(failover.sentence());
        }
        List<MemberName> standbys =
                facts.members().stream()
                        .filter(m -> !facts.view().leader().isHeldBy(m.name()))
                        .filter(m -> !m.tags().noSync() && "streaming".equals(m.replicationState()))
                        .map(MemberStatus::name)
                        .toList();
        ReplicationMode mode = facts.settings().replication();
        if (mode.isSynchronous() && !facts.settings().isStandbyCluster()) {
            if (mode.isStrict() && standbys.size() < 2) {
                return guarantee.fails(
                        "strict mode would block commits, because no other standby could become synchronous");
            }
            String delay = delayAfterFailover(facts, failover.candidates(), standbys);
            if (delay != null && mode.isStrict()) {
                return guarantee.fails(
                        "after a failover, strict mode would block commits " + delay);
            }
            if (delay != null) {
                return guarantee.holds(
                        "after a failover, commits would wait for up to 15 s, and then be stored on only one host "
                                + delay);
            }
        }
        return guarantee.holds(
                "a failover would succeed in about %d s, and commits would not be blocked"
                        .formatted(FailoverTime.of(facts, failover).orElseThrow().toSeconds()));
    }

    /// Describes how a replay delay would hold up commits after a failover. A standby connects to a
    /// new primary only when it has replayed all its WAL.
    ///
    /// @return null if every candidate would have a standby that replays at once, or none at all
    private static @Nullable String delayAfterFailover(
            HealthFacts facts, List<String> candidates, List<MemberName> standbys) {
        for (String candidate : candidates) {
            List<MemberName> others =
                    standbys.stream().filter(name -> !name.value().equals(candidate)).toList();
            if (!others.isEmpty()
                    && others.stream().allMatch(name -> facts.report(name).replayDelay() != null)) {
                MemberName first = others.getFirst();
                return "until "
                        + first
                        + " has replayed its WAL: "
                        + facts.report(first).replayDelay();
            }
        }
        return null;
    }
}
