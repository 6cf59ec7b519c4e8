package io.tamada.operations.health;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers;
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
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A guarantee that a cluster may give, such as "commits survive a failover", with the observation
/// that supports or refutes it.
///
/// @param id the name that programs read
/// @param holds null if it is unknown, because nothing was observed
public record Claim(String id, @Nullable Boolean holds, String observation) {

    /// Returns all claims about a cluster. Has no side effects.
    ///
    /// @param voters the servers of an embedded DCS; null for another DCS
    public static List<Claim> all(
            HealthFacts facts, ClusterHealth health, StoreServers.@Nullable Listing voters) {
        List<Claim> claims =
                new ArrayList<>(
                        List.of(
                                commitsSurvive(facts),
                                dcsSurvives(facts, voters),
                                writesSurvive(facts, health),
                                fromPeriodicCheck(
                                        health,
                                        facts,
                                        "commits_complete",
                                        "pg_stat_replication and pg_stat_activity",
                                        AlarmCode.COMMITS_BLOCKED,
                                        AlarmCode.COMMITS_WAITING),
                                fromPeriodicCheck(
                                        health,
                                        facts,
                                        "no_archive_backlog",
                                        "pg_stat_archiver and archive_status",
                                        AlarmCode.ARCHIVING_FAILED,
                                        AlarmCode.ARCHIVING_OFF,
                                        AlarmCode.WAL_NOT_ARCHIVED,
                                        AlarmCode.ARCHIVE_INCOMPLETE,
                                        AlarmCode.TIMELINE_GAP,
                                        AlarmCode.FOREIGN_TIMELINE),
                                fromPeriodicCheck(
                                        health,
                                        facts,
                                        "no_slot_backlog",
                                        "pg_replication_slots",
                                        AlarmCode.SLOT_RETAINS_WAL),
                                fromPeriodicCheck(
                                        health,
                                        facts,
                                        "no_expired_certificate",
                                        "the served and the configured certificates",
                                        AlarmCode.CERTIFICATE_EXPIRED),
                                new RehearsedRoutes(facts).claim()));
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
        List<String> reported =
                Objects.requireNonNullElse(
                        leader(facts).observed().slotsAhead(), SlotNames.logical(facts.settings()));
        return Stream.concat(reported.stream(), unlistedSlots(facts).stream()).distinct().toList();
    }

    /// Returns the permanent logical slots that the `status` key does not list yet. The next
    /// primary would create them again.
    private static List<String> unlistedSlots(HealthFacts facts) {
        return SlotNames.logical(facts.settings()).stream()
                .filter(name -> !facts.view().status().slots().containsKey(name))
                .toList();
    }

    private static Claim consumersSurvive(HealthFacts facts, List<String> ahead) {
        String id = "consumers_skip_nothing";
        if (leader(facts).observed().slotsAhead() == null) {
            return new Claim(id, null, "the leader has not reported on its logical slots");
        }
        List<String> unlisted = unlistedSlots(facts);
        if (!unlisted.isEmpty()) {
            return new Claim(
                    id,
                    false,
                    "the slots %s are not recorded in the DCS yet, so the next primary would create them again"
                            .formatted(unlisted));
        }
        return ahead.isEmpty()
                ? new Claim(id, true, "logical consumers wait for the synchronous standbys")
                : new Claim(
                        id,
                        false,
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
        String id = "commits_survive_failover";
        if (facts.settings().isStandbyCluster()) {
            return new Claim(id, true, "a standby cluster acknowledges no commits");
        }
        if (!facts.eligibility().isSynchronous()) {
            return new Claim(id, false, "synchronous replication is not active");
        }
        if (facts.view().failover() != null
                && facts.view().failover().value() instanceof FailoverRequest.Failover(var to)) {
            return new Claim(id, null, "a failover to " + to + " was requested");
        }
        for (MemberName standby : facts.view().sync().value().standbys()) {
            if (facts.report(standby).alarms().stream()
                    .anyMatch(alarm -> alarm.is(AlarmCode.ARCHIVE_UNGUARDED))) {
                return new Claim(
                        id,
                        null,
                        "the archive can replace the WAL of " + standby + " until it is restarted");
            }
        }
        MemberReport leader = leader(facts);
        // A leader publishes the acknowledged position only while all its commits wait for
        // standbys. While a timeline is reserved, a promotion is unfinished, and the position is
        // still that of the previous leader.
        if (leader.problem() != null
                && facts.view().status().acknowledged() != null
                && facts.view().status().reservation() == null) {
            return new Claim(
                    id,
                    true,
                    "the leader reports that all its commits wait for the synchronous standbys");
        }
        MemberObservations observed = leader.observed();
        String level = observed.synchronousCommit();
        if (level != null) {
            if (level.equals("local") || level.equals("off")) {
                return new Claim(id, false, "synchronous_commit is " + level + " on the leader");
            }
            List<String> scopes = observed.asynchronousCommit();
            if (leader.hasChecked(MemberObservations.COMMIT_CHECK) && scopes != null) {
                return scopes.isEmpty()
                        ? new Claim(
                                id,
                                true,
                                "the leader waits for the synchronous standbys, and synchronous_commit is not local or off by default")
                        : new Claim(
                                id,
                                false,
                                "synchronous_commit is local or off for " + scopes.getFirst());
            }
        }
        return new Claim(id, null, "the leader has not reported its synchronous_commit");
    }

    public static Claim dcsSurvives(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        String id = "dcs_outlives_leader";
        return switch (voters) {
            case null -> new Claim(id, null, "the servers of the DCS are not monitored");
            case StoreServers.Listing.Unknown(String problem) ->
                    new Claim(id, null, "the voters of the DCS could not be listed: " + problem);
            case StoreServers.Listing.Seen(var all) -> {
                // Assume that the leader runs a voter, unless it reports otherwise. If the leader
                // is unreachable, its voter is already counted as lost.
                MemberReport leader = leader(facts);
                boolean votes =
                        leader.problem() == null
                                && !Boolean.FALSE.equals(leader.observed().dcsVoter());
                long left =
                        all.stream().filter(StoreServers.Server::heard).count() - (votes ? 1 : 0);
                int majority = all.size() / 2 + 1;
                yield new Claim(
                        id,
                        left >= majority,
                        "%d of %d DCS voters would remain without the leader's host, and an election needs %d"
                                .formatted(left, all.size(), majority));
            }
        };
    }

    /// Checks that writes continue after the loss of the leader's host. A failover must succeed,
    /// and in strict mode the new primary also needs a synchronous standby.
    private static Claim writesSurvive(HealthFacts facts, ClusterHealth health) {
        String id = "writes_survive_host_loss";
        if (!health.failover().isPossible() || !health.failover().shortcomings().isEmpty()) {
            return new Claim(id, false, health.failover().sentence());
        }
        List<MemberName> standbys =
                facts.members().stream()
                        .filter(m ->
                                !facts.view().leader().isHeldBy(m.name())
                                        && !m.tags().noSync()
                                        && "streaming".equals(m.replicationState()))
                        .map(MemberStatus::name)
                        .toList();
        ReplicationMode mode = facts.settings().replication();
        if (mode.isSynchronous() && !facts.settings().isStandbyCluster()) {
            if (mode.isStrict() && standbys.size() < 2) {
                return new Claim(
                        id,
                        false,
                        "strict mode would block commits, because no other standby could become synchronous");
            }
            String delay = delayAfterFailover(facts, health.failover().candidates(), standbys);
            if (delay != null) {
                return mode.isStrict()
                        ? new Claim(
                                id,
                                false,
                                "after a failover, strict mode would block commits " + delay)
                        : new Claim(
                                id,
                                true,
                                "after a failover, commits would wait for up to 15 s, and then be stored on only one host "
                                        + delay);
            }
        }
        return new Claim(
                id,
                true,
                "a failover would succeed in about %d s, and commits would not be blocked"
                        .formatted(
                                FailoverTime.of(facts, health.failover())
                                        .orElseThrow()
                                        .toSeconds()));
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
                return "until %s has replayed its WAL: %s"
                        .formatted(
                                others.getFirst(), facts.report(others.getFirst()).replayDelay());
            }
        }
        return null;
    }

    private static MemberReport leader(HealthFacts facts) {
        MemberName name = facts.view().leaderName();
        return name == null ? MemberReport.unreachable("there is no leader") : facts.report(name);
    }

    /// Returns a claim that holds if every member has run a periodic check, and none has raised its
    /// alarms.
    ///
    /// @param alarms the codes that refute the claim; the first is also the name of its check
    private static Claim fromPeriodicCheck(
            ClusterHealth health,
            HealthFacts facts,
            String id,
            String source,
            AlarmCode... alarms) {
        for (ClusterHealth.Reason reason : health.reasons()) {
            if (Stream.of(alarms).anyMatch(reason.alarm()::is)) {
                return new Claim(id, false, reason.about() + ": " + reason.alarm().message());
            }
        }
        if (facts.servingLeader() == null) {
            return new Claim(id, null, "no leader is running");
        }
        List<String> unchecked =
                facts.view().members().keySet().stream()
                        .filter(name -> !facts.report(name).hasChecked(alarms[0].id()))
                        .map(MemberName::value)
                        .toList();
        return unchecked.isEmpty()
                ? new Claim(id, true, source + " on every member")
                : new Claim(id, null, "not checked on " + String.join(", ", unchecked));
    }
}
