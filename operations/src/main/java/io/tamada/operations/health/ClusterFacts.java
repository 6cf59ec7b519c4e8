package io.tamada.operations.health;

import io.tamada.dcs.health.Activity;
import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Values;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The input of a [ClusterCheck].
///
/// @param activity null unless the cluster is getting a leader by itself
/// @param voters the servers of an embedded DCS; null for another DCS
public record ClusterFacts(
        HealthFacts facts,
        FailoverOutlook failover,
        @Nullable Activity activity,
        StoreServers.@Nullable Listing voters) {

    /// How long standbys may take to connect after a start or a promotion.
    static final Duration SETTLING = Duration.ofSeconds(30);

    /// Whether the cluster is getting a leader, or has only just got one.
    boolean isSettling() {
        MemberName leader = facts.servingLeader();
        return leader == null ? activity != null : facts.report(leader).hasStartedWithin(SETTLING);
    }

    /// Returns a command for this cluster, ready to be pasted into a shell.
    String command(String name, Object... arguments) {
        return Stream.concat(Stream.of(facts.cluster()), Stream.of(arguments))
                .map(word -> Values.shellWord(word.toString()))
                .collect(Collectors.joining(" ", "tamadactl " + name + " ", ""));
    }

    /// Returns a finding whose cause the member's journal shows.
    Finding journalFinding(MemberName member, AlarmCode code, String message) {
        return code.finding(message, command("why", "--member", member)).about(member);
    }

    /// A leader that renews its lease is not replaced automatically, even if nobody can connect to
    /// it. A failover can lose commits, so it is suggested only when the members' own alarms show
    /// that the leader has been cut off for a while.
    ///
    /// @return the end of a remedy; empty if a failover is not called for
    String failoverAdvice(MemberName member) {
        MemberStatus leader = facts.view().leaderMember();
        if (leader == null || !leader.name().equals(member)) {
            return "";
        }
        List<MemberStatus> standbys =
                facts.members().stream()
                        .filter(other -> !other.name().equals(member) && !other.tags().noFailover())
                        .filter(other -> facts.report(other.name()).isRunning())
                        .toList();
        boolean cutOff =
                facts.hasAlarm(leader, AlarmCode.COMMITS_BLOCKED, AlarmCode.COMMITS_WAITING)
                        || standbys.stream()
                                .allMatch(m -> facts.hasAlarm(m, AlarmCode.STANDBY_WITHOUT_WAL));
        if (!cutOff || standbys.isEmpty() || !facts.dcsReachable() || facts.isLeaseOverdue()) {
            return "";
        }
        Comparator<MemberStatus> byProgress =
                Comparator.comparing((MemberStatus m) -> facts.report(m.name()).position())
                        .thenComparing(m -> facts.view().sync().value().lists(m.name()));
        return "; if it stays cut off and keeps the leader key, run: "
                + command("failover", "--candidate", Collections.max(standbys, byProgress).name());
    }
}
