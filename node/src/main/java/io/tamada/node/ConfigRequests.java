package io.tamada.node;

import io.tamada.configuration.DynamicReview;
import io.tamada.ha.HaNode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.node.internal.LiveSettings;
import io.tamada.node.upgrade.LocalServer;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.PostgresManager;
import io.tamada.rest.ConfigService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Checks proposed changes of the dynamic configuration against this member's settings and server,
/// and serves the history of changes.
record ConfigRequests(
        HaNode node,
        LiveSettings live,
        LocalServer server,
        ConfigHistoryFile changes,
        Fencing fencing)
        implements ConfigService {

    private static final Duration VIEW_WAIT = Duration.ofSeconds(1);

    @Override
    public Check check(ConfigDocument candidate) throws InterruptedException {
        // The candidate may be stored next, so the present configuration must be in the history.
        var _ = currentHistory();
        ConfigDocument present = node.status().settings().document();
        DynamicReview review = DynamicReview.ofChange(present, candidate);
        ConfigurationCheck own = checkLocally(ClusterSettings.of(candidate));
        return new Check(
                review.problems(),
                review.notes(),
                own.rejected(),
                own.alreadyRejected(),
                own.warnings(),
                OverriddenSettings.of(
                        present.section("postgresql"),
                        candidate.section("postgresql"),
                        live.local().document().section("postgresql")),
                own.restart());
    }

    private ConfigurationCheck checkLocally(ClusterSettings cluster) throws InterruptedException {
        String watchdogProblem = fencing.watchdogProblem(live.local(), cluster);
        if (watchdogProblem != null) {
            return new ConfigurationCheck(
                    List.of("ttl: " + watchdogProblem), List.of(), List.of(), PendingRestart.NONE);
        }
        try {
            PostgresManager manager = server.manager();
            if (manager == null) {
                return new ConfigurationCheck(
                        List.of(),
                        List.of(),
                        List.of(
                                "not tried on this member, because a major upgrade is replacing its data"),
                        PendingRestart.NONE);
            }
            return manager.check(live.candidate(cluster), cluster);
        } catch (IllegalArgumentException e) {
            return new ConfigurationCheck(
                    List.of(Errors.text(e) + "; the whole postgresql section would be ignored"),
                    List.of(),
                    List.of(),
                    PendingRestart.NONE);
        }
    }

    @Override
    public List<Change> history() throws InterruptedException {
        return currentHistory().changes();
    }

    private ConfigHistory currentHistory() throws InterruptedException {
        var _ = node.clusterStatus(VIEW_WAIT);
        return changes.history(node);
    }

    @Override
    public Optional<ConfigDocument> previous(ConfigDocument current, int steps) {
        return changes.history(node).previous(current, steps);
    }

    /// Waits until the status shows the result of a reload, including whether PostgreSQL has
    /// accepted the new configuration.
    ///
    /// @return false if the deadline or an interrupt has come first; the interrupt stays set
    boolean awaitReload(Deadline by) {
        try {
            var _ = node.freshStatus(by.remaining());
            PostgresManager manager = server.manager();
            if (manager != null && manager.awaitConfigured(by)) {
                var _ = node.freshStatus(by.remaining());
            }
            return !by.hasPassed();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
