package io.tamada.client.internal.config;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.InvalidRequest;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Versioned;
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

    public OperationResult apply(UnaryOperator<ConfigDocument> change) {
        Versioned<ConfigDocument> stored = read();
        ConfigDocument after = change.apply(stored.value());
        List<String> problems = newProblems(stored.value(), after);
        if (!problems.isEmpty()) {
            throw new InvalidRequest(String.join("; ", problems));
        }
        return after.equals(stored.value())
                ? new OperationResult(Outcome.DONE, "Not changed")
                : write(stored, after);
    }

    public OperationResult write(Versioned<ConfigDocument> stored, ConfigDocument after) {
        return switch (dcs.write(new DcsEntry.Config(after), Precondition.at(stored.revision()))) {
            case WriteResult.Applied _ ->
                    new OperationResult(Outcome.DONE, "Configuration changed");
            case WriteResult.Refused(String reason) ->
                    new OperationResult(
                            Outcome.REFUSED,
                            "Config modification aborted due to concurrent changes (%s)"
                                    .formatted(reason));
            case WriteResult.Unknown(String problem) ->
                    new OperationResult(
                            Outcome.UNKNOWN,
                            "The DCS did not confirm the change (%s); check with 'tamadactl show-config'"
                                    .formatted(problem));
        };
    }
}
