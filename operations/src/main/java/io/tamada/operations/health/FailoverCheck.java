package io.tamada.operations.health;

import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Finding;
import java.util.List;

/// Checks that a failover would succeed, and would not take long.
final class FailoverCheck implements ClusterCheck {

    @Override
    public List<Finding> run(ClusterFacts cluster) {
        HealthFacts facts = cluster.facts();
        FailoverOutlook failover = cluster.failover();
        if (failover.awaitsRehearsal()) {
            return List.of(
                    HealthReasons.NOT_REHEARSED.finding(failover.obstacle(), "").noteIf(true));
        }
        if (failover.isPossible()) {
            String message =
                    "a failover would stop writes for about %d s, until this member has replayed its WAL"
                            .formatted(FailoverTime.of(facts, failover).orElseThrow().toSeconds());
            String remedy =
                    "find out why its replay is slow; until then, tag it nofailover and nosync if there are enough other standbys";
            return FailoverTime.excessive(facts, failover).stream()
                    .map(slow -> HealthReasons.SLOW_FAILOVER.finding(message, remedy).about(slow))
                    .toList();
        }
        // A pause and an unreachable DCS are findings of their own.
        if (!failover.isChecked()
                || facts.settings().paused()
                || !facts.dcsReachable()
                || !facts.inFailsafe().isEmpty()) {
            return List.of();
        }
        boolean fewVoters =
                cluster.voters() instanceof StoreServers.Listing.Seen(var all) && all.size() < 3;
        boolean tagged =
                facts.members().stream().anyMatch(m -> m.tags().noFailover() || m.tags().noSync());
        String ofMembers =
                failover.objections().isEmpty()
                        ? "add a replica"
                        : "correct this: " + failover.obstacle();
        String remedy = fewVoters ? "run at least three voters of the embedded DCS" : ofMembers;
        Finding found =
                HealthReasons.NO_FAILOVER.finding(
                        "no member can take over when the leader fails", remedy);
        return List.of(found.noteIf(cluster.isSettling() && !fewVoters && !tagged));
    }
}
