package io.tamada.operations.health;

import static io.tamada.operations.health.ClusterFacts.noteIf;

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
                    noteIf(true, HealthReasons.NOT_REHEARSED.finding(failover.obstacle(), "")));
        }
        if (failover.isPossible()) {
            long seconds = FailoverTime.of(facts, failover).orElseThrow().toSeconds();
            return FailoverTime.excessive(facts, failover).stream()
                    .map(replay ->
                            HealthReasons.SLOW_FAILOVER
                                    .finding(
                                            "a failover would stop writes for about %d s, until this member has replayed its WAL"
                                                    .formatted(seconds),
                                            "find out why its replay is slow; until then, tag it nofailover and nosync if there are enough other standbys")
                                    .about(replay.member().value()))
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
        return List.of(
                noteIf(
                        cluster.isSettling() && !fewVoters && !tagged,
                        HealthReasons.NO_FAILOVER.finding(
                                "no member can take over when the leader fails",
                                fewVoters
                                        ? "run at least three voters of the embedded DCS"
                                        : failover.objections().isEmpty()
                                                ? "add a replica"
                                                : "correct this: " + failover.obstacle())));
    }
}
