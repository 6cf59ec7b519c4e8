package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.standby.CopiedData;
import java.util.EnumSet;
import java.util.Set;

/// Finds what keeps the local member from being promoted, so that the others do not wait for it.
public final class PromotionObstacles {

    private PromotionObstacles() {}

    /// Whether the member key shows neither the tag `nofailover` nor an obstacle to promotion.
    public static boolean mayLead(MemberStatus member) {
        return !member.tags().noFailover() && member.extra().obstacles().isEmpty();
    }

    /// Whether these obstacles are reported as `watchdog_failed`, which makes Patroni and earlier
    /// releases skip the member immediately.
    public static boolean reportAsWatchdogFailed(Set<PromotionObstacle> obstacles) {
        return obstacles.stream().anyMatch(o -> o != PromotionObstacle.DCS_UNREACHABLE);
    }

    /// @param memory the state left by the last HA cycle
    public static Set<PromotionObstacle> of(Observation seen, Memory memory) {
        Set<PromotionObstacle> found = EnumSet.noneOf(PromotionObstacle.class);
        if (!seen.watchdogHealthy()) {
            found.add(PromotionObstacle.WATCHDOG);
        }
        if (LocalProblems.ofStorage(seen) != null) {
            found.add(PromotionObstacle.STORAGE);
        }
        if (LocalProblems.ofOtherBranch(seen, memory) != null) {
            found.add(PromotionObstacle.DIVERGED);
        }
        if (seen.lease() == null && ConnectionFailures.refusesClients(seen)) {
            found.add(PromotionObstacle.UNRESPONSIVE);
        }
        if (seen.lease() == null && memory.election().isBackingOffAt(seen.now())) {
            found.add(PromotionObstacle.BACKOFF);
        }
        if (CopiedData.isBehind(seen)) {
            found.add(PromotionObstacle.NOT_CAUGHT_UP);
        }
        if (seen.view() == null) {
            found.add(PromotionObstacle.DCS_UNREACHABLE);
        }
        return found;
    }
}
