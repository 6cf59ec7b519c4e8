package io.tamada.operations.health;

import io.tamada.ha.model.Finding;
import java.util.List;

/// A check that compares the DCS with what the members report. It has no side effects.
///
/// Scripts search the output of `list` for the words of its table, such as `running` and
/// `streaming`, so the messages avoid them.
public interface ClusterCheck {

    /// Returns the checks of the verdict: a cluster with one of their findings is not healthy.
    static List<ClusterCheck> all() {
        return List.of(
                new LeaderCheck(),
                new SynchronousCheck(),
                new MembersCheck(),
                new StandbyCheck(),
                RehearsedRoutes::findings,
                new FailoverCheck());
    }

    /// Returns the check of the risks that leave a cluster healthy, which only `doctor` runs.
    static ClusterCheck risks() {
        return new RiskCheck();
    }

    /// Runs the check. The subject of each finding is a member's name, or empty for the whole
    /// cluster.
    List<Finding> run(ClusterFacts cluster);
}
