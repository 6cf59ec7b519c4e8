package io.tamada.operations.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import java.util.ArrayList;
import java.util.List;

/// Checks that exactly one member runs as the leader, and that it holds the leader key.
final class LeaderCheck implements ClusterCheck {

    private static final String RESTORE_DCS = "restore access to the DCS";

    @Override
    public List<Finding> run(ClusterFacts cluster) {
        HealthFacts facts = cluster.facts();
        List<Finding> found = new ArrayList<>();
        boolean temporary = cluster.activity() != null;
        if (!facts.dcsReachable()) {
            String message = "the DCS is unreachable, so the list of members may be outdated";
            found.add(AlarmCode.DCS_UNREACHABLE.finding(message, RESTORE_DCS).noteIf(temporary));
        }
        MemberName holder = facts.view().leaderName();
        String why = cluster.command("why");
        if (holder == null && (facts.dcsReachable() || facts.servingLeader() == null)) {
            found.add(AlarmCode.NO_LEADER.finding("there is no leader", why).noteIf(temporary));
        } else if (holder != null && facts.servingLeader() == null && !facts.isLeaderUnknown()) {
            String message =
                    "%s holds the leader key, but does not appear to be running as the leader"
                            .formatted(holder);
            found.add(HealthReasons.LEADER_DOWN.finding(message, why).noteIf(temporary));
        }
        if (facts.actingLeaders().size() > 1) {
            found.add(
                    HealthReasons.SEVERAL_LEADERS.finding(
                            "several members act as the leader: " + facts.actingLeaders(),
                            "stop PostgreSQL on those that do not hold the leader key, and back up their data"));
        }
        for (MemberName name : facts.inFailsafe()) {
            String message = "failsafe mode is active because the DCS is unreachable";
            found.add(HealthReasons.FAILSAFE_ACTIVE.finding(message, RESTORE_DCS).about(name));
        }
        if (facts.settings().paused()) {
            found.add(
                    HealthReasons.PAUSED.finding(
                            "paused; automatic failover is disabled", cluster.command("resume")));
        }
        return found;
    }
}
