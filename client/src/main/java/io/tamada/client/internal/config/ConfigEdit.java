package io.tamada.client.internal.config;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.limits.EmptyConfig;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.settings.Refusals;
import io.tamada.ha.upgrade.UpgradeCommands;
import java.util.List;
import java.util.function.UnaryOperator;

/// Changes the dynamic configuration with compare-and-set.
public record ConfigEdit(ClusterDcs dcs) {

    /// @throws InvalidRequest if the cluster has no dynamic configuration
    public Versioned<ConfigDocument> read() {
        Versioned<ConfigDocument> stored = dcs.read().view().config();
        if (stored == null) {
            throw new InvalidRequest("The config key does not exist in the cluster " + dcs.name());
        }
        return stored;
    }

    /// The invalid values that are in `after` but not in `before`.
    public static List<String> newProblems(ConfigDocument before, ConfigDocument after) {
        List<String> known = ClusterSettings.of(before).problems();
        return ClusterSettings.of(after).problems().stream()
                .filter(problem -> !known.contains(problem))
                .toList();
    }

    /// Applies a change unless it adds a problem.
    ///
    /// @param force whether to leave the values that are for PostgreSQL, and unknown keys,
    ///   unchecked
    public OperationResult apply(
            ClusterAccess access, UnaryOperator<ConfigDocument> edit, boolean force) {
        Versioned<ConfigDocument> stored = read();
        ConfigChange change = new ConfigChange(stored.value(), edit.apply(stored.value()));
        if (change.isEmpty()) {
            return new OperationResult(Outcome.DONE, "Not changed");
        }
        List<String> problems = newProblems(change.before(), change.after());
        if (problems.isEmpty() && !force) {
            problems =
                    new ConfigReview(access, change)
                            .whereNeeded().findings().stream()
                                    .filter(Verdict::isProblem)
                                    .map(found -> found.about() + ": " + found.says())
                                    .toList();
        }
        if (!problems.isEmpty()) {
            throw new InvalidRequest(Refusals.of(problems));
        }
        new ConfigPast(access).mark();
        return write(stored, change.after());
    }

    public OperationResult write(Versioned<ConfigDocument> stored, ConfigDocument after) {
        String tooLarge = ConfigLimit.objection(stored.value(), after);
        if (tooLarge != null) {
            throw new InvalidRequest(tooLarge + "; nothing was changed");
        }

        String empty = EmptyConfig.objection(stored.value(), after);
        if (empty != null) {
            throw new InvalidRequest(empty);
        }
        String untimely = UpgradeCommands.pauseObjection(dcs.read().view(), stored.value(), after);
        if (untimely != null) {
            throw new InvalidRequest(untimely);
        }

        return switch (dcs.write(new DcsEntry.Config(after), Precondition.at(stored.revision()))) {
            case WriteResult.Applied _ ->
                    new OperationResult(Outcome.DONE, "Configuration changed");
            case WriteResult.Refused(String reason) ->
                    new OperationResult(
                            Outcome.REFUSED,
                            stored.equals(dcs.read().view().config())
                                    ? "The DCS rejected the configuration: " + reason
                                    : "Config modification aborted due to concurrent changes (%s)"
                                            .formatted(reason));
            case WriteResult.Unknown(String problem) ->
                    new OperationResult(
                            Outcome.UNKNOWN,
                            "The DCS did not confirm the change (%s); check with 'tamadactl show-config'"
                                    .formatted(problem));
        };
    }
}
