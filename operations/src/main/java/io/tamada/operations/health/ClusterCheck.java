package io.tamada.operations.health;

import io.tamada.ha.model.Finding;
import java.util.List;

/// A check that compares the DCS with what the members report. It has no side effects.
///
/// Scripts search the output of `list` for the words of its table, such as `running` and
/// `streaming`, so the messages avoid them.
public interface ClusterCheck {

    /// Returns every check of a cluster.
    static List<ClusterCheck> all() {
        return List.of(
                new LeaderCheck(),
                new SynchronousCheck(),
                new MembersCheck(),
                new StandbyCheck(),
                RehearsedRoutes::findings,
                new FailoverCheck(),
                new RiskCheck());
    }

    /// Runs the check. The subject of each finding is a member's name, or empty for the whole
    /// cluster.
    List<Finding> run(ClusterFacts cluster);

    /// Whether a cluster with such a finding is not healthy. Only `doctor` runs the other checks.
    default boolean affectsVerdict() {
        return true;
    }
}
