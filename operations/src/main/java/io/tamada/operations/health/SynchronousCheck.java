package io.tamada.operations.health;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import java.util.List;

/// Checks that enough synchronous standbys confirm the leader's commits.
final class SynchronousCheck implements ClusterCheck {

    @Override
    public List<Finding> run(ClusterFacts cluster) {
        HealthFacts facts = cluster.facts();
        ReplicationMode mode = facts.settings().replication();
        MemberName leader = facts.servingLeader();
        if (leader == null || !facts.dcsReachable()) {
            return List.of();
        }
        List<MemberStatus> listed =
                facts.members().stream()
                        .filter(m -> facts.view().sync().value().lists(m.name()))
                        .toList();
        List<MemberStatus> stalled =
                listed.stream().filter(m -> facts.report(leader).seesStalled(m.name())).toList();
        long available =
                listed.stream()
                        .filter(m -> Eligibility.receivesWal(m) && !stalled.contains(m))
                        .count();
        if (available >= mode.wanted()) {
            return List.of();
        }
        if (available == 0 && !stalled.isEmpty()) {
            return List.of(
                    AlarmCode.COMMITS_BLOCKED.finding(
                            "commits are blocked: the synchronous standbys are connected, but acknowledge nothing",
                            "check their disks, and the network and the firewall of "
                                    + leader
                                    + cluster.failoverAdvice(leader)));
        }
        String message =
                "%d of %d synchronous standbys are available".formatted(available, mode.wanted());
        String remedy = "check that the replicas receive WAL: " + cluster.command("list");
        Finding found =
                available == 0 && mode.isStrict()
                        ? AlarmCode.COMMITS_BLOCKED.finding(
                                message + "; commits are blocked", remedy)
                        : HealthReasons.FEW_SYNC_STANDBYS.finding(message, remedy);
        boolean tagged = facts.members().stream().anyMatch(m -> m.tags().noSync());
        return List.of(found.noteIf(cluster.isSettling() && !tagged));
    }
}
